/**
 * Tells the user's saves from the files that a round writes, which must not start another round.
 *
 * Source code and the known inputs of the peer count at any time. The peer may also read any other file
 * of the project, or write it, as with a log. Such a file counts only if it changes between rounds.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, relative, resolve, sep } from 'node:path';
import { watch, type FSWatcher } from 'chokidar';
import type { RoundFacts } from './messages.ts';
import { compilerSettings, isWithin } from './project-files.ts';

const SOURCE = /\.(?:[cm]?[jt]sx?|go|py|wasm)$|^(?:package|tsconfig.*)\.json$|^go\.(?:mod|work)$/;

/** Matches the names of dependencies, build caches, documents, logs and the temporary files of editors. */
const IGNORED = /^[.#]|^(?:node_modules|target|venv|__pycache__)$|(?:~|\.(?:html|log|md|tmp))$/;

/** Saves count as one until there is a pause this long. chokidar drops a change within 50 ms of another. */
const QUIET_MS = 60;
/** A program that reads our output from a pipe may write it to a file this long after the round. */
const DRAIN_MS = 1_000;

export interface SaveListener {
  onSave(paths: readonly string[]): void;
  onError(error: unknown): void;
}

export class Saves {
  private readonly listener: SaveListener;
  private readonly roots: readonly string[];
  /** The watchers of the roots, and of each further directory that holds an input. */
  private readonly watchers = new Map<string, FSWatcher>();
  private readonly inputs = new Set<string>();
  private outputs: readonly string[] = [];
  private readonly pending = new Set<string>();
  private timer: NodeJS.Timeout | undefined;
  /** The contents of each file at its last change. A build may write the same bytes in every round. */
  private readonly digests = new Map<string, string | null>();
  /** The files that changed during the current or last round, and did not end it. */
  private readonly written = new Set<string>();
  private startMs = 0;
  private endMs = Infinity;

  constructor(roots: readonly string[], listener: SaveListener) {
    this.roots = roots;
    this.listener = listener;
  }

  /** Resolves once every later change in the roots will be noticed. */
  async open(): Promise<void> {
    await Promise.all(
      this.roots.map((root) => this.observe(root, Infinity, (path) => isCovered(root, path))),
    );
  }

  async close(): Promise<void> {
    clearTimeout(this.timer);
    await Promise.all([...this.watchers.values()].map((watcher) => watcher.close()));
  }

  beginRound(): void {
    [this.startMs, this.endMs] = [Date.now(), Infinity];
    this.written.clear();
  }

  /** Returns the files whose changes the round may have missed. */
  endRound(): readonly string[] {
    this.endMs = Date.now();
    return [...this.written].filter((path) => existsSync(path));
  }

  /** Takes note of what a round reads and writes. */
  async learn({ inputs = [], outputs = this.outputs }: RoundFacts): Promise<void> {
    const { startMs } = this;
    this.outputs = outputs;
    const files = [...inputs, ...compilerSettings(inputs)].filter((path) => existsSync(path));
    const added = files.map((path) => realpathSync(path)).filter((path) => !this.inputs.has(path));
    for (const path of added) this.inputs.add(path);
    const outside = added.filter((path) => !this.roots.some((root) => isCovered(root, path)));
    const folders = [...new Set(outside.map((path) => dirname(path)))];
    await Promise.all(
      folders.map((folder) =>
        this.observe(folder, 0, (path) => path === folder || this.isInput(path)),
      ),
    );
    // These may have been saved after the round read them, and before they were known to matter.
    for (const path of added) if (changedMs(path) > startMs) this.onChange(path);
  }

  private async observe(
    folder: string,
    depth: number,
    isWanted: (path: string) => boolean,
  ): Promise<void> {
    const ignored = (path: string): boolean => !isWanted(resolve(path));
    const watcher = watch(folder, {
      depth,
      ignored,
      ignoreInitial: true,
      followSymlinks: false,
      ignorePermissionErrors: true,
    });
    for (const event of ['add', 'change', 'unlink'] as const)
      watcher.on(event, (path) => this.onChange(path));
    watcher.on('error', (error) => this.listener.onError(error));
    const key = `${depth} ${folder}`;
    const replaced = this.watchers.get(key);
    this.watchers.set(key, watcher);
    await new Promise<void>((ready) => watcher.once('ready', ready));
    await replaced?.close();
  }

  private isInput(path: string): boolean {
    return this.inputs.has(path) || SOURCE.test(basename(path));
  }

  /** Whether a change of `path` may be the work of the current or last round. */
  private isOfRound(path: string): boolean {
    return changedMs(path) <= this.endMs + (this.written.has(path) ? DRAIN_MS : 0);
  }

  private onChange(path: string): void {
    if (this.outputs.includes(path)) return;
    if (!this.isInput(path)) {
      if (this.outputs.some((output) => isWithin(output, path))) return;
      // Editors and builds create and delete temporary files.
      if (!existsSync(path)) return;
      if (this.isOfRound(path)) return void this.written.add(path);
    }
    this.pending.add(path);
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.flush(), QUIET_MS);
  }

  private flush(): void {
    const saved = [...this.pending].filter((path) => {
      const [before, now] = [this.digests.get(path), digestOf(path)];
      if (now === null && !this.isInput(path)) return false;
      this.digests.set(path, now);
      return now !== before || !this.isOfRound(path);
    });
    this.pending.clear();
    if (saved.length > 0) this.listener.onSave(saved);
  }
}

function isCovered(root: string, path: string): boolean {
  return (
    isWithin(root, path) &&
    !relative(root, path)
      .split(sep)
      .some((name) => IGNORED.test(name))
  );
}

/** When a file was last written or moved into place; the present if it is gone. */
function changedMs(path: string): number {
  try {
    return statSync(path).ctimeMs;
  } catch {
    return Date.now();
  }
}

/** Returns null for anything but a readable file. Reading a named pipe would block. */
function digestOf(path: string): string | null {
  try {
    return statSync(path).isFile()
      ? createHash('sha256').update(readFileSync(path)).digest('hex')
      : null;
  } catch {
    return null;
  }
}
