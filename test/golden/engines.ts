/** The JavaScript engines for the golden runs: that of this process, or an embedded QuickJS. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { GUEST_RUNS, guestHash } from './guests.ts';
import { GOLDEN_RUNS, goldenEvents, goldenHash } from './runs.ts';

export interface Engine {
  readonly name: string;
  /** The golden runs that this engine supports. */
  readonly runs: readonly string[];
  hash(run: string): Promise<string>;
  events(run: string): readonly string[];
}

/** The engine of this process: V8 in Node, or JavaScriptCore in Bun. */
export function ownEngine(): Engine {
  const { bun, node } = process.versions;
  const name = bun === undefined ? `Node ${node}` : `Bun ${bun}`;
  return {
    name,
    runs: [...GOLDEN_RUNS, ...GUEST_RUNS],
    hash: async (run) => (await guestHash(run)) ?? goldenHash(run),
    events: (run) => (GUEST_RUNS.includes(run) ? [] : goldenEvents(run)),
  };
}

/** Globals that QuickJS lacks. They must be defined before any module runs. */
const GLOBALS = `
  const soon = [];
  globalThis.setImmediate = (run) => soon.push(run);
  globalThis.process = { nextTick: (run) => void Promise.resolve().then(run) };
`;

/** The entry point inside QuickJS. `begin` starts a run, and `go` polls for its result. */
const INSIDE = `
  import { goldenEvents, goldenHash } from './runs.ts';
  let found = null;
  globalThis.begin = (run) => {
    found = null;
    goldenHash(run).then((hash) => (found = hash), (error) => (found = String(error)));
  };
  globalThis.go = () => {
    for (const run of soon.splice(0)) run();
    return found ?? '';
  };
  globalThis.events = (run) => JSON.stringify(goldenEvents(run));
`;

/** Stubs Node's modules. The lab imports them only to guard class-based servers, unused here. */
const withoutNode: Plugin = {
  name: 'without-node',
  setup(bundle) {
    bundle.onResolve({ filter: /^node:/ }, ({ path }) => ({ path, namespace: 'node' }));
    bundle.onLoad({ filter: /./, namespace: 'node' }, () => ({
      contents: 'export default {}; export const syncBuiltinESMExports = () => {};',
    }));
  },
};

/** Loads the golden runs into QuickJS, an interpreter that shares no code with V8 or Bun. */
export async function quickJs(): Promise<Engine> {
  const { outputFiles } = await build({
    stdin: { contents: INSIDE, resolveDir: fileURLToPath(new URL('.', import.meta.url)) },
    plugins: [withoutNode],
    bundle: true,
    write: false,
    format: 'iife',
    banner: { js: GLOBALS },
    platform: 'browser',
    target: 'es2022',
  });
  const { QuickJS } = await import('quickjs-wasi');
  const { resolve } = createRequire(import.meta.url);
  const binary = (name: string): Buffer => readFileSync(resolve(`quickjs-wasi/${name}`));
  const encoding = { name: 'encoding', wasm: binary('encoding.so') };
  const vm = await QuickJS.create({ wasm: binary('quickjs.wasm'), extensions: [encoding] });
  vm.evalCode(outputFiles[0]!.text);
  const call = (name: string, run = ''): string =>
    vm.evalCode(`${name}(${JSON.stringify(run)})`).toString();
  return {
    name: 'QuickJS',
    runs: GOLDEN_RUNS,
    hash(run) {
      call('begin', run);
      let found = '';
      while (found === '') {
        vm.executePendingJobs();
        found = call('go');
      }
      return Promise.resolve(found);
    },
    events: (run) => JSON.parse(call('events', run)) as string[],
  };
}
