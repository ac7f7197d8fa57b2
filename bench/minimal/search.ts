/**
 * Compares `search` with `fuzz`, on bugs that are planted in the pure template. It prints for each bug whether the
 * search finds its shrunk failure, or what hides it. The exit code is 1 if a report does not name that reason.
 *
 *     node --import tsx bench/minimal/search.ts
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LATE_REPLY } from '../../cli/commands/search/testing.ts';
import { run as runSeed, shrink } from '../../index.ts';
import { EMPTY_PROJECT, useProject } from '../../scenarios/project.ts';
import { run, type Outcome } from '../../test/command-line.ts';
import { loadExport } from '../../test/edited-peers.ts';
import { MUTANTS } from './mutants.ts';
import { REPAIRS, type Edit } from '../template-bugs.ts';

const TEMPLATE = ['cli/templates/pure/raft.ts', 'cli/templates/pure/peer.ts'];

/** Beyond these bounds, a search does not exist or takes too long. */
const MAX_SERVERS = 5;
const MAX_DEPTH = 9;

const UNNAMED = 'hidden by something that the report does not name';

const folder = mkdtempSync(join(tmpdir(), 'raft-sim-bench-'));

/** Returns `found`, `too long`, `liveness`, or the flag from the report with which the search fails. */
async function outcomeOf(edit: Edit): Promise<string> {
  const peer = loadExport(TEMPLATE, 'raft', [...REPAIRS.pure, edit]);
  let seed = 1;
  while (runSeed(peer, { seed }).violation === null) seed++;
  const { schedule, decisions, violation } = shrink(
    peer,
    runSeed(peer, { seed }).schedule,
    3_000,
  )!.best;
  const count = (kind: string): number => decisions.filter((each) => each.do === kind).length;
  // These are the smallest bounds that hold the failure.
  const bounds = {
    servers: schedule.config.peers,
    depth: Math.max(1, decisions.length),
    crashes: count('crash'),
    proposals: count('propose'),
    timeouts: decisions.filter((each) => each.do === 'timeout' && each.timer === 'election').length,
  };
  if (bounds.servers > MAX_SERVERS || bounds.depth > MAX_DEPTH) return 'too long';
  useProject({ ...EMPTY_PROJECT, peer });
  const words = Object.entries(bounds).flatMap(([name, value]) => [`--${name}`, `${value}`]);
  const search = (...flags: readonly string[]): Promise<Outcome> =>
    run('search', ...words, ...flags, '-o', join(folder, 'found.json'));
  const { code, out } = await search();
  if (code === 1) return 'found';
  const [omissions] = /Not tested.*?(?=States)/s.exec(out)!;
  if (violation.kind === 'liveness' && omissions.includes('liveness')) return 'liveness';
  for (const [flag] of omissions.matchAll(/--[a-z-]+/g))
    if ((await search(flag)).code === 1) return flag;
  return UNNAMED;
}

for (const [name, edit] of Object.entries({ ...MUTANTS, 'late-reply': LATE_REPLY })) {
  const outcome = await outcomeOf(edit);
  console.log(`${name.padEnd(28)}${outcome}`);
  if (outcome === UNNAMED) process.exitCode = 1;
}
rmSync(folder, { recursive: true });
