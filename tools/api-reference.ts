/** Generates docs/reference/api.md from the package's declarations. tools/api-page.ts calls it. */
import { relative, resolve, sep } from 'node:path';
import { table } from './reference.ts';

/** Each task, with its guide and the one export to use. */
const TASKS: readonly (readonly [task: string, guide: string, name: string])[] = [
  ['Generate runs in a property test', '../testing.md#property-tests', 'runs'],
  ['Assert that a run has passed', '../testing.md#a-failure', 'expectSafe'],
  ['Run many seeds without fast-check', '../testing.md#run-and-fuzz', 'fuzz'],
  ['Repeat one seed', '../testing.md#run-and-fuzz', 'run'],
  ['Repeat one seed in a property', '../testing.md#your-own-assertions', 'runOfSeed'],
  ['Repeat a saved failure', '../testing.md#regression-tests', 'replayRegression'],
  ['Generate chosen kinds of fault', '../testing.md#schedules', 'schedules'],
  ['Run a given schedule in a test', '../testing.md#schedules', 'simulate'],
  ['Script each event', '../testing.md#a-scripted-cluster', 'Cluster'],
  ["Test the paper's rules one by one", '../testing.md#conformance', 'testConformance'],
  ['Add an invariant over states', 'invariants.md#invariants-over-states', 'withInvariant'],
  ['Add an invariant over events', 'invariants.md#invariants-over-events', 'invariant'],
  ['Test your own state machine', '../services.md#one-right-answer', 'replicaOf'],
  ['Model several right answers', '../services.md#several-right-answers', 'nondeterministic'],
  ['Connect a class', '../adapters.md#a-javascript-class', 'hostRaft'],
  ['Connect a program', '../adapters.md#a-program', 'processPeer'],
  ['Connect WebAssembly', '../adapters.md#webassembly', 'wasmPeer'],
  ['Connect etcd/raft', '../go-libraries.md', 'etcdPeer'],
  ['Connect hashicorp/raft', '../go-libraries.md', 'hashicorpPeer'],
  ['Connect another library in Go', '../go-libraries.md', 'goroutinePeer'],
  ['Configure the commands', 'cli.md#configuration-file', 'defineConfig'],
  ['Step through a run', '../debugging.md#from-code', 'Session'],
  ['Write a run as HTML', '../debugging.md#from-code', 'runPage'],
  ["Check any system's client history", '../histories.md#from-code', 'check'],
];

/** The recommended exports of each entry point, separated by spaces. */
const RECOMMENDED: Readonly<Record<string, string>> = {
  'raft-sim/property':
    'runs RunsOptions FailureOptions SimulatedRun expectSafe runOfSeed schedules ScheduleOptions simulate SimulateOptions recordSchedule schedulesFrom serviceLaws',
  'raft-sim/property/jest': 'safetyMatchers',
  'raft-sim':
    'run SeedOptions ScenarioOptions fuzz FuzzOptions FuzzResult withInvariant StateInvariant StateContext nondeterministic replicaOf defineConfig Config scenarioNamed RaftSimError',
  'raft-sim/raft':
    'Peer PeerConfig Durable Input Effect StepResult PeerView LogView ProgressView LogEntry Snapshot Configuration Claims RaftLog Service Replica ClientTurn raft modernRaft createRaftPeer',
  'raft-sim/sim':
    'Schedule SimulationConfig NetworkConfig LimitConfig Fault Decision adaptToPeer runSchedule RunResult shrink invariant Invariant Hooks breach',
  'raft-sim/host':
    'hostRaft HostOptions ClassRuntime ClassGuest RaftStorage ownStore wasmPeer WasmOptions processPeer ProcessOptions LineOptions etcdPeer EtcdOptions hashicorpPeer HashicorpOptions goroutinePeer',
  'raft-sim/testing': 'Cluster ClusterOptions MessageFilter contractCases',
  'raft-sim/conformance': 'testConformance checkConformance',
  'raft-sim/regression': 'replayRegression',
  'raft-sim/linearizability': 'check readHistory Model Operation',
  'raft-sim/debugger': 'Session Recording diagnose parseTrace verifyTrace',
  'raft-sim/explorer': 'runPage',
  'raft-sim/lab': 'goLab runLab runLabClass labTestNamed MakeRaft',
};

/** The entry points whose exports `raft-sim` has too. */
const REEXPORTED = ['raft-sim/raft', 'raft-sim/sim'];

const HEAD = `# Library API

<!-- npm run docs:api generates this page from tools/api-reference.ts and the declarations. -->`;

const CONVENTIONS = `This page declares the recommended exports of each entry point and [the types that they use](#other-types), and names the other exports. A release may change or remove an export, and the [changelog](../../CHANGELOG.md) then gives the upgrade step. \`raft-sim\` also re-exports all of \`raft-sim/raft\` and \`raft-sim/sim\`.

A seed is an integer from 0 to 2^64-1, given as a number, a bigint or a decimal string. \`run\` and \`fuzz\` also take one with its scenario, such as \`'chaos:42'\`. A seed gives the same run only within one release, whereas a saved file [lasts for all](formats.md#versions). An invalid argument throws [\`RaftSimError\`](errors.md), except in the helpers that a peer calls in every step.`;

const OTHER_TYPES = `## Other types

The declarations above use these. Your editor shows their comments, and the types that they use in turn. You can import those that an entry point lists under "Other exports".`;

/** The page must stay short, so it only names the file of a class, or of a type that has more characters than this. */
const MAX_TYPE_LENGTH = 400;

/** The parts of the compiler's API that are used here. API Extractor bundles its own compiler, without types. */
export interface Program {
  getSourceFile(path: string): SyntaxNode;
  getSourceFiles(): readonly { readonly fileName: string }[];
  getSemanticDiagnostics(
    file: object,
  ): readonly { readonly messageText: string | { readonly messageText: string } }[];
  getTypeChecker(): {
    getSymbolAtLocation(node: SyntaxNode): CompilerSymbol | undefined;
    getExportsOfModule(module: CompilerSymbol): readonly CompilerSymbol[];
    getAliasedSymbol(alias: CompilerSymbol): CompilerSymbol;
  };
}

interface CompilerSymbol {
  readonly name: string;
  readonly flags: number;
  readonly declarations: readonly SyntaxNode[];
}

interface SyntaxNode {
  readonly parent?: SyntaxNode;
  readonly jsDoc?: readonly SyntaxNode[];
  /** Only a file has a name, and only a list of variables has declarations. */
  readonly fileName?: string;
  readonly declarations?: readonly SyntaxNode[];
  /** These four hold the name that is used in `T`, `typeof T`, `import('file').T` and `extends T`. */
  readonly typeName?: SyntaxNode;
  readonly exprName?: SyntaxNode;
  readonly qualifier?: SyntaxNode;
  readonly expression?: SyntaxNode;
  forEachChild(visit: (child: SyntaxNode) => void): void;
  getText(): string;
}

/** These are the compiler's `SymbolFlags`. */
const CLASS = 1 << 5;
const ALIAS = 1 << 21;

/**
 * Returns the unformatted page. `entries` has the absolute path of each entry point's declarations.
 * Throws if a recommended export is missing or has no comment.
 */
export function printReference(program: Program, entries: ReadonlyMap<string, string>): string {
  const checker = program.getTypeChecker();
  const exportsOf = (entry: string): readonly CompilerSymbol[] =>
    checker.getExportsOfModule(
      checker.getSymbolAtLocation(program.getSourceFile(entries.get(entry)!))!,
    );
  const original = (symbol: CompilerSymbol): CompilerSymbol =>
    symbol.flags & ALIAS ? checker.getAliasedSymbol(symbol) : symbol;
  const usedIn = (node: SyntaxNode): CompilerSymbol[] => {
    const name = node.typeName ?? node.exprName ?? node.qualifier ?? node.expression;
    const found = name && checker.getSymbolAtLocation(name);
    const used = found ? [original(found)] : [];
    node.forEachChild((child) => void used.push(...usedIn(child)));
    return used;
  };
  const declared: CompilerSymbol[] = [];
  const sections = Object.entries(RECOMMENDED).flatMap(([entry, names]) => {
    const exported = exportsOf(entry);
    const items = names.split(' ').map((name) => {
      const symbol = exported.find((each) => each.name === name);
      if (symbol === undefined) throw new Error(`${entry} does not export ${name}`);
      declared.push(original(symbol));
      const code = original(symbol).declarations.map(printDeclaration).join('\n');
      if (!code.includes('/**')) throw new Error(`${name} of ${entry} needs a doc comment`);
      return `### \`${name}\`\n\n\`\`\`ts\n${code}\n\`\`\``;
    });
    const elsewhere = (entry === 'raft-sim' ? REEXPORTED : []).flatMap(exportsOf);
    const listed = new Set([...names.split(' '), ...elsewhere.map(({ name }) => name)]);
    const others = exported.filter(({ name }) => !listed.has(name)).map(({ name }) => name);
    return [`## \`${entry}\``, ...printOthers(others), ...items];
  });
  const used = new Set(declared.flatMap(({ declarations }) => declarations.flatMap(usedIn)));
  const types = [...used].filter((each) => fileOf(each) !== undefined && !declared.includes(each));
  return [HEAD, printTasks(), CONVENTIONS, ...sections, printTypes(types, declared)].join('\n\n');
}

/** The file of the package that declares `symbol` at its top level. A type parameter has none. */
function fileOf({ declarations }: CompilerSymbol): string | undefined {
  const node = declarations[0];
  const file = (node?.parent?.declarations ? node.parent.parent : node)?.parent?.fileName;
  return resolve(file ?? '').startsWith(resolve('dist') + sep) ? relative('.', file!) : undefined;
}

/** Prints the `types` that the `declared` exports use, without their comments. */
function printTypes(types: readonly CompilerSymbol[], declared: readonly CompilerSymbol[]): string {
  const [short, long]: [string[], string[]] = [[], []];
  for (const type of types.toSorted((a, b) => a.name.localeCompare(b.name, 'en'))) {
    const whole = type.declarations.map(printDeclaration).join('\n');
    const code = whole.replaceAll(/^ *\/\*\*[^]*?\*\/\n/gm, '');
    const isAmbiguous = [...declared, ...types].some((it) => it !== type && it.name === type.name);
    if (code.length > MAX_TYPE_LENGTH || type.flags & CLASS)
      long.push(`\`${type.name}\` in \`${fileOf(type)}\``);
    else short.push(isAmbiguous ? `// In ${fileOf(type)}:\n${code}` : code);
  }
  const block = `\`\`\`ts\n${short.join('\n')}\n\`\`\``;
  return [
    OTHER_TYPES,
    block,
    `The classes and the longer types are in the files of the package: ${long.join(', ')}.`,
  ].join('\n\n');
}

function printOthers(names: readonly string[]): string[] {
  const list = names.toSorted().map((name) => `\`${name}\``);
  return list.length === 0 ? [] : [`Other exports: ${list.join(', ')}.`];
}

function printTasks(): string {
  const rows = TASKS.map(([task, guide, name]) => {
    const entry = Object.entries(RECOMMENDED).find(([, names]) => names.split(' ').includes(name));
    if (entry === undefined) throw new Error(`${name} is not among the recommended exports`);
    return [`[${task}](${guide})`, `[\`${name}\`](#${name.toLowerCase()})`, `\`${entry[0]}\``];
  });
  return table(['Task', 'Use', 'From'], rows);
}

/** Prints the whole top-level statement with its comment, and without the private members of a class. */
function printDeclaration(node: SyntaxNode): string {
  if (node.parent?.parent !== undefined) return printDeclaration(node.parent);
  const code = node
    .getText()
    .replace(/^(?:export )?(?:declare )?/, '')
    .replaceAll(/^(?: *\/\*\*(?:(?!\*\/)[^])*\*\/\n)? *(?:private .*|#private);\n/gm, '');
  const comment = node.jsDoc?.at(-1)?.getText();
  return comment === undefined ? code : `${comment}\n${code}`;
}
