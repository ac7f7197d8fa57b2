/** Compiles a Go solution to WebAssembly with the user's Go, and caches the result. */
import { execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describeSystemError, printable, RaftSimError } from '../../lib/errors.ts';
import type { Edition } from '../api/guest.ts';
import { restructure } from './control-flow.ts';
import { patchedLibrary, unsupportedGo, type Toolchain } from './runtime-patches.ts';
import { displayPath, readSources, requireSolution } from './sources.ts';
import { GENERATED, OURS, stage, type Staged } from './stage.ts';
import type { SourceIndex } from './trace.ts';

/** A compiled solution. It is plain data, so workers can receive it. */
export interface GoBuild {
  /** The path of the WebAssembly module. */
  readonly module: string;
  /** Its digest, which is the same on every machine with this release of Go. */
  readonly code: string;
  /** Such as `go1.26.3`. */
  readonly toolchain: string;
  readonly edition: Edition;
  /** What reports call the student's files, by their paths in the staged module. */
  readonly names: Readonly<Record<string, string>>;
  readonly index: SourceIndex;
}

/** `go:wasmexport` needs Go 1.24. */
const OLDEST_MINOR = 24;
/** Part of the cache's keys. Raise it when `restructure` changes its output. */
const REVISION = 1;
/** The cache holds this many modules, of about 6 MB each. */
const CACHED_MODULES = 40;

/** The user's settings for other builds must not apply, and another Go must not be downloaded. */
const GO_ENVIRONMENT = {
  GOOS: 'wasip1',
  GOARCH: 'wasm',
  GOTOOLCHAIN: 'local',
  GO111MODULE: 'on',
  GOFLAGS: '-mod=mod',
  GOWORK: 'off',
  CGO_ENABLED: '0',
};

/**
 * Builds the solution in `directory`, and reports progress on standard error. Throws RaftSimError:
 * E_USAGE if Go is missing or unsupported, E_SYNTAX if the solution does not compile, E_WRITE if the
 * cache cannot be written, and the errors of `readSources`.
 */
export async function buildGo(directory: string): Promise<GoBuild> {
  requireSolution(directory);
  const toolchain = await findGo(directory);
  const sources = readSources(directory, toolchain.root);
  const guest = guestDirectory();
  const library = patchedLibrary(toolchain, guest);
  const staged = stage(sources, guest, 'all');
  const key = digest(
    JSON.stringify([REVISION, toolchain.version, [...library], [...staged.files]]),
  );
  const module = join(cacheDirectory(), `${key}.wasm`);
  // A dependency may be a local directory, whose changes only Go's own cache notices.
  if (!existsSync(module) || sources.hasDependencies) {
    const progress = new Progress(directory, toolchain, !existsSync(module));
    if ((await compile(toolchain, library, staged, module, progress)) !== null) {
      // Without our insertions, the compiler's messages are about the student's own text.
      const plain = stage(sources, guest, 'none');
      const own = await compile(toolchain, library, plain, null, progress);
      const untraced = stage(sources, guest, 'scheduling');
      const failure = own ?? (await compile(toolchain, library, untraced, module, progress));
      progress.end();
      if (failure !== null) throw compileError(directory, toolchain, failure, plain, own === null);
      process.stderr.write(
        'warning: reports will not name the lines that change fields or apply entries, because the solution does not compile with the calls that trace them. This is a bug in raft-sim.\n',
      );
    }
    progress.end();
  }
  const names = Object.fromEntries([...staged.origins].map(([path, { name }]) => [path, name]));
  const code = digest(readFileSync(module));
  touch(module);
  const { edition } = sources;
  return { module, code, toolchain: toolchain.version, edition, names, index: staged.index };
}

function digest(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex').slice(0, 16);
}

async function findGo(source: string): Promise<Toolchain> {
  let output: string;
  try {
    const options = { cwd: tmpdir(), env: { ...process.env, ...GO_ENVIRONMENT } };
    output = (await promisify(execFile)('go', ['env', 'GOVERSION', 'GOROOT'], options)).stdout;
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    const found = isMissing ? 'there is no go in PATH' : describeSystemError(error);
    throw new RaftSimError('E_USAGE', {
      source,
      found,
      expected: `Go 1.${OLDEST_MINOR} or later`,
      message: `${source} is a directory, so it is built as a Raft in Go, but ${found}`,
      hint: `Install Go 1.${OLDEST_MINOR} or later. For a peer in TypeScript, name its file.`,
    });
  }
  const [line = '', root = ''] = output.split(/\r?\n/);
  const toolchain = { version: /go1\S*/.exec(line)?.[0] ?? 'this release of Go', root };
  if (!(Number(/^go1\.(\d+)/.exec(toolchain.version)?.[1]) >= OLDEST_MINOR))
    throw unsupportedGo(toolchain, `Go 1.${OLDEST_MINOR} or later is needed`);
  return toolchain;
}

/** The Go sources ship next to `dist/`, not inside it. */
function guestDirectory(): string {
  const isSource = import.meta.url.endsWith('.ts');
  return fileURLToPath(new URL(isSource ? 'guest' : '../../../lab/go/guest', import.meta.url));
}

function cacheDirectory(): string {
  return join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'raft-sim', 'go');
}

/** Returns the compiler's messages if it fails. A null `module` only checks that it compiles. */
async function compile(
  { root }: Toolchain,
  library: ReadonlyMap<string, string>,
  { files }: Staged,
  module: string | null,
  progress: Progress,
): Promise<string | null> {
  const cache = cacheDirectory();
  const work = writing(cache, () => {
    mkdirSync(cache, { recursive: true });
    return mkdtempSync(join(cache, 'build-'));
  });
  try {
    const replace: Record<string, string> = {};
    for (const [path, text] of library)
      replace[join(root, 'src', path)] = write(join(work, 'overlay', path), text);
    for (const [path, text] of files) write(join(work, 'module', path), text);
    const overlay = write(join(work, 'overlay.json'), JSON.stringify({ Replace: replace }));
    const output = join(work, 'raft.wasm');
    const flags = ['-v', '-trimpath', '-buildvcs=false', '-buildmode=c-shared'];
    const args = ['build', ...flags, '-ldflags=-buildid=', '-overlay', overlay, '-o', output];
    const failure = await runGo([...args, `./${OURS}`], join(work, 'module'), progress);
    if (failure === null && module !== null) {
      const faster = write(join(work, 'restructured.wasm'), restructure(readFileSync(output)));
      writing(cache, () => renameSync(faster, module));
      prune(cache);
    }
    return failure;
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

function runGo(args: readonly string[], cwd: string, progress: Progress): Promise<string | null> {
  return new Promise((resolve) => {
    const env = { ...process.env, ...GO_ENVIRONMENT };
    const child = spawn('go', args, { cwd, env, stdio: ['ignore', 'ignore', 'pipe'] });
    let printed = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      printed += text;
      progress.compiled(printed.split('\n').length - 1);
    });
    child.on('error', (error) => resolve(describeSystemError(error)));
    child.on('close', (code, signal) => {
      // With -v, a line of one word is the name of a package.
      const messages = printed
        .split(/\r?\n/)
        .filter((line) => /^(?!#|go: downloading).*\s\S/.test(line));
      resolve(code === 0 ? null : messages.join('\n') || `go ended with ${signal ?? code}`);
    });
  });
}

function write(path: string, content: string | Uint8Array): string {
  writing(path, () => {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
  });
  return path;
}

function writing<T>(source: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    const found = describeSystemError(error);
    throw new RaftSimError('E_WRITE', {
      source,
      found,
      expected: 'a directory for compiled solutions',
      message: `cannot write ${source}: ${found}`,
      hint: 'Set XDG_CACHE_HOME to a directory that can be written.',
    });
  }
}

/** Marks a module as recently used. A read-only cache still works. */
function touch(module: string): void {
  try {
    utimesSync(module, new Date(), new Date());
  } catch {}
}

/** Deletes the least recently used modules. Another process may be doing the same. */
function prune(cache: string): void {
  const modules = readdirSync(cache)
    .filter((name) => name.endsWith('.wasm'))
    .map((name) => join(cache, name))
    .map((path) => ({ path, usedMs: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .toSorted((a, b) => b.usedMs - a.usedMs);
  for (const { path } of modules.slice(CACHED_MODULES)) rmSync(path, { force: true });
}

/** `isOurs` means that the solution compiles without the scheduling points. */
function compileError(
  source: string,
  toolchain: Toolchain,
  messages: string,
  { origins }: Staged,
  isOurs: boolean,
): RaftSimError {
  const lines = messages.split('\n').map((line) => line.trim().replaceAll('\\', '/'));
  const inLibrary = lines.find((line) =>
    /(?:overlay|src)\/(?:runtime|os|math)\/.*\.go:/.test(line),
  );
  if (inLibrary !== undefined)
    return unsupportedGo(toolchain, `the runtime does not compile with our hooks: ${inLibrary}`);
  const placed = lines.map((line) =>
    line.replaceAll(/(?:\.\/)?\b(p\d+\/[^\s:]+\.go)/g, (all, path: string) => {
      const origin = origins.get(path);
      return origin === undefined ? all : displayPath(origin.path);
    }),
  );
  const found = placed.join('; ');
  const isInterface = found.includes(`${OURS}/main.go`) || found.includes(GENERATED);
  let hint = '';
  if (isOurs) hint = 'It compiles without the scheduling points, so this is a bug in raft-sim.';
  else if (isInterface)
    hint = "Make, Start, GetState, ApplyMsg and MakePersister must keep the skeleton's signatures.";
  else if (found.startsWith('go: '))
    hint = 'A module that go.mod requires could not be loaded. Try go mod download.';
  else if (found.includes('undefined: '))
    hint = "The course's test files are not part of this build.";
  return new RaftSimError('E_SYNTAX', {
    source,
    path: /^[^\s:]+\.go:\d+(?::\d+)?/.exec(found)?.[0] ?? '',
    found,
    expected: 'Go that compiles',
    message: `${source}: cannot compile: ${found}`,
    hint,
  });
}

/** Announces a build. At a terminal, it also counts the compiled packages. */
class Progress {
  private isCounting = false;
  private hasExplained = false;

  constructor(directory: string, { version }: Toolchain, isAnnounced: boolean) {
    if (isAnnounced) process.stderr.write(`Building ${printable(directory)} with ${version}\n`);
  }

  compiled(packages: number): void {
    // A solution alone has only a few packages.
    if (packages < 15) return;
    if (!this.hasExplained)
      process.stderr.write("The first build also compiles Go's library, in about a minute\n");
    this.hasExplained = true;
    this.isCounting = process.stderr.isTTY;
    if (this.isCounting) process.stderr.write(`\r${packages} packages`);
  }

  end(): void {
    if (this.isCounting) process.stderr.write('\r\u001B[K');
  }
}
