/** What reports and debuggers say about a solution in Go. Each mistake replays its saved failure. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { unpackRun } from '../../explorer/decode.ts';
import { packRun } from '../../explorer/payload.ts';
import { locateConflict } from '../../project/source/locate.ts';
import { briefOf } from '../../record/counterexample/brief.ts';
import { findingLines } from '../../record/counterexample/report.ts';
import { valueAt } from '../../record/paths.ts';
import { Recording } from '../../record/recording.ts';
import { resolveSubject } from '../../scenarios/resolve-subject.ts';
import { parseScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { solutionOf } from '../api/guest.ts';
import { bridgedPeer } from '../bridge/peer.ts';
import { goLab } from './go-lab.ts';
import { CRASH_MISTAKES } from './testing/crash-mistakes.ts';
import { describeWithGo, GO_ENVIRONMENT } from './testing/go.ts';
import { writeSolution } from './testing/solution.ts';
import { TRACED_MISTAKES } from './testing/traced-mistakes.ts';
import { runInFolder } from '../../test/command-in-folder.ts';

/** Returns the recording of a mistake's failure, and the findings and steps of its report in one line each. */
async function explained(name) {
  const { changes, file } = TRACED_MISTAKES[name] ?? CRASH_MISTAKES[name];
  const cwd = writeSolution(temporaryFolder(), changes, file);
  const given = bridgedPeer(solutionOf(await goLab(cwd)));
  const path = `${process.cwd()}/lab/go/testing/schedules/${name}.json`;
  const { schedule } = parseScheduleFile(readFileSync(path, 'utf8'), path);
  const { peer } = resolveSubject({ source: 'test', peer: given });
  const recording = new Recording(peer, schedule, { strict: false });
  const text = findingLines(locateConflict(recording)).join(' ').replaceAll(/\s+/g, ' ');
  const { events } = briefOf({ recording, steps: [] }, (clause) => clause);
  return { cwd, path, recording, text, steps: events.map((it) => it.sentences[1]).join('\n') };
}

describeWithGo('the report on a solution in Go', () => {
  test('follows a wrong term across a restart, and does not accuse the voter', async () => {
    const { text, steps } = await explained('restored-term');
    expect(text).toMatch(/^ Look at \S+ in \(\*Raft\)\.readPersist,/);
    expect(text).toMatch(/restarted with entry 3 of term 3, but had entry 3 of term 2 in #\d+/);
    expect(text).not.toMatch(/whose log has|acted in term|as leader/);
    // The service has taken this snapshot between two messages on applyCh.
    expect(steps).toMatch(/receives AppendEntries .*its service calls Snapshot\(3\)/);
  });

  test('names the line that misplaced an entry, and tells storing from applying', async () => {
    const { cwd, path, recording, text } = await explained('keeps-short-log');
    expect(text).toMatch(/^ Look at \S+ in \(\*Raft\)\.InstallSnapshot,/);
    expect(text).toMatch(/#18 n3 stores entry 2 \(c1\.1\) of term 1 .*#26 n3 applies entry 2/);
    const { length } = recording;
    expect(valueAt(recording.viewAt(3, length), ['log', '2', 'term'])).toBe(1);
    expect(unpackRun(packRun(recording, {})).serverAt(3, length).storedSnapshot).toBe(1);
    const { out } = await runInFolder(['replay', path, '--trace'], {
      cwd,
      env: GO_ENVIRONMENT,
    });
    const [, seconds, ticks] = /^#0 +(\S+)s .* fires (\d+) times/m.exec(out);
    expect(Number(seconds)).toBeCloseTo(0.02 * ticks);
  });

  test('names a CondInstallSnapshot that accepts an old snapshot, and lists its call', async () => {
    const { text, steps } = await explained('cond-accepts-old');
    expect(text).toMatch(/^ Look at \S+ in \S+applier, then \S+ in \S+CondInstallSnapshot/);
    expect(steps).toContain('gets true from CondInstallSnapshot; its service installs snapshot 1');
  });

  test.each([
    ['start-blocks-after-kill', /^ Look at \S+ in \S+Start, then \S+ in \S+Kill/],
    ['lost-signal', /^ Look at \S+ in \S+applier.* Suspect #\d+: n\d raised commitIndex above/],
  ])('names the function at fault for %s', async (name, report) => {
    expect((await explained(name)).text).toMatch(report);
  });
});
