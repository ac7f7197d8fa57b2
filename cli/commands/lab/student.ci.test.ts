import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { ended as outcomeOf, startProgram } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { decodeRun } from '../../../explorer/decode.ts';
import { describeWithGo, GO_ENVIRONMENT } from '../../../lab/go/testing/go.ts';
import {
  MISTAKES,
  TESTED_MISTAKES,
  UNWRITTEN,
  writeCheckout,
} from '../../../lab/go/testing/solution.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

const env = { ...GO_ENVIRONMENT, XDG_CACHE_HOME: temporaryFolder() };

function checkout(...changes) {
  return writeCheckout(temporaryFolder(), changes);
}

/** Runs a command in `cwd`. `text` is its output without line breaks. */
async function type(cwd, line, ...more) {
  const ended = await runInFolder([...line.split(' '), ...more], { cwd, env });
  return { ...ended, text: ended.out.replaceAll(/\s+/g, ' ') };
}

async function fuzz(cwd, seeds, ...more) {
  const line = `fuzz --seeds 1..${seeds} --jobs 1 --no-shrink --reporter json`;
  return JSON.parse((await type(cwd, line, ...more)).out);
}

describeWithGo("in the folder of a student's package", () => {
  test('lab runs its tests, and reports one deadlock once, with the holder first', async () => {
    const cwd = checkout(...TESTED_MISTAKES['sends under the lock']);
    const lines = readFileSync(join(cwd, 'raft.go'), 'utf8').split('\n');
    const site = `raft.go:${1 + lines.findIndex((line) => line.includes('<- message'))}`;
    const { code, text } = await type(cwd, 'lab Snapshot --jobs 1');
    expect(code).toBe(1);
    expect(text.match(/FAILED Test/g)).toHaveLength(1);
    expect(text).toMatch(
      new RegExp(
        `Failure ${site}: (every goroutine is blocked|the test waits for a lock that is never released) a goroutine holds a lock that others wait for, and is in chan send( for \\d+ s)? at ${site} in`,
      ),
    );
    expect(text).toContain('also in TestSnapshotMedium, TestSnapshotLarge');
    expect((await type(cwd, 'replay')).text).toContain('reproduced: the same run');
  });

  test('a trace opens without --peer, also one folder up', async () => {
    const cwd = checkout();
    await type(cwd, 'export trace lab-3:1 --to 200 -o run.jsonl');
    expect((await type(cwd, 'replay run.jsonl')).text).toContain('reproduced: the same events');
    const { text } = await type(dirname(cwd), 'replay raft/run.jsonl');
    expect(text).toContain('reproduced: the same events');
  });

  test('a busy loop is printed before its explanation, which takes long', async () => {
    const cwd = checkout(['func (rf *Raft) ticker() {', 'func (rf *Raft) ticker() {\nfor {\n}']);
    const child = startProgram(['lab', 'TestOldLeaderReturns'], { cwd, env });
    const outcome = outcomeOf(child);
    child.stdout.on('data', (text) => text.includes('FAILED Test') && child.kill('SIGINT'));
    const { code, out } = await outcome;
    expect([code, out]).toEqual([130, expect.stringMatching(/Failure .*raft\.go:\d+/s)]);
    expect(out).not.toMatch(/Servers/);
  });

  test("a failure shows the tester's actions, the servers and the open calls", async () => {
    const cwd = checkout(...TESTED_MISTAKES['one call at a time']);
    const { text } = await type(cwd, 'lab TestOldLeaderReturns');
    expect(text).toMatch(
      /FAILED .* Replay .* Explanation of TestOldLeaderReturns with seed \d+ Tester/,
    );
    const old = /leader = (\d)/.exec(text)[1];
    expect(text).toMatch(new RegExp(`Tester .* disconnects S${old};.* connects S${old};`));
    expect(text).toMatch(new RegExp(`Servers .* S${old}: currentTerm=1 votedFor=${old} role=2 `));
    expect(text).toMatch(
      new RegExp(`Open calls .* 0\\.\\d+s S${old} to S\\d: AppendEntries.* Changes`),
    );
    await type(cwd, 'explore -o page.html');
    const html = readFileSync(join(cwd, 'page.html'), 'utf8');
    const page = await decodeRun(/id="run">([^<]*)/.exec(html)[1]);
    expect(page.histories[0].map((number) => page.event(number).what)).toContainEqual(
      expect.stringMatching(`^disconnects S${old}; connected: `),
    );
  });

  describe('with only elections', () => {
    let cwd;
    beforeAll(() => void (cwd = checkout(UNWRITTEN.replication, UNWRITTEN.persistence)));

    test('fuzz names the missing parts, and does not pass', async () => {
      expect(await fuzz(cwd, 12)).toMatchObject({
        exitCode: 6,
        peer: { name: 'go' },
        reasons: [expect.stringMatching(/^log replication/), expect.stringMatching(/^persistence/)],
      });
    });

    test('--without keeps the crashes, and a stored failure keeps them too', async () => {
      const { failures } = await fuzz(cwd, 40, '--without', 'Restart Truth');
      expect(failures).toMatchObject([{ kind: expect.not.stringMatching('liveness') }]);
      const path = join(cwd, failures[0].file);
      const stored = readFileSync(path, 'utf8');
      expect(stored).toContain('"restart"');
      writeFileSync(path, stored.replace('"Restart Truth"', ''));
      expect((await type(cwd, 'replay', path)).text).toContain('restarted in term 0');
    });

    test('a planted bug and its file keep their own peer', async () => {
      const { peer, failures } = await fuzz(cwd, 20, '--scenario', 'canary');
      expect(peer).toEqual({ name: 'raft' });
      for (const words of [[failures[0].file], [], ['--from', '3']])
        expect((await type(cwd, 'replay', ...words)).text).toContain('Peer raft (built in)');
    });
  });

  test.each([
    ['Elected By Majority', MISTAKES['vote of an earlier term counted']],
    ['Liveness After Heal', [['go rf.sendHeartbeats(rf.currentTerm)', '']]],
  ])('with only elections, fuzz finds a violation of %s', async (property, changes) => {
    const cwd = checkout(UNWRITTEN.replication, UNWRITTEN.persistence, ...changes);
    expect((await fuzz(cwd, 400)).failures).toMatchObject([{ property }]);
  });

  test('without persistence, fuzz commits and reads the log', async () => {
    const { reasons, catalogue } = await fuzz(checkout(UNWRITTEN.persistence), 12);
    expect(reasons).toEqual([expect.stringMatching(/^persistence/)]);
    expect(catalogue.find(({ name }) => name === 'Leader Completeness').status).toBe('evaluated');
  });

  test('without replication, disabling the liveness check still gives a pass', async () => {
    const cwd = checkout(UNWRITTEN.replication);
    expect((await fuzz(cwd, 12, '--without', 'Liveness After Heal')).verdict).toBe('passed');
  });

  test('clearing a vote is no vote, even if a server campaigns as it starts', async () => {
    const cwd = checkout(
      ['go rf.ticker()', 'rf.mu.Lock(); rf.campaign(); rf.mu.Unlock(); $&'],
      ['hasLed bool', '$&; saved int'],
      [
        UNWRITTEN.persistence[0],
        'if len(rf.log) > max(1, rf.saved) { rf.saved = len(rf.log); $& }',
      ],
    );
    const { text } = await type(cwd, 'fuzz --seeds 1..12 --jobs 1 --no-shrink');
    expect(text).toContain('Violation');
    expect(text).not.toMatch(/voted for n\d, whose log|voted [^#]* to -1/);
  });

  test('a solution that saves its state but forgets a vote gets crashes', async () => {
    const { failures } = await fuzz(checkout(...MISTAKES['vote not persisted']), 100);
    expect(failures).toMatchObject([{ property: 'Restart Truth' }]);
  });

  test('a leader must persist its vote for itself', async () => {
    const cwd = checkout(...MISTAKES['own vote not persisted']);
    const { failures } = await fuzz(cwd, 100);
    const message = expect.stringMatching(/^n\d restarted .* no vote after it had campaigned/);
    expect(failures).toMatchObject([{ property: 'Restart Truth', message }]);
  });
});
