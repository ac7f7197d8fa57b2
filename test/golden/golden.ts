/**
 * Checks the golden hashes: a snapshot of a sample of seeds, of the lab tests and of hosted code. It makes
 * sure that a run changes only on purpose, and is the same on every engine. After such a change, update it.
 *
 *     npm run golden                       checks hashes.json on this runtime (Node or Bun)
 *     npm run golden -- --engine quickjs   checks it on QuickJS
 *     npm run golden -- --every 6          checks every sixth run
 *     npm run golden -- --update           rewrites hashes.json and the snapshot of hosted.ci.test.ts
 *     npm run golden -- --events 3         prints the events of one run, to compare engines
 *
 * If a hash differs, the script prints the first event and fields in which the engine diverges
 * from Node, and exits with 1.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { ownEngine, quickJs, type Engine } from './engines.ts';
import { describeDivergence } from './divergence.ts';

const SCRIPT = fileURLToPath(import.meta.url);
const FILE = fileURLToPath(new URL('hashes.json', import.meta.url));

export function readGolden(): Record<string, string> {
  return JSON.parse(readFileSync(FILE, 'utf8')) as Record<string, string>;
}

/** Returns the events of a run as a separate Node process computes them. */
function eventsInNode(run: string): readonly string[] {
  const args = ['--import', 'tsx', SCRIPT, '--events', run];
  const { stdout } = spawnSync('node', args, { encoding: 'utf8', maxBuffer: 2 ** 30 });
  return stdout.split('\n').slice(0, -1);
}

/** Checks one run in `every`, and returns the number of hashes that differ. */
async function compare(engine: Engine, every: number): Promise<number> {
  const golden = readGolden();
  const runs = engine.runs.filter((_, i) => i % every === 0);
  let changed = 0;
  for (const run of runs) {
    const hash = await engine.hash(run);
    if (hash === golden[run]) continue;
    changed++;
    // This line comes first, because a run that threw will throw again for its events.
    console.log(`${run}: expected ${golden[run]}, got ${hash} on ${engine.name}`);
    console.log(describeDivergence(eventsInNode(run), engine.events(run)));
  }
  const same = runs.length - changed;
  console.log(`${same} of ${runs.length} golden hashes agree on ${engine.name}`);
  return changed;
}

/** The hosted campaigns need the built program, which Jest provides. They are a snapshot of their test. */
function updateHosted(): void {
  const test = fileURLToPath(new URL('hosted.ci.test.ts', import.meta.url));
  const { status } = spawnSync('npm', ['test', '--', '--updateSnapshot', test], {
    stdio: 'inherit',
  });
  if (status !== 0) process.exitCode = 1;
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      engine: { type: 'string', default: 'own' },
      every: { type: 'string', default: '1' },
      events: { type: 'string' },
      update: { type: 'boolean', default: false },
    },
  });
  const engine = await (values.engine === 'quickjs' ? quickJs() : ownEngine());
  if (values.events !== undefined) {
    for (const event of engine.events(values.events)) console.log(event);
  } else if (values.update) {
    const hashes: Record<string, string> = {};
    for (const run of engine.runs) hashes[run] = await engine.hash(run);
    writeFileSync(FILE, `${JSON.stringify(hashes, null, 2)}\n`);
    updateHosted();
  } else if ((await compare(engine, Number(values.every))) > 0) process.exitCode = 1;
}

if (process.argv[1] === SCRIPT) void main();
