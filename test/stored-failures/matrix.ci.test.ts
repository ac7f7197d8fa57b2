/** Stores the failure of each bug, and retries it after each harmless edit, with the bug and without it. */
import { readdirSync, cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, jest } from '@jest/globals';
import { RunSource } from '../../api/property/run-source.ts';
import { replayRegression } from '../../api/regression.ts';
import { doubtsAbout } from '../../campaign/failures/doubts.ts';
import { readKnownFailures } from '../../campaign/failures/known.ts';
import { readFailure } from '../../campaign/failures/stored.ts';
import { readHistory } from '../../campaign/history/history.ts';
import { findUnfixed } from '../../campaign/history/unfixed.ts';
import { replayLastFailed } from '../../campaign/kinds/fuzz/last-failed.ts';
import { classifyCommit } from '../../cli/commands/bisect/bisect.ts';
import { subjectOf } from '../../api/run.ts';
import { runSchedule } from '../../sim/run.ts';
import { loadExport } from '../edited-peers.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { leading } from '../tier.ts';
import { SWITCHED_RAFT, Team } from './team.ts';

const [make, BUGS, SINGLE_EDITS] = ['make', 'BUGS', 'EDITS'].map((name) =>
  loadExport([SWITCHED_RAFT], name, []),
);
const EDITS = [...SINGLE_EDITS, 'beat timeout field noop prevote'];

const outcome = (fails, warns) => (fails ? 'fails' : warns ? 'warns' : 'silent');

/** Says what each entry point makes of the failure in `source`, with the peer that has these switches. */
async function outcomesOf(source, switches) {
  // A warning is emitted once for each path.
  const folder = temporaryFolder();
  cpSync(source, folder, { recursive: true });
  const [given, options] = [make(switches), { failures: folder }];
  const scenario = subjectOf('runs', given, options);
  const { peer } = scenario;
  const history = readHistory(folder);
  const [
    {
      runs: { rules: _rules, ...spec },
      failures: [note],
    },
  ] = history.results;
  const path = join(
    folder,
    readdirSync(folder).find((name) => name.endsWith('.json')),
  );
  const [shrunk, original] = readFailure(path, null);
  const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const run = new RunSource('runs', given, options).retryStored(0, 'none');
  const property = outcome(
    run !== null,
    warn.mock.calls.some(([it]) => String(it).includes(path)),
  );
  const regression = replayRegression(shrunk.path, given);
  warn.mockRestore();
  const since = findUnfixed(scenario, spec, history);
  let status;
  await replayLastFailed(
    { scenario, spec, maxFailures: 0, failuresDirectory: folder },
    [
      {
        ...note,
        scenario: spec.scenario,
        servers: original.schedule.config.peers,
        options: '{}',
        file: path,
      },
    ],
    {
      interrupt: new AbortController().signal,
      onStatus: (_, it) => ({ status } = it),
      onSettled() {},
    },
  );
  const result = runSchedule(peer, shrunk.schedule);
  const replay = doubtsAbout(peer, shrunk, result);
  const bisect = classifyCommit(peer, shrunk, result);
  const skipped = [];
  const known = readKnownFailures(shrunk.path, peer, { onSkipped: (text) => skipped.push(text) });
  return {
    property,
    since: outcome(since.regressions.length, since.warnings.length),
    lastFailed: outcome(status === 'failing', status !== 'repaired'),
    regression: outcome(regression.violation, regression.limit ?? regression.warning),
    replay: outcome(
      result.violation ?? replay.status === 'failing',
      replay.stale[0] ?? replay.warning,
    ),
    bisect: outcome(bisect.commit === 'bad', bisect.commit === 'skip' || bisect.warning),
    known: outcome(known.length, skipped.length),
  };
}

const cases = [];

test.each(leading([...new Set(['oldVote', 'voteCleared', ...BUGS])], 0, 1))(
  '%s never passes in silence, and its repair never fails',
  async (bug: string) => {
    const team = new Team(bug);
    expect((await team.run('fuzz --since campaigns --max-failures 1 --time 10m')).code).toBe(1);
    const folder = join(team.cwd, 'campaigns');
    const wrong = [];
    for (const edit of leading([...new Set(['rename', 'prevote', 'batch', ...EDITS])], 0, 3)) {
      const [faulty, repaired] = [
        await outcomesOf(folder, `${bug} ${edit}`),
        await outcomesOf(folder, edit),
      ];
      cases.push(faulty);
      if (Object.values(faulty).includes('silent') || Object.values(repaired).includes('fails'))
        wrong.push({ edit, faulty, repaired });
    }
    expect(wrong).toEqual([]);
  },
);

test.each(['since', 'lastFailed', 'property'])('%s repeats most of those cases', (entry) => {
  const { length } = cases.filter((each) => each[entry] === 'fails');
  expect(length).toBeGreaterThanOrEqual(Math.floor(0.75 * cases.length));
});
