import { expect, test } from '@jest/globals';
import type { CheckResult } from '../sim/check/invariants/catalogue.ts';
import { decide, evidenceOfRun, type Evidence } from './verdict.ts';

function check(group: CheckResult['group'], times: number): CheckResult {
  const status = times > 0 ? 'evaluated' : 'never triggered';
  return { name: group, kind: 'local', group, status, times, reason: '' };
}

const stalled = { elected: true, committed: false };

test.each<[Evidence, string, number]>([
  [{ runs: 3 }, 'passed', 0],
  [{ runs: 3, known: 2 }, 'passed', 0],
  [{ runs: 0, isEmptyShard: true }, 'passed', 0],
  [{ runs: 3, checks: [check('contract', 9), check('invariant', 1)] }, 'passed', 0],
  [{ runs: 0 }, 'nothing', 5],
  [{ runs: 3, known: 3 }, 'untested', 6],
  [{ runs: 3, checks: [check('contract', 9), check('invariant', 0)] }, 'untested', 6],
  [{ runs: 3, bypassesPeer: true }, 'untested', 6],
  [{ runs: 3, progress: stalled }, 'untested', 6],
  [{ runs: 3, stale: ['a no longer applies'] }, 'untested', 6],
  [{ runs: 3, gaps: ['faults that never took effect: crash'] }, 'untested', 6],
  [{ runs: 0, missing: 'shard 1 of 1' }, 'untested', 6],
  [{ runs: 3, isInterrupted: true }, 'untested', 130],
  [{ runs: 3, known: 2, limited: 1 }, 'limited', 5],
  [{ runs: 3, limited: 1, isLost: true }, 'lost', 5],
  [{ runs: 0, isEmptyShard: true, isUnwritten: true }, 'error', 2],
  [{ runs: 0, error: { code: 'E_FILE' } }, 'error', 3],
  [{ runs: 3, failed: 1, isLost: true, isUnwritten: true, error: { code: 'E_FILE' } }, 'failed', 1],
  [{ runs: 3, failed: 1, isDiverged: true }, 'diverged', 4],
  [{ runs: 3, error: { code: 'E_NONDETERMINISM' } }, 'diverged', 4],
  [evidenceOfRun({ verdict: 'pass' }), 'passed', 0],
  [evidenceOfRun({ verdict: 'violation' }), 'failed', 1],
  [evidenceOfRun({ verdict: 'limit' }), 'limited', 5],
])('%j is %s, with exit code %i', (evidence, verdict, exitCode) => {
  const decided = decide(evidence);
  expect(decided).toMatchObject({ verdict, exitCode });
  expect(decided.reasons.length === 0).toBe(exitCode === 0);
  expect(decided.summary.startsWith('PASS')).toBe(exitCode === 0);
});

test('every reason is given, the worst first', () => {
  const { reasons, summary } = decide({ runs: 4, failed: 2, limited: 1, missing: 'shard 2 of 2' });
  expect(summary).toBe('VIOLATED: 2 runs violated an invariant');
  expect(reasons).toEqual([
    '2 runs violated an invariant',
    '1 run reached a limit, so nothing is known about them',
    'shard 2 of 2: no finished result',
  ]);
});

test.each<[Evidence, string]>([
  [{ runs: 3 }, 'no invariant was violated'],
  [{ runs: 0, isEmptyShard: true }, 'this shard has no runs'],
  [{ runs: 3, known: 1 }, 'no new failure, but 1 run ended in a known one'],
  [
    { runs: 3, known: 2, tolerated: 1 },
    '2 runs failed, no more than the baseline predicts; 1 of them in an unseen way',
  ],
  [{ runs: 3, isLeaderless: true }, 'no invariant was violated, but no leader was elected'],
  [
    { runs: 3, isLeaderless: true, omitsSoleVoters: true },
    'no invariant was violated, but no leader was elected in a cluster of several voters',
  ],
])('the pass of %j says what it rests on', (evidence, reason) => {
  expect(decide(evidence).summary).toBe(`PASS: ${reason}`);
});

test('a known failure that has become more frequent prevents a pass', () => {
  const risen = ['A rose from 1 to 9'];
  expect(decide({ runs: 20, known: 9, risen })).toMatchObject({ exitCode: 6, reasons: risen });
});

test.each<[Evidence, string]>([
  [{ runs: 3, error: { code: 'E_NONDETERMINISM' } }, 'the same schedule ran in two ways'],
  [{ runs: 0, error: { code: 'E_FILE' } }, 'the campaign could not continue'],
  [{ runs: 0, failed: 1 }, '1 run violated an invariant'],
  [{ runs: 3, failed: 1, progress: stalled }, '1 run violated an invariant'],
  [
    { runs: 3, limited: 1, progress: stalled },
    '1 run reached a limit, so nothing is known about them',
  ],
])('%j has one reason, without its consequences', (evidence, reason) => {
  expect(decide(evidence).reasons).toEqual([reason]);
});
