import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { run } from '../../test/command-line.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { toSeed } from '../../campaign/engine/seeds.ts';
import { Session } from '../../debugger/session.ts';
import { logMatrix } from '../../debugger/stepper/inspecting.ts';
import { unpackRun } from '../../explorer/decode.ts';
import { packRun } from '../../explorer/payload.ts';
import { drawSeed } from '../../host/class/testing.ts';
import { runSchedule } from '../../sim/run.ts';
import { guestCompilation } from '../../host/goroutines/compilation.ts';
import { restructure } from '../../host/goroutines/control-flow.ts';
import { compile } from '../../host/toolchain/compile.ts';
import { findGo } from '../../host/toolchain/go.ts';
import type { LabEvent } from '../acts/act.ts';
import type { MakeRaft } from '../api/api.ts';
import { solutionOf, type Guest, type GuestInput } from '../api/guest.ts';
import { calibrate } from '../bridge/calibration.ts';
import { bridgedPeer } from '../bridge/peer.ts';
import type { Harness } from '../harness/harness.ts';
import { recordLabClass } from '../record.ts';
import { runLabClass, type LabRun } from '../run.ts';
import { LAB_TESTS, labTestNamed } from '../suite/index.ts';
import { buildGo } from './build.ts';
import { goLab } from './go-lab.ts';
import { decodeGob, GOB_SNAPSHOTS } from './gob.ts';
import { loadGo } from './solution.ts';
import { readSources } from './sources.ts';
import { OURS, stage } from './stage.ts';
import { describeWithGo, GO_ENVIRONMENT, useEmptyCache } from './testing/go.ts';
import { MISTAKES, writeSolution } from './testing/solution.ts';
import { trailingEntries } from './testing/variants.ts';
import { runInFolder } from '../../test/command-in-folder.ts';
import { leading } from '../../test/tier.ts';

/** The first build compiles Go's library. */
const TRIGGERS = 'lab/go/testing/solution/triggers.go';

/** `triggers.go:N`, for the line that ends with this comment. */
function lineOf(comment: string): string {
  const lines = readFileSync(TRIGGERS, 'utf8').split('\n');
  return `triggers.go:${1 + lines.findIndex((line) => line.endsWith(`// ${comment}`))}`;
}

/** The number of the line of a solution's raft.go that contains `text`. */
function lineIn(directory: string, text: string): number {
  const lines = readFileSync(join(directory, 'raft.go'), 'utf8').split('\n');
  return 1 + lines.findIndex((line) => line.includes(text));
}

useEmptyCache();

describeWithGo('a solution in Go', () => {
  let directory: string;
  let make: MakeRaft;

  beforeAll(async () => {
    directory = writeSolution(temporaryFolder(), [
      ['rf.log = append(rf.log, Entry{rf.currentTerm, command})', 'rf.trigger(command); $&'],
    ]);
    cpSync(TRIGGERS, join(directory, 'triggers.go'));
    const sample = Buffer.from(GOB_SNAPSHOTS.encode(2, [null, 300, 'x'])).toString('hex');
    const text = `package raft\nconst snapshotSample = "${sample.replaceAll(/../g, '\\x$&')}"\n`;
    writeFileSync(join(directory, 'sample.go'), text);
    make = await goLab(directory);
  });

  /** Commits `command`, and returns the run with the lines that were printed. */
  async function trigger(
    command: string,
    seed = 1,
    afterMs = 0,
  ): Promise<LabRun & { prints: string[] }> {
    const prints: string[] = [];
    const onAct = (act: LabEvent): void => void (act.kind === 'print' && prints.push(act.text));
    const script = async (h: Harness): Promise<void> => {
      await h.one(command, 3, false);
      await h.sleep(afterMs);
    };
    return {
      ...(await runLabClass({ ...LAB_TESTS[0]!, run: script }, { make, seed, onAct })),
      prints,
    };
  }

  test('nothing is written into its directory', () => {
    expect(readdirSync(directory)).toEqual(['persister.go', 'raft.go', 'sample.go', 'triggers.go']);
  });

  test.each(['TestReElection2A', 'TestRPCBytes2B', 'TestPersist12C', 'TestSnapshotInit2D'])(
    'passes %s',
    async (name) => {
      const { report } = await runLabClass(labTestNamed(name)!, { make, seed: 1 });
      expect(report).toMatchObject({ failure: null, warnings: [] });
    },
  );

  test('the module as Go links it gives the same runs as the rewritten one', async () => {
    const context = { source: directory, directory, env: {} };
    const toolchain = findGo(context);
    const { files } = stage(readSources(directory, toolchain.root), 'lab/go/guest', 'all');
    const compiled = compile(guestCompilation(context, toolchain, files, `./${OURS}`));
    if ('messages' in compiled) throw new Error(compiled.messages);
    const build = buildGo(directory);
    const rewritten = readFileSync(build.module);
    expect(rewritten.equals(restructure(compiled.program))).toBe(true);
    expect(rewritten.equals(compiled.program)).toBe(false);
    const module = join(temporaryFolder(), 'linked.wasm');
    writeFileSync(module, compiled.program);
    const linked = loadGo(directory, { ...build, module });
    const triggers = async (h: Harness): Promise<void> => {
      for (const command of ['recover', 'draw', 'codec']) await h.one(command, 3, false);
    };
    const tests = ['TestReElection2A', 'TestPersist12C', 'TestSnapshotInit2D'].map((name) =>
      labTestNamed(name)!,
    );
    for (const each of [...tests, { ...tests[0]!, run: triggers }]) {
      const { hash, report } = await runLabClass(each, { make, seed: 1 });
      expect(report.failure).toBeNull();
      expect(await runLabClass(each, { make: linked, seed: 1 })).toMatchObject({ hash, report });
    }
  });

  test('the checks read its RPCs', async () => {
    const { checkCounts } = await runLabClass(labTestNamed('TestRejoin2B')!, { make, seed: 1 });
    expect(Object.keys(checkCounts!.evaluations)).toEqual(
      expect.arrayContaining(['Vote Once', 'Log Matching', 'Commit Own Term']),
    );
  });

  test('the seed decides goroutine order, map order and random numbers', async () => {
    const runs = [];
    for (const seed of [1, 1, 2, 3, 4]) runs.push(await trigger('draw', seed));
    expect(runs[1]).toEqual(runs[0]);
    for (const word of ['map', 'rand', 'shared', 'goroutine']) {
      const drawn = runs.map(({ prints }) => prints.filter((line) => line.startsWith(word)).join());
      expect(new Set(drawn).size).toBeGreaterThan(2);
    }
  });

  test('a recording shows its fields, and has the hash of an unobserved run', async () => {
    const each = labTestNamed('TestFailAgree2B')!;
    const { run: recorded, recording } = await recordLabClass(each, { make, seed: toSeed(5n) });
    expect(recorded.hash).toBe((await runLabClass(each, { make, seed: 5 })).hash);
    const { state } = recording.events.flatMap(({ touches }) => touches).at(-1)!;
    expect(state).toMatchObject({
      raft: {
        log: expect.arrayContaining([{ Term: 1, Command: 101 }]),
        deadline: expect.stringMatching(/^at /),
      },
    });
    expect(state).not.toHaveProperty('raft.mu');
    const notes = recording.sources!(recording.events.map(({ number }) => number)).flat();
    for (const [action, code] of [
      ['votedFor', 'rf.votedFor, reply.VoteGranted ='],
      ['send', 'reply.Success, reply.Next = true, previous'],
      ['send', 'Call(method, args, &reply)'],
      ['role', 'rf.role = leader'],
      ['log', 'rf.log = append(rf.log[:index'],
      ['commitIndex', 'rf.commitIndex = index'],
      ['write', 'rf.persister.Save('],
      ['apply', 'rf.applyCh <- message'],
    ] as const) {
      const lines = notes.flatMap((note) => (note.action === action ? note.stack[0]!.line : []));
      expect(lines).toContain(lineIn(directory, code));
    }
    const files = new Set(notes.flatMap(({ stack }) => stack.map(({ file }) => file)));
    expect([...files]).toEqual([join(directory, 'raft.go')]);
  });

  test.each([
    ['panic', 'panic: runtime error: slice bounds out of range'],
    ['unlock', 'fatal error: sync: unlock of unlocked mutex'],
    ['exit', 'giving up"'],
    ['lock twice', 'deadlock: Start does not return; '],
    ['keep the lock', 'deadlock: GetState does not return; '],
  ])('"%s" is reported with its line', async (command, words) => {
    const { report } = await trigger(command, 1, 8000);
    expect(report.failure).toContain(words);
    expect(report.failure).toContain(`${lineOf(command)} in (*Raft).trigger`);
  });

  test('goroutines resume within loops, and recover from panics', async () => {
    const { prints } = await trigger('recover');
    expect(prints.slice(0, 3)).toEqual(['recovered 1021', 'recovered 1029', 'recovered 34']);
  });

  test('a server that has lost its machine continues as if it had kept it', () => {
    const solution = solutionOf(make)!;
    const none = new Uint8Array();
    const play = (guest: Guest, from: number): string[] =>
      Array.from({ length: 20 }, (_, i) => {
        const disk = { state: none, snapshot: none, pausesPerMille: 0, watch: null };
        const input =
          from + i === 0 ? { kind: 'boot', me: 0, servers: 3, ...disk } : { kind: 'advance' };
        return JSON.stringify(guest.run(input as GuestInput, 100_000 * (from + i), from + i));
      });
    const kept = solution.create({});
    const expected = [...play(kept, 0), ...play(kept, 20)];
    const evicted = solution.create({});
    const first = play(evicted, 0);
    for (let i = 0; i < 12; i++) play(solution.create({}), 0);
    expect([...first, ...play(evicted, 20)]).toEqual(expected);
    expect(expected.slice(20).join()).toContain('RequestVote');
  });

  test('a goroutine pauses between critical sections, but only until the next input', () => {
    const guest = solutionOf(make)!.create({});
    const disk = { state: new Uint8Array(), snapshot: new Uint8Array() };
    guest.run(
      { kind: 'boot', me: 0, servers: 3, ...disk, pausesPerMille: 1000, watch: null },
      0,
      1,
    );
    const body = GOB_SNAPSHOTS.encode(50);
    expect(guest.run({ kind: 'request', id: 7, method: 'Locks', body }, 0, 2)).toEqual([]);
    expect(guest.run({ kind: 'advance' }, 1000, 3)).toMatchObject([{ kind: 'reply', id: 7 }]);
  });

  test('a goroutine may also pause before its first critical section', () => {
    const guest = solutionOf(make)!.create({});
    const disk = { state: new Uint8Array(), snapshot: new Uint8Array() };
    guest.run(
      { kind: 'boot', me: 0, servers: 3, ...disk, pausesPerMille: 1000, watch: null },
      0,
      1,
    );
    const body = GOB_SNAPSHOTS.encode(1);
    const answered = Array.from({ length: 40 }, (_, id) => {
      guest.run({ kind: 'advance' }, 0, id);
      return guest.run({ kind: 'request', id, method: 'Locks', body }, 0, id).length;
    });
    expect(new Set(answered)).toEqual(new Set([0, 1]));
  });

  test('endless recursion is reported, and the next run is unaffected', async () => {
    const before = await trigger('nothing');
    expect((await trigger('recursion')).report.failure).toMatch(/stack overflow.* recurse/);
    for (let i = 0; i < 4; i++) expect((await trigger('nothing')).hash).toBe(before.hash);
  });

  test.each([
    ['sleep', []],
    ['call forever', []],
    ['spin', [`busy loop at ${lineOf('spin')}: it never sleeps or blocks`]],
    ['lower case', [expect.stringContaining('the field index of')]],
  ])('"%s" passes, as under go test', async (command, warnings) => {
    expect((await trigger(command, 1, 50)).report).toMatchObject({ failure: null, warnings });
  });

  test('labgob, and our reader and writer, agree with encoding/gob', async () => {
    const { report, prints } = await trigger('codec');
    expect(report.failure).toBeNull();
    expect(prints[1]).toBe('snapshot <nil> <nil> 2 [<nil> 300 x]');
    const values = JSON.parse(
      JSON.stringify(decodeGob(Buffer.from(prints[0]!.split(' ')[1]!, 'hex'))),
    ) as unknown[];
    expect(values.slice(0, 4)).toEqual([0, -1, 2 ** 40, 'text']);
    expect(values[8]).toMatchObject({
      Small: -128,
      Text: 'é',
      Others: [{ Term: 1, Command: 2 }],
      Numbers: [[], [1]],
    });
    expect(values.slice(10, 12)).toEqual([[{ Term: 1, Command: { Name: 'x' } }], { 1: 0.5 }]);
    expect(values[12]).toEqual(values[6]);
  });

  test('its vote and its log are found, and a wrong name is rejected', () => {
    const solution = solutionOf(make)!;
    expect(calibrate(solution)).toMatchObject({
      vote: 'votedFor',
      log: 'log',
      offset: 'base',
      shift: 0,
      warnings: [],
    });
    expect(calibrate({ ...solution, fields: { log: false } })).toMatchObject({
      vote: 'votedFor',
      log: '',
    });
    expect(() => calibrate({ ...solution, fields: { votedFor: 'me' } })).toThrow('fields.votedFor');
  });

  // In one trial, or at one snapshot, the index of the snapshot looks like the offset of these logs.
  test.each([
    ['until it has 50 entries', 'index * min(1, len(rf.log)/50)'],
    ['at any snapshot but its first', 'index - 10*min(1, rf.base)'],
  ])('the offset is found of a log that keeps entries %s', async (_, cut) => {
    const keeping = await goLab(writeSolution(temporaryFolder(), trailingEntries(cut)));
    expect(calibrate(solutionOf(keeping)!)).toMatchObject({ offset: 'base', warnings: [] });
  });

  test('fuzz raises no alarm', async () => {
    const { out, code } = await run(
      'fuzz',
      '--peer',
      directory,
      '--seeds',
      '1..3',
      '--failures',
      temporaryFolder(),
    );
    expect(out).toContain('Scenario lab-3');
    expect(code).toBe(0);
  });

  test('the debuggers show real terms or none, and no event that its code never sees', () => {
    const { peer, schedule } = drawSeed(bridgedPeer(solutionOf(make)!), 1);
    const limits = { ...schedule.config.limits, maxEvents: 1_500 };
    const session = new Session(peer, { ...schedule, config: { ...schedule.config, limits } });
    const { recording } = session;
    const isCompletion = (number: number) =>
      /persisted|applied/.test(recording.events[number]?.name);
    const page = unpackRun(packRun(recording, { story: [], commands: [] }));
    expect(page.unseen.length).toBeGreaterThan(10);
    expect(page.messages.filter(({ isReply }) => isReply).length).toBeGreaterThan(10);
    for (const { term, says, sentIn } of page.messages) {
      expect(term).toBe(Number(/\{Term: (\d+)/.exec(says)![1]));
      expect(page.unseen).not.toContain(sentIn);
    }
    const visited = [];
    while (session.position < recording.length) visited.push(session.step());
    expect(visited.filter(isCompletion).length).toBeLessThan(page.unseen.length / 4);
    expect(visited.length).toBe(recording.length - page.unseen.length);
    const [, ...logs] = logMatrix(recording, recording.length);
    const cells = logs.flatMap(
      (line) =>
        line
          .slice(12)
          .split('commit')[0]!
          .match(/[/\d]+/g) ?? [],
    );
    // A cell is `index/term`, or only the index if the term is unknown.
    expect(new Set(cells.map((cell) => cell.split('/').length))).toEqual(new Set([2]));
    // The server's own struct has the true terms.
    for (let node = 1; node <= recording.size; node++) {
      const { log, base } = recording.touchAt(node, recording.length).view.state;
      const { entries, snapshotIndex } = page.serverAt(node, recording.length).log;
      const terms = entries.slice(base - snapshotIndex).map(({ term }) => term);
      expect(terms).toEqual(log.slice(1).map(({ Term }) => Term));
    }
  });

  test.each([
    ['is a violation if it has snapshots', [], 1],
    // The campaign is then INCOMPLETE, because it could not test the snapshots.
    ['is none until then', [['rf.compact(index, rf.termAt(index), snapshot)', '']], 6],
  ])('a placeholder at index 0 %s', async (_, changes, expected) => {
    const send = 'applyCh <- ApplyMsg{CommandValid: true}';
    const early = writeSolution(temporaryFolder(), [
      ...changes,
      ['\treturn rf\n', `\tgo func() { ${send} }()\n$&`],
    ]);
    const options = ['--seeds', '1..8', '--no-shrink', '--failures', temporaryFolder()];
    expect((await run('fuzz', '--peer', early, ...options)).code).toBe(expected);
  });

  test('only the parts of its edition exist', async () => {
    const { err, code } = await run('lab', '2A', '--peer', directory);
    expect(err).toContain('Did you mean 3A?');
    expect(code).toBe(2);
  });

  test('in a project without the package, the command that save prints replays the saved run', async () => {
    const cwd = temporaryFolder();
    const peer = ['--peer', writeSolution(cwd, MISTAKES['applies from separate goroutines'])];
    const raftSim = (...args) => runInFolder(args, { cwd, env: GO_ENVIRONMENT });
    await raftSim('fuzz', ...peer, '--no-shrink', '--failures', 'found');
    const file = readdirSync(join(cwd, 'found')).find((name) => name.endsWith('.json'));
    const saved = await raftSim('save', `found/${file}`, '--as', 'out-of-order', ...peer);
    const [, words] = /^ +Run +.*? (fuzz .*)$/m.exec(saved.out);
    const { code, out } = await raftSim(...words.split(' '));
    expect([code, out]).toEqual([
      1,
      expect.stringMatching(/Apply Order[^]*VIOLATED: 1 regression/),
    ]);
  });

  test('a failure file names the compiler, and still fails after a print is added', async () => {
    const [folder, failures] = [temporaryFolder(), temporaryFolder()];
    const mistake = MISTAKES['applies from separate goroutines'];
    const peer = ['--peer', writeSolution(folder, mistake)];
    const found = await run('fuzz', ...peer, '--no-shrink', '--failures', failures);
    expect(found.out).toContain('Apply Order');
    // Entries have no terms here, so no rule about terms can name a cause.
    expect(found.out).not.toContain('of term 0');
    const file = join(
      failures,
      readdirSync(failures).find((name) => name.endsWith('.json'))!,
    );
    expect(JSON.parse(readFileSync(file, 'utf8')).peer).toMatchObject({
      code: expect.stringMatching(/^[0-9a-f]{16}$/),
      toolchain: expect.stringMatching(/^go1\./),
    });
    writeSolution(folder, [
      ...mistake,
      ['"bytes"', '"bytes"; "log"'],
      ['rf.lastApplied++', '$&; log.Printf("applying %v", rf.log)'],
    ]);
    const { out, code } = await run('replay', file, ...peer, '--trace');
    expect(out).toMatch(/applying \[\{0 <nil>\}[^]*Apply Order/);
    expect(code).toBe(1);
  });

  test('a waiting leader, a misspelt term and a cleared vote lose no check', async () => {
    const peer = writeSolution(temporaryFolder(), [
      ['rf.broadcast()\n\treturn', 'return'],
      [
        'rf.votedFor, reply.VoteGranted = args.CandidateId, true',
        'rf.votedFor, reply.VoteGranted = nobody, true',
      ],
    ]);
    const path = join(peer, 'raft.go');
    const text = readFileSync(path, 'utf8').replace('Term    int', 'Trem    int');
    writeFileSync(path, text.replaceAll(/(\]\.|\bentry\.|\bEntry\{\{)Term\b/g, '$1Trem'));
    const solution = solutionOf(await goLab(peer))!;
    const calibration = calibrate(solution);
    expect(calibration).toMatchObject({ vote: 'votedFor', term: 'Trem', warnings: [] });
    const { peer: bridged, schedule } = drawSeed(bridgedPeer(solution, calibration), 1);
    const { checks } = runSchedule(bridged, schedule);
    expect(checks!.find(({ name }) => name === 'Leader Completeness')!.status).toBe('evaluated');
  });

  test('a forgotten vote is reported with its line, whatever the other terms of a request are called', async () => {
    const forgets = 'rf.votedFor = nobody // forgets';
    const peer = writeSolution(temporaryFolder(), [
      ['rf.snapshot = persister.ReadSnapshot()', `$&\n${forgets}`],
      ['LastLogIndex, LastLogTerm', 'LastLogIndex, IndexTerm'],
      [
        'args.LastLogTerm > lastTerm || args.LastLogTerm',
        'args.IndexTerm > lastTerm || args.IndexTerm',
      ],
      // Entries are sent only with heartbeats.
      ['rf.broadcast()\n\treturn', 'return'],
    ]);
    expect(calibrate(solutionOf(await goLab(peer))!)).toMatchObject({
      vote: 'votedFor',
      log: 'log',
      warnings: [],
    });
    const { out } = await run(
      'fuzz',
      '--peer',
      peer,
      '--jobs',
      '1',
      '--failures',
      temporaryFolder(),
    );
    const text = out.replaceAll(/\s+/g, ' ');
    expect(text).toContain('with no vote');
    expect(text).toContain(`raft.go:${lineIn(peer, forgets)} in Make: sets votedFor from`);
    expect(text).toContain('n1 is server 0');
    expect(text).not.toMatch(/votedFor 0|ballot|persister\.go| 2 servers/);
  });

  test("a compile error has the student's path, line and column", async () => {
    const broken = writeSolution(temporaryFolder(), [['rf.mu.Lock()', '$&; missing()']]);
    const line = lineIn(broken, 'missing');
    await expect(goLab(broken)).rejects.toThrow(
      `${join(broken, 'raft.go')}:${line}:16: undefined: missing`,
    );
  });

  test('the skeleton elects no leader, in a tree without go.mod and with a busy ticker', async () => {
    const folder = temporaryFolder();
    expect((await run('init', 'lab-go', '--directory', folder)).code).toBe(0);
    rmSync(join(folder, 'go.mod'));
    const path = join(folder, 'raft/raft.go');
    const text = readFileSync(path, 'utf8')
      .replace('6.5840/labrpc', '../labrpc')
      .replace('-1, -1, false', '-1, -1, true');
    writeFileSync(
      path,
      text.replace(
        'time.Sleep(time.Duration(300+rand.Intn(300)) * time.Millisecond)',
        '_, _ = time.Second, rand.Int',
      ),
    );
    const { out, code } = await run(
      'lab',
      'TestInitialElection3A',
      'TestBasicAgree3B',
      '--peer',
      path,
      '--failures',
      folder,
    );
    expect(out).toMatch(
      /expected a leader, found none[^]*busy loop at raft\.go:\d+[^]*no agreement/,
    );
    expect(code).toBe(1);
  });

  test.each(leading(Object.entries(MISTAKES), 0, 1))(
    'fuzz finds and shrinks: %s',
    async (_name, mistake) => {
      const peer = writeSolution(temporaryFolder(), mistake);
      const { out, code } = await run(
        'fuzz',
        '--peer',
        peer,
        '--seeds',
        '1..5000',
        '--failures',
        temporaryFolder(),
      );
      expect(out).toContain('.shrunk');
      expect(code).toBe(1);
    },
  );
});
