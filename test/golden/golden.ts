/**
 * The golden hashes: what a sample of seeds and the tests of the lab hash to, committed to the repository. Any change of
 * one means that recorded runs no longer replay to the same bytes: bump ENGINE_SEMANTICS and write them anew. A seed of a
 * named scenario must keep its run, so a change to what seeds draw needs a new scenario name.
 *
 *     npm run golden                       compares with hashes.json what the engine of this process gives: Node's, or Bun's
 *     npm run golden -- --engine quickjs   the same for QuickJS
 *     npm run golden -- --every 6          one run in six
 *     npm run golden -- --update           writes the file
 *     npm run golden -- --events 3         prints the events of a run, for another engine to compare its own with
 *
 * The exit code is 1 if any differs. Then the first event and the fields are named in which the engine parts from Node.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { ownEngine, quickJs, type Engine } from './engines.ts';
import { partingOf } from './parting.ts';

const SCRIPT = fileURLToPath(import.meta.url);
const FILE = fileURLToPath(new URL('hashes.json', import.meta.url));

export function readGolden(): Record<string, string> {
  return JSON.parse(readFileSync(FILE, 'utf8')) as Record<string, string>;
}

/** What Node takes for the events of a run. */
function eventsInNode(run: string): readonly string[] {
  const args = ['--import', 'tsx', SCRIPT, '--events', run];
  const { stdout } = spawnSync('node', args, { encoding: 'utf8', maxBuffer: 2 ** 30 });
  return stdout.split('\n').slice(0, -1);
}

/** Compares one run in `every`; the number of differences. */
async function compare(engine: Engine, every: number): Promise<number> {
  const golden = readGolden();
  const runs = engine.runs.filter((_, i) => i % every === 0);
  let changed = 0;
  for (const run of runs) {
    const hash = await engine.hash(run);
    if (hash === golden[run]) continue;
    changed++;
    const where = partingOf(eventsInNode(run), engine.events(run));
    console.log(`${run}: expected ${golden[run]}, got ${hash}${where === '' ? '' : `; ${where}`}`);
  }
  const same = runs.length - changed;
  console.log(`${same} of ${runs.length} golden hashes agree on ${engine.name}`);
  return changed;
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
  } else if ((await compare(engine, Number(values.every))) > 0) process.exitCode = 1;
}

if (process.argv[1] === SCRIPT) void main();
