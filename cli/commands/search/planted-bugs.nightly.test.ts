/** Compares `search` with `fuzz`: it finds each short failure of a planted bug, or says what hides it. */
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { MUTANTS } from '../../../bench/minimal/mutants.ts';
import { REPAIRS } from '../../../bench/report-time-bugs.ts';
import { run as runSeed, shrink } from '../../../index.ts';
import { EMPTY_PROJECT, useProject } from '../../../scenarios/project.ts';
import { run } from '../../../test/command-line.ts';
import { loadExport } from '../../../test/edited-peers.ts';
import { firstAlarm } from '../../../test/first-alarm.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { LATE_REPLY } from './testing.ts';

afterEach(() => useProject(EMPTY_PROJECT));

const TEMPLATE = ['cli/templates/pure/raft.ts', 'cli/templates/pure/peer.ts'];

/** Beyond these bounds, a search does not exist or takes too long. */
const MAX_SERVERS = 5;
const MAX_DEPTH = 9;

function shrunkFailure(peer) {
  const scenario = 'adaptive-5';
  const { seed } = firstAlarm(peer, 2_000, 1, scenario)!;
  return shrink(peer, runSeed(peer, { scenario, seed }).schedule, 3_000)!.best;
}

/** The smallest bounds that hold a failure. */
function boundsOf({ schedule, decisions }) {
  const count = (matches) => decisions.filter(matches).length;
  return {
    servers: schedule.config.peers,
    depth: Math.max(1, decisions.length),
    crashes: count((each) => each.do === 'crash'),
    proposals: count((each) => each.do === 'propose'),
    timeouts: count((each) => each.timer === 'election'),
  };
}

/** Returns `found`, `too long`, `liveness`, or the flag from the report with which the search fails. */
async function outcomeOf(edit): Promise<string> {
  const peer = loadExport(TEMPLATE, 'raft', [...REPAIRS.pure, edit]);
  const failure = shrunkFailure(peer);
  const bounds = boundsOf(failure);
  if (bounds.servers > MAX_SERVERS || bounds.depth > MAX_DEPTH) return 'too long';
  useProject({ ...EMPTY_PROJECT, peer });
  const words = Object.entries(bounds).flatMap(([name, value]) => [`--${name}`, `${value}`]);
  const search = (...flags) =>
    run('search', ...words, ...flags, '-o', join(temporaryFolder(), 'found.json'));
  const { code, out } = await search();
  if (code === 1) return 'found';
  const [omissions] = /Not tested.*?(?=States)/s.exec(out)!;
  if (failure.violation.kind === 'liveness' && omissions.includes('liveness')) return 'liveness';
  for (const [flag] of omissions.matchAll(/--[a-z-]+/g))
    if ((await search(flag)).code === 1) return flag;
  return 'hidden by something that the report does not name';
}

const NOT_FOUND = {
  'vote-counts-twice': '--duplicates',
  'counts-unwritten': '--slow',
  'acknowledges-tip': '--no-noop',
  'needs-longer-log': 'liveness',
  'never-backs-up': 'liveness',
  'heartbeat-no-reset': 'liveness',
  'longer-log-wins': 'too long',
  'figure-8': 'too long',
  'old-reply-counts': 'too long',
  'no-term-check': 'too long',
  'commits-own-tip': 'too long',
};

test.each(Object.entries({ ...MUTANTS, 'late-reply': LATE_REPLY }))('%s', async (name, edit) => {
  expect(await outcomeOf(edit)).toBe(NOT_FOUND[name] ?? 'found');
});
