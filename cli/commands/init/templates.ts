/** The kinds of project that `init` writes. The files of each are in cli/templates/KIND. */

export interface TemplateSpec {
  /** What it is, for the help and the prompt. */
  readonly summary: string;
  /** Further files of the package to copy into the project, by their path in the package. */
  readonly borrows?: readonly string[];
  /** The folder in cli/templates with the Go module for a project that is in none. */
  readonly goModule?: string;
  /** Whether the workflow must install Go. */
  readonly needsGo?: boolean;
  /**
   * The scripts to add to package.json, besides those of every project. The workflow runs `simulate`
   * and each `simulate:NAME`, so give every further peer such a script.
   */
  readonly scripts: { readonly simulate: string; readonly [name: string]: string };
  /** The packages to add to package.json, besides those of every project. */
  readonly devDependencies?: Readonly<Record<string, string>>;
  /** Whether its tests use the project's Jest or Vitest, if there is one, instead of `node:test`. */
  readonly usesProjectRunner?: boolean;
  /** The commands to suggest after the installation. A line that starts with `#` is a comment. */
  readonly firstCommands: readonly string[];
}

const FUZZ = 'npx --no -- raft-sim fuzz';

/** A library has known bugs. `baseline` counts them, and `simulate` fails only for others. */
const LIBRARY_SCRIPTS = {
  simulate: 'raft-sim fuzz --seeds 1..1000 --known baseline.json',
  baseline:
    'raft-sim fuzz --seeds 100001..102000 --max-failures 1000 --no-shrink --reporter json=baseline.json',
};

const SPECS = {
  class: {
    summary:
      'a working Raft as a TypeScript class with timers, promises and a storage, a key/value store on it and a write-ahead log under it, each with an adapter. Replace them with yours.',
    borrows: [
      'raft',
      'adapter',
      ...['store', 'wal'].flatMap((name) => [name, `${name}-adapter`, `${name}-peer`]),
    ].map((name) => `examples/class/${name}.ts`),
    scripts: {
      simulate: 'raft-sim fuzz --seeds 1..1000',
      'simulate:store': 'raft-sim fuzz --peer store-peer.ts --seeds 1..500',
      'simulate:wal': 'raft-sim fuzz --peer wal-peer.ts --seeds 1..200',
    },
    devDependencies: { 'fast-check': '^5.0.0' },
    firstCommands: ['npm test', `${FUZZ} --seeds 1..100`],
  },
  pure: {
    summary:
      'the Raft of figure 2 in the paper, as pure functions. It has a property test for your Jest, Vitest or node:test, and one planted bug, which that test finds.',
    scripts: { simulate: 'raft-sim fuzz --seeds 1..5000' },
    devDependencies: { 'fast-check': '^5.0.0' },
    usesProjectRunner: true,
    firstCommands: [
      '# The property fails until you fix the line marked THE PLANTED BUG',
      'npm test',
      '# The same search, on all cores',
      FUZZ,
    ],
  },
  lab: {
    summary: "the skeleton of MIT's 6.824 lab, with the same names.",
    scripts: { simulate: 'raft-sim lab --seeds 1..100' },
    firstCommands: [
      '# Both fail until you write leader election',
      'npm test',
      'npx --no -- raft-sim lab 2A',
    ],
  },
  'lab-go': {
    summary: 'a skeleton for the same lab in Go. Needs Go 1.27 or later.',
    needsGo: true,
    scripts: { simulate: 'raft-sim lab --seeds 1..5' },
    firstCommands: ['# Fails until you write leader election', 'npx --no -- raft-sim lab 3A'],
  },
  etcd: {
    summary:
      'etcd/raft, in the version or fork that your Go module requires, or in a new module. Needs Go.',
    goModule: 'go-modules/etcd',
    needsGo: true,
    scripts: LIBRARY_SCRIPTS,
    firstCommands: [
      '# Stops at a bug of the library; `npm run simulate` skips the known ones.',
      '# For another version than 3.7.0, count those first: npm run baseline',
      FUZZ,
    ],
  },
  hashicorp: {
    summary:
      'a small store on hashicorp/raft, to replace with your application, and the library itself, in the version or fork that your Go module requires. Needs Go 1.27 or later.',
    needsGo: true,
    goModule: 'go-modules/hashicorp',
    scripts: {
      ...LIBRARY_SCRIPTS,
      'simulate:store': 'raft-sim fuzz --peer store-peer.ts --seeds 1..500',
    },
    firstCommands: [
      '# Fuzz the store',
      'npm run simulate:store -- --seeds 1..50',
      '# Find a bug of the library',
      FUZZ,
      '# Fail only for new bugs. For another version than 1.7.3, first: npm run baseline',
      'npm run simulate',
    ],
  },
  process: {
    summary:
      'a working Raft in Python that speaks the line protocol. Replace it with a program in any language.',
    borrows: ['examples/python/raft.py'],
    scripts: { simulate: 'raft-sim fuzz --seeds 1..200' },
    firstCommands: ['npm test', `${FUZZ} --seeds 1..20`],
  },
  wasm: {
    summary:
      'a working Raft in C, compiled to WebAssembly. It runs as it is; rebuilding it needs clang and lld.',
    borrows: ['examples/wasm/raft_sim.h'],
    scripts: { 'build:wasm': 'sh build.sh', simulate: 'raft-sim fuzz --seeds 1..1000' },
    firstCommands: [
      'npm test',
      `${FUZZ} --seeds 1..100`,
      '# After you edit raft.c',
      'npm run build:wasm',
    ],
  },
} as const satisfies Readonly<Record<string, TemplateSpec>>;

export type Template = keyof typeof SPECS;

export const TEMPLATES = Object.keys(SPECS) as readonly Template[];

/** The names of the scripts that run a template's campaigns. */
export function campaignsOf(template: Template): readonly string[] {
  return Object.keys(SPECS[template].scripts).filter((name) => name.split(':')[0] === 'simulate');
}

export function specOf(template: Template): TemplateSpec {
  return SPECS[template];
}
