/** @isolated It uses the inspector, which undoes V8's optimisation. */
// oxlint-disable-next-line import/no-unassigned-import -- it restores the source tracer
import '../../test/with-tracing.ts';
import { describe, expect, test } from '@jest/globals';
import { readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import type { Peer, SourceNote } from '../../contract/index.ts';
import { hostRaft } from '../../host/index.ts';
import {
  crash,
  decided,
  deliver,
  restart,
  timeout,
  TWO_VOTES,
} from '../../record/counterexample/testing.ts';
import { Recording } from '../../record/recording.ts';
import { whyUntraced } from '../../record/untraced.ts';
import type { SourceExcerpt } from '../../record/source.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { listedSuspects, suspectRequests } from '../../record/cause/sources.ts';
import { recordingOfBug } from '../../test/marked-bugs.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { leading } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { explainResult, locateConflict, locateEvents } from './locate.ts';
import { inspectorSession, request, scripts } from './own-inspector.ts';
import { SourceText } from './source-text.ts';

const doubleVote = scenarioNamed('bug-double-vote')!.peer;

function record(peer: Peer, decisions: readonly Decision[]): Recording {
  return new Recording(peer, decided(decisions), { strict: false });
}

function textOf({ line, code }: SourceExcerpt): string {
  return code!.lines[line - code!.first]!.trim();
}

const GO = `func (rf *Raft) persist() {
	rf.persister.Save(rf.encode())
}

func (rf *Raft) RequestVote(args *Args, reply *Reply) {
	if args.Term >= rf.term {
		rf.votedFor = args.Candidate
		rf.persist()
	}
}
`;

describe('a peer that reports its own lines', () => {
  const file = join(temporaryFolder(), 'raft.go');
  writeFileSync(file, GO);
  const handler = (line: number) => ({ file, line, function: 'RequestVote' });
  const NOTES: readonly SourceNote[] = [
    { action: 'handle', stack: [handler(5)] },
    { action: 'votedFor', text: 'sets votedFor to 1', stack: [handler(7)] },
    { action: 'write', stack: [{ file, line: 2, function: 'persist' }, handler(8)] },
  ];
  const reporting = (sources: readonly SourceNote[], isSame = true): Peer => ({
    ...doubleVote,
    init: (config, durable) => ({ ...doubleVote.init(config, durable), sources: [] }),
    step(config, state, input) {
      if (config.sources !== true) return doubleVote.step(config, state, input);
      return {
        ...(isSame ? doubleVote.step(config, state, input) : { state, effects: [] }),
        sources,
      };
    },
  });

  test('is named at the line that did what was wrong', () => {
    const { source } = locateConflict(record(reporting(NOTES), TWO_VOTES))!.misstep!;
    expect(source).toMatchObject({ line: 7, function: 'RequestVote', text: 'sets votedFor to 1' });
    expect(textOf(source!)).toBe('rf.votedFor = args.Candidate');
  });

  test('is named at the line that acted, with its callers', () => {
    const recording = record(reporting(NOTES), TWO_VOTES);
    const [source] = locateEvents(recording, [{ event: 0, focus: { actions: ['write'] } }]);
    expect(source).toMatchObject({ line: 2, function: 'persist', callers: [{ line: 8 }] });
  });

  test('gets no code frame from a missing file, or beyond the end of one', () => {
    for (const place of [{ file: `${file}.gone`, line: 3 }, handler(300)]) {
      const recording = record(reporting([{ action: 'role', stack: [place] }]), TWO_VOTES);
      expect(locateEvents(recording, [{ event: 0 }])).toMatchObject([{ ...place, code: null }]);
    }
  });

  test('gets no line, but keeps its cause, if the repeated run differs', () => {
    const { misstep, untraced } = locateConflict(record(reporting(NOTES, false), TWO_VOTES))!;
    expect(untraced).toMatch(/the traced run differed from the real one by event #\d+\.$/);
    expect(misstep).toMatchObject({ rule: 'Raft §5.2' });
    expect(misstep!.source).toBeUndefined();
  });
});

test.each([
  ['function vote(a) {\n  if (a) {\n    HERE\n  }\n}', 'vote'],
  ['class A {\n  async #vote(a: B): Promise<C> {\n    a.then((b) => {\n      HERE\n})}}', '#vote'],
  ['class A {\n  append({\n    term,\n  }: Args): Reply {\n    HERE\n}}', 'append'],
  ['Node.prototype.vote = function (a) {\n  setTimeout(function () {\n    HERE\n})}', 'vote'],
  ['const vote = async (a) => {\n  send({\n    HERE\n})}', 'vote'],
  ['const persist = async (save: () => Promise<void>) => {\n  HERE\n}', 'persist'],
  ['class A {\n  put(): Promise<B> {\n    return new Promise<B>((done) => {\n HERE\n})}}', 'put'],
  ['func (rf *Raft) Vote(a int) {\n\tgo func() {\n\t\tHERE', 'Vote'],
  ['function done() {\n}\nHERE', undefined],
])('the function around a line of %j is %s', (text, name) => {
  const file = join(temporaryFolder(), name === 'Vote' ? 'raft.go' : 'raft.ts');
  writeFileSync(file, text);
  const line = text.split('\n').findIndex((each) => each.includes('HERE')) + 1;
  expect(new SourceText().functionAt({ file, line })?.name).toBe(name);
});

ciTest('a pure peer is named at the line that changed its state', () => {
  const { source } = locateConflict(record(doubleVote, TWO_VOTES))!.misstep!;
  const { action, line, code } = source!;
  expect([action, code.lines[line - code.first]]).toEqual([
    'votedFor',
    expect.stringContaining('votedFor'),
  ]);
  expect(source!.file).toMatch(/^raft[/\\]/);
});

describe('a class', () => {
  /** Hosts the sample class with one mistake. */
  async function mistaken(
    ...edits: readonly (readonly [string | RegExp, string])[]
  ): Promise<Peer> {
    const folder = temporaryFolder();
    const source = readFileSync('test/guests/timed-raft.ts', 'utf8');
    const edited = edits.reduce((text, [from, to]) => text.replace(from, to), source);
    expect(edited).not.toBe(source);
    writeFileSync(join(folder, 'timed-raft.ts'), edited);
    writeFileSync(join(folder, 'glue.ts'), readFileSync(resolve('test/guests/glue.ts')));
    return hostRaft({ entry: join(folder, 'glue.ts') });
  }

  const stand = (node: number): Decision => ({ ...timeout(node), timer: '1' }) as Decision;
  const elect = (node: number): Decision[] => [
    stand(node),
    deliver('vote', node, 3),
    deliver('voted', 3, node),
  ];
  const UNSTORED = [
    /(this\.vote = from;\s+this\.wait\(\);)\s+await this\.save\(\);/,
    '$1',
  ] as const;

  ciTest.each(
    leading(
      [
        ['fields', []],
        [
          'private fields',
          [
            [/(?<=this\.|private )(log|committed)\b/g, '#$1'],
            [/private #/g, '#'],
          ],
        ],
      ] as const,
      1,
      1,
    ),
  )('with %s is named where it votes without storing the vote', async (_, edits) => {
    const peer = await mistaken(UNSTORED, ...edits);
    const run = record(peer, [...elect(1), crash(3), restart(3), ...elect(2)]);
    const { misstep, suspects } = locateConflict(run)!;
    const { text, source } = misstep ?? suspects[0]!;
    expect(text).toBe('n3 voted for n1 in term 1, and answered without storing it');
    expect(source).toMatchObject({ function: 'receive', text: 'sets vote from 0 to 1' });
    expect(textOf(source!)).toBe('this.vote = from;');
    const files = listedSuspects(suspects).flatMap((each) => [
      each.source!,
      ...each.source!.callers,
    ]);
    expect(new Set(files.map(({ file }) => basename(file)))).toEqual(new Set(['timed-raft.ts']));
  });

  ciTest('is named where it writes, with its caller, and not in its adapter', async () => {
    const run = record(await mistaken(UNSTORED), [stand(1)]);
    const [source] = locateEvents(run, [{ event: 0, focus: { actions: ['write'] } }]);
    expect(source).toMatchObject({
      action: 'write',
      function: 'save',
    });
    expect(source!.callers[0]).toMatchObject({ function: 'stand' });
  });

  ciTest('keeps its script without probes for debuggers', async () => {
    const run = record(await mistaken(UNSTORED), [stand(1)]);
    inspectorSession();
    const file = realpathSync(locateEvents(run, [{ event: 0 }])[0]!.file);
    const [{ scriptId } = {}] = scripts.containing(file);
    const script = request(inspectorSession(), 'Debugger.getScriptSource', { scriptId });
    expect(script).toMatchObject({ scriptSource: expect.not.stringContaining('$raftSimProbe') });
  });

  ciTest('is named at no line if the step is too long to trace', async () => {
    const busy = 'for (let i = 0; i < 9000; i++) {\nMath.abs(i);\n}\n$&';
    const peer = await mistaken([/this\.role = 'candidate';/, busy]);
    const focus = { actions: ['write'] } as const;
    const recording = record(peer, [stand(1)]);
    expect(locateEvents(recording, [{ event: 0, focus }])).toEqual([null]);
    expect(whyUntraced(recording)).toContain('a step ran too many statements');
  });

  ciTest('is named where it throws, with its callers', async () => {
    const peer = await mistaken(["this.role = 'leader';", "throw new Error('no');"]);
    const { source } = locateConflict(record(peer, elect(1)))!.suspects[0]!;
    expect(source).toMatchObject({ function: 'count', text: 'throws' });
    expect(source!.callers[0]).toMatchObject({ function: 'receive' });
  });
});

test('a wrong match index is named at its own line, and not at that of the next index', () => {
  const notes = ['matchIndex', 'nextIndex'].map((name, at) => {
    return {
      action: 'progress',
      text: `sets ${name}[2] to 3`,
      stack: [{ file: 'a.ts', line: at + 1 }],
    };
  });
  const recording = recordingOfBug('match-from-own-log');
  const [wanted] = suspectRequests(recording);
  expect(locateEvents({ events: [], sources: () => [notes] }, [wanted])[0].line).toBe(1);
});

ciTest('the history of a pure peer has the line that made each new state', () => {
  const { history, misstep } = locateConflict(record(doubleVote, TWO_VOTES));
  const { stack } = history.rows.findLast(({ text }) => text.startsWith('votes for'));
  expect([history.isTraced, stack.length, stack[0].line]).toEqual([true, 3, misstep.source.line]);
  expect(textOf(misstep.source)).toContain('votedFor');
});

ciTest('a row that receives a message names its handler, and not the dispatcher', () => {
  const { history } = locateConflict(recordingOfBug('votes-counted-not-collected'));
  const { stack } = history.rows.findLast(({ text }) => text.startsWith('receives the vote'));
  expect(stack.map((each) => each.function)).toContainEqual(expect.stringMatching(/^on.*Vote/));
});

test('a peer whose states cannot be repeated gets a reason in place of an explanation', () => {
  const { peer, schedule, result } = record(doubleVote, TWO_VOTES);
  expect(explainResult({ ...peer, states: 'unrepeatable' }, schedule, result)).toBe(
    "the peer's states are 'unrepeatable'",
  );
  expect(explainResult(peer, schedule, { ...result, events: 200_001 })).toContain(
    'too many events',
  );
});
