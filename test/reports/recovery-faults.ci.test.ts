/** What a report says about the request and the faults of a recovery. */
import { expect, test } from '@jest/globals';
import { schedulesFrom } from '../../api/property/recorded.ts';
import { buildCounterexample } from '../../record/counterexample/counterexample.ts';
import { printReport } from '../../record/counterexample/report.ts';
import { editedRaft, STALLING } from './peers.ts';

const savedRun = (name) => schedulesFrom(`test/reports/runs/stall-${name}.json`)[0];

test('the report shows a lost read that has accompanied a membership change', () => {
  const start = 'function onRead(x, { id }) {';
  const { peer } = editedRaft(start, `${start} if (id === 'c111.17') return;`);
  const counterexample = buildCounterexample(peer, savedRun('read-beside-change'));
  expect(counterexample.header.violation).toMatchObject({
    code: 'not-answered',
    facts: { request: 'c111.17' },
  });
  expect(printReport(counterexample, null)).toContainEqual(
    expect.stringMatching(/#\d+ +n1 +receives a request: read c111\.17/),
  );
});

test('cuts that have ended are only counted, unless they lay between the servers of the stall', () => {
  const { healing } = buildCounterexample(STALLING['no heartbeats'], savedRun('not-settled'));
  expect(healing.faults).toEqual([
    '#105 n2 -> n3 is cut',
    '#106 n3 -> n2 is cut',
    '2 cuts of links that were restored later (#103 to #104)',
  ]);
});
