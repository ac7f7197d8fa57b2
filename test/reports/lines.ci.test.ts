// @isolated: it needs the real tracer.
/** Whole reports with the user's functions, for a pure peer and for a class. */
// oxlint-disable-next-line import/no-unassigned-import -- it must precede the other imports
import '../with-tracing.ts';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { ASYNC_CLASS, hostEdited } from '../../host/class/testing.ts';
import { locateConflict } from '../../project/source/locate.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { expectReport, recordSaved } from './expect-report.ts';
import { editedRaft } from './peers.ts';

test.each([
  ['ignored-rejection', 'onNack', 'm.rejected !== s.progress', 'm.rejected === s.progress'],
  ['commit-one-short', 'onAppend', 'min(m.commit, match)', 'min(m.commit, match - 1)'],
  ['no-quorum', 'quorum', '2 * s.conf.voters', '2 / s.conf.voters'],
  ['forgotten-log', 'start', 's.entries = disk.entries;', ''],
  ['no-first-timer', 'start', 'reloadConf(s);\n  armElection(x);', 'reloadConf(s);\n'],
])('a pure peer with the fault %s is shown in %s', (name, faulty, old, replacement) => {
  const file = join(temporaryFolder(), 'peer.mjs');
  const { source, peer } = editedRaft(old, replacement);
  writeFileSync(file, source);
  const recording = recordSaved(peer, `pure-${name}`);
  const text = expectReport(`pure-${name}`, recording, locateConflict(recording, file)!);
  expect(text).toMatch(new RegExp(`\\b${faulty}( peer.mjs)?:\\d`));
});

test('a class that refuses a snapshot is shown where it makes the reply', async () => {
  const guard = 'if (snapshot.index > this.commitIndex) {';
  const refusal =
    'if (this.commitIndex === 0) return { term: this.term, success: false, lastIndex: 0 };';
  const peer = await hostEdited(temporaryFolder(), ASYNC_CLASS, [[guard, `${guard}\n${refusal}`]]);
  const recording = recordSaved(peer, 'class-refused-snapshot');
  const conflict = locateConflict(recording)!;
  expect(expectReport('class-refused-snapshot', recording, conflict)).toContain(
    'onInstallSnapshot raft.ts',
  );
  // Only the run up to the last row is repeated with probes.
  expect(Math.max(...conflict.history!.rows.map(({ event }) => event))).toBeLessThan(
    recording.length / 2,
  );
  expect(conflict.lastWrite).toMatchObject({
    event: conflict.cause,
    source: conflict.suspects[0]!.source,
  });
});

test('a swallowed proposal is shown at the line that returns', () => {
  const file = join(temporaryFolder(), 'peer.mjs');
  const guard = "if (x.s.role !== 'leader') return";
  const { source, peer } = editedRaft(`${guard} drop(x, id);`, `${guard};`);
  writeFileSync(file, source);
  const recording = recordSaved(peer, 'pure-swallowed-proposal');
  const text = expectReport('pure-swallowed-proposal', recording, locateConflict(recording, file)!);
  expect(text).toMatch(/gives no answer as follower\s+onPropose/);
});
