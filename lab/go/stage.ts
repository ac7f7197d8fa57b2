/**
 * Turns a solution's sources into the files of a Go module that builds to a guest. The module is a
 * copy, so nothing is written into the student's directories.
 */
import { readdirSync, readFileSync, existsSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import type { SourceLocation } from '../../contract/index.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { sharedFiles, type Insertions } from '../../host/goroutines/compilation.ts';
import { traceEdits } from '../../host/goroutines/trace-points.ts';
import {
  analyseGo,
  helperPlaces,
  HOST,
  importEdit,
  schedulingEdits,
} from '../../host/toolchain/scheduling-points.ts';
import { goFilesIn } from '../../host/toolchain/packages.ts';
import { functionsIn, type GoFunction } from '../../host/toolchain/syntax.ts';
import { persisterEdits } from './persister-edits.ts';
import {
  DECLARES_PERSISTER,
  displayPath,
  type Package,
  type SourceFile,
  type Sources,
} from './sources.ts';
import { applyEdits, closing, type Edit } from '../../host/toolchain/tokens.ts';
import type { SourceIndex } from './trace.ts';

/** Every staged module has this name, so that our packages are compiled once for all solutions. */
export const MODULE = 'lab';
/** The directory of our packages in it. */
export const OURS = 'raftsim';
/** The name of the files that are added to the student's packages. */
export const GENERATED = 'raftsim_generated.go';

export interface Staged {
  /** By path within the module. */
  readonly files: ReadonlyMap<string, string | Uint8Array>;
  /** For each of the student's files, by that path: where it came from, and what reports call it. */
  readonly origins: ReadonlyMap<string, { readonly path: string; readonly name: string }>;
  readonly index: SourceIndex;
  /** The absolute paths and lines, as `PATH:9`, at which a function only locks for its caller. */
  readonly helperPlaces: readonly string[];
}

type StagedFile = readonly [path: string, content: string | Uint8Array];

/** Begins each of our files, because the student's go.mod may name an earlier version of the language. */
const LANGUAGE = '//go:build go1.21\n\n';

/**
 * `guest` is the directory of our Go sources. Without insertions, compile errors have their true
 * columns. Throws RaftSimError E_SCHEMA if the solution has no usable Persister or ApplyMsg.
 */
export function stage(sources: Sources, guest: string, insertions: Insertions): Staged {
  const { packages } = sources;
  const raft = packages[0]!;
  const files = new Map<string, string | Uint8Array>();
  const origins = new Map<string, { path: string; name: string }>();
  const traced: Record<string, string> = {};
  const functions: Record<string, SourceLocation> = {};
  // Numbering keeps packages apart whatever their names, and independent of where the solution is.
  const folderOf = (directory: string): string =>
    `p${packages.findIndex((each) => each.directory === directory)}`;
  const persister = findDeclaration(packages, DECLARES_PERSISTER, 'Persister');
  const fields = persisterFields(persister.file);
  const all = packages.flatMap((each) => each.files);
  const syntax = analyseGo(
    all.map(({ path, text }) => [path, text]),
    sources.goRoot,
  );
  for (const { directory, files: own, embedded } of packages) {
    for (const name of embedded)
      files.set(`${folderOf(directory)}/${name}`, readFileSync(join(directory, name)));
    for (const file of own) {
      const name = relative(raft.directory, file.path).replaceAll(sep, '/');
      const hooks: Edit[] = [];
      if (directory === persister.directory) hooks.push(...persisterEdits(file.tokens, fields));
      // The persister's lock must not make a write interruptible.
      const isPersister = file === persister.file && !/\bfunc Make \(/.test(file.code);
      const path = `${folderOf(directory)}/${stagedName(file.path)}`;
      if (insertions !== 'none' && !isPersister) {
        const parsed = syntax.get(file.text)!;
        // A mark at the start of a branch must precede a scheduling point there.
        if (insertions === 'all') hooks.push(...traceEdits(parsed.nodes, { marksResults: true }));
        hooks.push(
          ...schedulingEdits(parsed, name, (kind) => (kind === 'wait' ? 'TracedPoint()' : null)),
        );
        traced[path] = file.path;
        for (const each of directory === raft.directory ? functionsIn(parsed.nodes) : []) {
          const full = nameInStacks(each);
          functions[full.replace('(*Raft).', '')] = {
            file: file.path,
            line: each.node.line,
            function: full,
          };
        }
      }
      if (hooks.length > 0) hooks.push(importEdit(file.tokens, `${MODULE}/${OURS}/host`));
      const imports = file.imports.map(([{ at, text }, target]): Edit => {
        const folder =
          'replaced' in target ? `${OURS}/${target.replaced}` : folderOf(target.directory);
        return { at, length: text.length, text: `"${MODULE}/${folder}"` };
      });
      files.set(path, withoutConstraint(applyEdits(file.text, [...hooks, ...imports])));
      origins.set(path, { path: file.path, name });
    }
  }
  const usedCode = packages.flatMap((each) => each.files.map(({ code }) => code)).join('\n');
  for (const each of packages) {
    const parts = [
      each.directory === persister.directory ? persisterConstructor(fields) : '',
      each === raft ? testerConstants(raft) + serverType(raft) : annotationStubs(each, usedCode),
    ];
    if (parts.join('') === '') continue;
    const head = `package ${each.files[0]!.tokens[1]!.text}\n\nimport "time"\n\nvar _ time.Time\n`;
    files.set(`${folderOf(each.directory)}/${GENERATED}`, head + parts.join(''));
  }
  const message = findDeclaration(packages, /\btype ApplyMsg struct \{/, 'ApplyMsg');
  const paths = packages.map(({ directory }) => `${MODULE}/${folderOf(directory)}`);
  const pathOf = ({ directory }: Declaration): string => `${MODULE}/${folderOf(directory)}`;
  files.set(
    `${OURS}/main.go`,
    mainFile(
      paths,
      pathOf(persister),
      pathOf(message),
      fieldsOfApplyMsg(message),
      asksToInstall(raft),
    ),
  );
  for (const [name, text] of sharedFiles('host'))
    files.set(`${OURS}/host/${name}`, LANGUAGE + text);
  for (const folder of ['host', 'labgob', 'labrpc']) {
    for (const [name, text] of goFilesIn(join(guest, folder)))
      files.set(`${OURS}/${folder}/${name}`, LANGUAGE + text);
  }
  for (const [name, text] of moduleFiles(sources)) files.set(name, text);
  const places = all.flatMap(({ path, text }) => helperPlaces(syntax.get(text)!, path));
  return { files, origins, index: { files: traced, functions }, helperPlaces: places };
}

/** `Make`, `(*Raft).Start` or `Log.last`. */
function nameInStacks({ receiver, name }: GoFunction): string {
  return receiver === '' ? name : `${receiver.replace(/^\*.*/, '($&)')}.${name}`;
}

/** Returns the tokens of the fields of `ApplyMsg`. */
function fieldsOfApplyMsg({ file }: Declaration): string {
  return /\btype ApplyMsg struct \{(.*?)\n \}/s.exec(file.code)?.[1] ?? '';
}

const DELIVERS_SNAPSHOTS = `if m.SnapshotValid {
					deliver(${HOST}.Applied{IsSnapshot: true, Snapshot: m.Snapshot, Index: int(m.SnapshotIndex), Term: int(m.SnapshotTerm)})
				} else `;

/** The files have been selected already, so the compiler must not exclude one by its name. */
function stagedName(path: string): string {
  return basename(path).replace(/_(?:linux|darwin|windows|\w+bsd|amd64|arm64)(?=\.go$)/, '$&_');
}

/** Removes a build constraint, but for the version of the language that it may set. */
function withoutConstraint(text: string): string {
  return text.replaceAll(/^\/\/(?:go:build| \+build) (?!go1\.\d+$).*/gm, '//');
}

interface Declaration {
  readonly directory: string;
  readonly file: SourceFile;
}

function findDeclaration(packages: readonly Package[], pattern: RegExp, name: string): Declaration {
  const file = packages.flatMap(({ files }) => files).find(({ code }) => pattern.test(code));
  if (file !== undefined) return { directory: dirname(file.path), file };
  throw new RaftSimError('E_SCHEMA', {
    source: displayPath(packages[0]!.directory),
    found: `no type ${name}`,
    expected: `the lab's struct ${name}, in this package or one that it imports`,
  });
}

/** Students extend their Persister and read its fields, so theirs is kept. */
function persisterFields({ code, path }: SourceFile): readonly [string, string] {
  const body = /\btype Persister struct \{([^}]*)/.exec(code)![1]!;
  const names = [...body.matchAll(/((?:\w+ , )*\w+) \[ \] byte/g)].flatMap(([, list]) =>
    list!.split(' , '),
  );
  const snapshot = names.find((name) => /snap/i.test(name));
  const state = names.find((name) => name !== snapshot);
  if (state !== undefined && snapshot !== undefined) return [state, snapshot];
  throw new RaftSimError('E_SCHEMA', {
    source: displayPath(path),
    found: 'another kind of Persister',
    expected: "the lab's Persister, with the fields raftstate and snapshot of type []byte",
  });
}

function persisterConstructor([state, snapshot]: readonly [string, string]): string {
  return `
func RaftSimPersister(state, snapshot []byte) *Persister {
	persister := MakePersister()
	persister.${state}, persister.${snapshot} = state, snapshot
	return persister
}
`;
}

/** Constants of the tester, which a solution in the same package can use. */
const TESTER_CONSTANTS = ['RaftElectionTimeout', 'SnapShotInterval', 'MAXLOGSIZE'];

function testerConstants({ files, tester }: Package): string {
  const course = tester.map(({ code }) => code).join('\n');
  return TESTER_CONSTANTS.filter((name) => files.some(({ code }) => code.includes(name)))
    .map((name) => new RegExp(`\\b${name} = [^\\n]+`).exec(course)?.[0])
    .map((definition) => (definition === undefined ? '' : `\nconst ${definition}\n`))
    .join('');
}

/** Names the server's type, so that its handlers are prepared once instead of at every start. */
function serverType({ files }: Package): string {
  const isDeclared = files.some(({ code }) => /\btype Raft struct \{/.test(code));
  return `\nvar RaftSimServer interface{}${isDeclared ? ' = (*Raft)(nil)' : ''}\n`;
}

/** The annotations of 2025 and later only draw a timeline, so those in use do nothing here. */
function annotationStubs({ tester }: Package, usedCode: string): string {
  const stubs = tester.flatMap(({ tokens, text }) =>
    tokens.flatMap((token, i) => {
      const name = tokens[i + 1]?.text ?? '';
      if (token.text !== 'func' || !/Annotat/.test(name) || !usedCode.includes(`. ${name} `))
        return [];
      const parameters = closing(tokens, i + 2);
      const result = tokens[parameters + 1]!.text;
      const signature = text.slice(token.at, tokens[parameters]!.at + 1);
      return [`\n${signature} ${result === '{' ? '' : `(_ ${result}) `}{ return }\n`];
    }),
  );
  return stubs.join('');
}

/** The testers since 2023 do not call a `CondInstallSnapshot` that a solution still has. */
function asksToInstall({ tester }: Package): boolean {
  const services = tester.filter(({ code }) => /\) applierSnap \(/.test(code));
  return services.length === 0 || services.some(({ code }) => code.includes('CondInstallSnapshot'));
}

function mainFile(
  packages: readonly string[],
  persister: string,
  message: string,
  body: string,
  asks: boolean,
): string {
  // Several fields may share one type, as in `SnapshotTerm, SnapshotIndex int`.
  const hasSnapshots = [
    / SnapshotValid(?: , \w+)* bool/,
    / Snapshot(?: , \w+)* \[ \] byte/,
    / SnapshotIndex(?: , \w+)* int/,
    / SnapshotTerm(?: , \w+)* int/,
  ];
  // Under go test all servers share one generator, so a constant seed still gives them different numbers.
  return `${LANGUAGE}//go:debug randseednop=1
//go:debug randautoseed=1
package main

import (
	"reflect"

	${HOST} "${MODULE}/${OURS}/host"
	raft "${packages[0]}"
	messages "${message}"
	storage "${persister}"
)

func init() {
	${HOST}.OwnPackages = []string{${packages.map((each) => `"${each}"`).join(', ')}}
	${HOST}.AsksToInstall = ${asks}
	if raft.RaftSimServer != nil {
		${HOST}.PrepareHandlers(reflect.TypeOf(raft.RaftSimServer))
	}
	${HOST}.Make = func(peers []*${HOST}.ClientEnd, me int, state, snapshot []byte) ${HOST}.Server {
		applyCh := make(chan messages.ApplyMsg)
		${HOST}.ApplyCh = applyCh
		server := raft.Make(peers, me, storage.RaftSimPersister(state, snapshot), applyCh)
		start := func(command any) (int, int, bool) {
			index, term, isLeader := server.Start(command)
			return int(index), int(term), bool(isLeader)
		}
		getState := func() (int, bool) {
			term, isLeader := server.GetState()
			return int(term), bool(isLeader)
		}
		read := func(deliver func(${HOST}.Applied)) {
			for m := range applyCh {
				${hasSnapshots.every((each) => each.test(body)) ? DELIVERS_SNAPSHOTS : ''}if m.CommandValid {
					deliver(${HOST}.Applied{Command: m.Command, Index: int(m.CommandIndex)})
				}
			}
		}
		hasKill := reflect.TypeOf(&server).Elem().Implements(reflect.TypeOf(new(interface{ Kill() })).Elem())
		return ${HOST}.Server{Raft: server, HasKill: hasKill, Start: start, GetState: getState, ReadApplyCh: read}
	}
}

func main() {}
`;
}

/**
 * The `go` line is kept, because loop variables and timers depend on it. Requirements are kept only
 * if the solution imports a dependency, so that the tester's are not downloaded.
 */
function moduleFiles({ module, hasDependencies }: Sources): readonly StagedFile[] {
  const version = module === null ? '1.21' : (/^\s*go\s+(\S+)/m.exec(module.text)?.[1] ?? '1.16');
  if (module === null || !hasDependencies)
    return [['go.mod', `module ${MODULE}\n\ngo ${version}\n`]];
  const renamed = module.text.replace(/^\s*module\s.*/m, `module ${MODULE}`);
  const vendor = join(module.root, 'vendor');
  if (existsSync(join(vendor, 'modules.txt'))) {
    const vendored = readdirSync(vendor, { recursive: true, encoding: 'utf8' })
      .filter((path) => statSync(join(vendor, path)).isFile())
      .map((path): StagedFile => [
        `vendor/${path.replaceAll(sep, '/')}`,
        readFileSync(join(vendor, path)),
      ]);
    return [['go.mod', renamed], ...vendored];
  }
  const text = renamed.replaceAll(/(?<==>\s*)\.\.?\/\S*/g, (path) =>
    JSON.stringify(resolve(module.root, path)),
  );
  const sums = join(module.root, 'go.sum');
  return [
    ['go.mod', text],
    ['go.sum', existsSync(sums) ? readFileSync(sums, 'utf8') : ''],
  ];
}
