/** A class with files, from its set-up to the report of a crash. */
import { describe, expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { Session } from '../../debugger/session.ts';
import { Stepper } from '../../debugger/stepper/stepper.ts';
import { unpackRun } from '../../explorer/decode.ts';
import { packRun } from '../../explorer/payload.ts';
import { evidenceOf } from '../../explorer/sources.ts';
import { locateConflict } from '../../project/source/locate.ts';
import { findFileCrashes } from '../../record/cause/file-crashes.ts';
import { traceOf } from '../../record/exports/trace/from-recording.ts';
import { parseTrace } from '../../record/exports/trace/parse.ts';
import { printTrace } from '../../record/exports/trace/print.ts';
import { IN_POWER_LOSS } from '../../record/format/notes.ts';
import { sentenceOf } from '../../record/format/events.ts';
import { Recording } from '../../record/recording.ts';
import { resolveSubject } from '../../scenarios/resolve-subject.ts';
import { findGaps } from '../../campaign/coverage/gaps.ts';
import { NO_RUNS } from '../../campaign/kinds/fuzz/totals.ts';
import { crashAt, findCrashPoints } from '../../search/crash-points/find.ts';
import { shrink } from '../../search/shrink/shrink.ts';
import { runSchedule } from '../../sim/run.ts';
import { parseScheduleFile, printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { foundAlarm } from '../../test/first-alarm.ts';
import { hostWal, MISTAKES } from '../../test/guests/files/mistakes.ts';
import { savedRun } from '../../test/guests/saved-runs.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { sized } from '../../test/tier.ts';
import { evaluationsOf, hostEdited, outcomeOf, runSeeds } from './testing.ts';

/** Runs a script on three servers that n1 leads, and returns the violation with its schedule. */
function scripted(peer, script) {
  const cluster = new Cluster(peer, { servers: 3 });
  try {
    cluster.elect(1);
    script(cluster);
  } catch (error) {
    if (error.violation === undefined) throw error;
    return { violation: error.violation, schedule: error.schedule };
  }
  return { violation: null, schedule: cluster.schedule() };
}

function commit(cluster, command) {
  cluster.propose(1, command);
  cluster.settle();
}

function reboot(cluster, server, file?) {
  const power = file && { files: [{ path: '/raft.wal', ...file }] };
  cluster.crash(server, { writes: 0, torn: null, power });
  cluster.restart(server);
  cluster.settle();
}

/** The violations after each crash point of a schedule, with a restart at once. */
function crashEverywhere(peer, schedule, server) {
  const points = findCrashPoints(peer, schedule).points.filter(({ node }) => node === server);
  return points.map((point) => {
    const restart = { do: 'restart', node: server };
    const decisions = [...schedule.decisions.slice(0, point.position), crashAt(point), restart];
    return { ...point, code: runSchedule(peer, { ...schedule, decisions }).violation?.code };
  });
}

describe('a mistake in a write-ahead log', () => {
  test.each([
    ['inPlace', 'wal-in-place', 'forgot-term', 'kill', 'rewrite', 'interrupted'],
    [
      'directoryNotSynced',
      'wal-directory-not-synced',
      'forgot-term',
      'power loss',
      'rewrite',
      'lost',
    ],
    ['notAwaited', 'wal-not-awaited', 'forgot-entries', 'kill', 'append', 'interrupted'],
    ['voteNotSynced', 'wal-vote-not-synced', 'forgot-term', 'power loss', 'saveVote', 'lost'],
    ['renamedUnsynced', 'wal-renamed-unsynced', 'forgot-term', 'power loss', 'rewrite', 'lost'],
    [
      'entriesNotSynced',
      'wal-entries-not-synced',
      'lost-committed',
      'power loss',
      'saveEntries',
      'lost',
    ],
  ])('%s fails in the run %s', async (name, run, code, needs, culprit, fate) => {
    const { peer, schedule } = savedRun(await hostWal([MISTAKES[name]]), run);
    const recording = new Recording(peer, schedule);
    expect(recording.violation).toMatchObject({ property: 'Recovery Truth', code });
    const { files } = findFileCrashes(recording, null);
    expect(files.needs).toBe(needs);
    expect(files.crashes.flatMap(({ calls }) => calls.map((call) => call.fate))).toContain(fate);
    const { rows } = locateConflict(recording).history;
    expect(rows.flatMap(({ stack }) => stack.map((each) => each.function))).toContain(culprit);
  });

  test.each(['tornTailKept', 'notSyncedAtLoad', 'inPlaceOnConflict', 'staleTail'])(
    '%s is found within 200 seeds',
    async (name) => {
      const peer = await hostWal([MISTAKES[name]]);
      // A torn line before a good one looks like damage, so that log refuses to start.
      const outcome = name === 'tornTailKept' ? /^Peer Contract: threw/ : /^Recovery Truth: /;
      expect(foundAlarm(name, 2_000, peer).what).toMatch(outcome);
    },
  );

  test('entries that are kept behind a snapshot of another term are seen at the restart', async () => {
    const HANG = [
      'log: saved.log.slice(covered) });',
      '$& if (!agrees) await new Promise(() => {});',
    ];
    const peer = await hostWal([MISTAKES.staleTail, HANG, ['EVERY = 20', 'EVERY = 3']]);
    const { violation } = scripted(peer, (cluster) => {
      cluster.isolate(1);
      for (const command of [1, 2, 3]) commit(cluster, command);
      cluster.elect(2);
      cluster.propose(2, 4);
      cluster.settle();
      cluster.heal();
      cluster.heartbeat(2);
      cluster.settle();
      reboot(cluster, 1);
    });
    expect(violation).toMatchObject({ code: 'changed-entry', facts: { entry: { index: 4 } } });
  });
});

describe('a power loss', () => {
  let failure;
  /** n2 loses two entries and tears the first, although losing one is enough. */
  async function failed() {
    if (failure !== undefined) return failure;
    const peer = await hostWal([MISTAKES.entriesNotSynced]);
    const { schedule, violation } = scripted(peer, (cluster) => {
      commit(cluster, 1);
      reboot(cluster, 2, { lost: 2, keptBytes: 5, zeros: true });
    });
    expect(violation.code).toBe('forgot-entries');
    return (failure = { peer, schedule, recording: new Recording(peer, schedule) });
  }

  test('is stored in a schedule and in a trace, and counts as a torn write', async () => {
    const { peer, schedule, recording } = await failed();
    const engine = { name: 'raft-sim', version: '0', semantics: 4 };
    const text = printScheduleFile({ engine, peer: { name: 'wal' }, schedule, expect: null });
    const { hash, tally } = runSchedule(peer, parseScheduleFile(text, 'file').schedule);
    expect([hash, tally.faults['write-torn'].applied]).toEqual([recording.result.hash, 1]);
    const { events } = parseTrace(printTrace(traceOf(recording)), 'trace');
    const [{ power }] = events.flatMap(({ crashes }) => crashes);
    expect(power.files).toEqual([{ path: '/raft.wal', lost: 2, keptBytes: 5, zeros: true }]);
  });

  test('shrinks to the loss of one write', async () => {
    const { peer, schedule } = await failed();
    const { decisions } = shrink(peer, schedule, 1_000).best.schedule;
    expect(decisions.flatMap(({ power }) => power ?? [])).toEqual([
      { files: [{ path: '/raft.wal', lost: 1 }] },
    ]);
  });

  test('shows in the stepper and in the explorer, with the files before and after it', async () => {
    const { peer, schedule, recording } = await failed();
    const crash = recording.events.findIndex(({ name }) => name === 'crash');
    expect(sentenceOf(recording, crash)).toContain(IN_POWER_LOSS);
    const lines = [];
    const stepper = new Stepper(new Session(peer, schedule), { out: (line) => lines.push(line) });
    const page = unpackRun(packRun(recording, { story: [], commands: [] }));
    const [before, after] = [crash, crash + 1].map((position) => {
      stepper.execute(`goto ${position}`);
      stepper.execute('print n2.disk.files');
      const [size, tail] = lines.slice(-2);
      const [, inPage] = /\/raft\.wal"?: "(.*)"/.exec(page.serverAt(2, position).files);
      expect(size).toBe(`/raft.wal: ${inPage}`);
      return { size, text: JSON.parse(tail) };
    });
    expect([before.size, before.text]).toEqual([
      expect.stringContaining('unsynced'),
      expect.stringContaining('"command":1'),
    ]);
    expect(after.text).toMatch(/\n\d{4}\0+$/);
    expect(page.conflict.lastWrite).toMatchObject({ event: crash, kind: 'lost-file-call' });
    const call = recording.events.findLastIndex(({ name }) => name === 'persisted');
    for (const text of [sentenceOf(recording, call), page.event(call).what])
      expect(text).toMatch(/file call w\d+ returns/);
    stepper.execute('servers');
    expect(lines.at(-1)).toContain('.disk.files');
    expect(evidenceOf(recording, true).sources.find(({ event }) => event === crash).function).toBe(
      'saveEntries',
    );
  });
});

describe('a storage that keeps everything in one file', () => {
  const FILES = ['adapter.js', 'raft.js', 'storages.js'].map((name) => `test/guests/files/${name}`);
  const host = (edits, files = 'auto') =>
    hostEdited(temporaryFolder(), FILES, edits, {
      files,
      options: { storage: { default: 'Renamed' } },
    });
  const RENAME = "fs.renameSync('/state.tmp', '/state');";
  const IN_PLACE = [
    [RENAME, ''],
    ["'/state.tmp'", "'/state'"],
  ];
  const NO_LOG = ['matchIndex, log, snapshot };', 'matchIndex };'];

  function codesOf(peer) {
    const points = crashEverywhere(peer, scripted(peer, () => {}).schedule, 2);
    const codes = (isPower) => [
      ...new Set(
        points.flatMap(({ survival, code }) => (!!survival.power === isPower && code) || []),
      ),
    ];
    expect(points.length).toBeGreaterThan(5);
    return { kill: codes(false), power: codes(true) };
  }

  test('crash points fall between two synchronous calls of one step', async () => {
    const peer = await host([[RENAME, `fs.rmSync('/state', { force: true }); ${RENAME}`]], 'kill');
    expect(codesOf(peer)).toEqual({ kill: ['forgot-term'], power: [] });
  });

  test('crash points include power losses, which a correct storage survives', async () => {
    expect(codesOf(await host([]))).toEqual({ kill: [], power: [] });
    const { kill, power } = codesOf(await host([[', { flush: true }', '']]));
    expect([kill, power]).toEqual([[], expect.arrayContaining(['threw'])]);
  });

  test('without a sync and a log, the rest is checked, and the summary says what is not', async () => {
    const noSync = [
      [', { flush: true }', ''],
      ['fs.fsyncSync(this.directory);', ''],
    ];
    const peer = await host([...IN_PLACE, ...noSync, NO_LOG]);
    // A kill after the truncation leaves an empty file, on which the server cannot start.
    expect(codesOf(peer).kill).toEqual(['threw']);
    const { notes } = peer.adapterTraits;
    for (const lost of [/Effect Ordering.*`await`/, /Log Matching.*`log`/])
      expect(notes).toContainEqual(expect.stringMatching(lost));
    const subject = resolveSubject({ source: 'test', peer });
    const { tally } = runSchedule(peer, scripted(peer, () => {}).schedule);
    const gaps = findGaps(subject, { ...NO_RUNS, tally });
    expect(gaps.faults).toEqual(['crash', 'write-lost']);
  });

  test.each(['AppendLog', 'Renamed', 'Segments'])(
    '%s passes under a Raft that saves in batches',
    async (name) => {
      const options = { files: 'power', options: { storage: { default: name } } };
      const results = runSeeds(
        await hostEdited(temporaryFolder(), FILES, [], options),
        1,
        sized(30),
      );
      expect(outcomeOf(results)).toBeNull();
      expect(evaluationsOf(results, 'Recovery Truth')).toBeGreaterThan(0);
    },
  );

  test('replacing the file passes without a shown log', async () => {
    expect(outcomeOf(runSeeds(await host([NO_LOG]), 1, sized(30)))).toBeNull();
  });
});

test.each([
  [
    'an unknown function',
    [['const text = await', "(await import('node:fs')).watch('/'); const text = await"]],
    'watch',
  ],
  ["the runtime's storage", [['await raft.start();', 'void runtime.storage.term;']], 'files'],
])('%s is a usage error', async (_, edits, path) => {
  await expect(hostWal(edits)).rejects.toMatchObject({
    code: 'E_USAGE',
    message: expect.stringContaining(path),
  });
});

test.each([
  ['fs', 'fs'],
  ['its promises', 'fs.promises'],
  ['a class of fs', 'fs.Stats.prototype'],
  ['the class of handles', "Object.getPrototypeOf(await open('/'))"],
])('what a server adds to %s reaches no other', async (_, owner) => {
  const mark = `const fs = (await import('node:fs')).default; const owner = ${owner};
    if (owner.mark) throw new Error('shared'); owner.mark = true; await this.rewrite(saved);`;
  const peer = await hostWal([['await this.rewrite(saved);', mark]]);
  expect(scripted(peer, (cluster) => reboot(cluster, 2)).violation).toBeNull();
});
