/** `explore` for a run of a Go test: turns its timeline into the events and messages of the page. */
import { readFileSync } from 'node:fs';
import type { Command } from 'commander';
import type { TestRunData } from '../../../explorer/data/test-run.ts';
import { commandLine } from '../../output/command-lines.ts';
import { shellQuote } from '../../output/format.ts';
import { nameUnderTest } from '../../../project/config/under-test.ts';
import { runTest, type TestBuild, type TestFailure } from '../../../lab/native/index.ts';
import { lastChanges } from '../../../lab/native/changes.ts';
import { mayComplainOfAnswer } from '../../../lab/native/explain.ts';
import { CLIENT } from '../../../lab/native/network.ts';
import { describeOvertaking, overtakenPauses } from '../../../lab/native/pauses.ts';
import {
  describeStep,
  type Actor,
  type Call,
  type TestStep,
  type Timeline,
} from '../../../lab/native/timeline.ts';
import { watchRun } from '../../../lab/native/watch.ts';
import { explainAnswer, type AnswerFacts } from '../../../lab/native/wrong-answer.ts';
import { allowOnly } from '../lab/own-tests/prepare.ts';
import { compare, openTestRun } from '../lab/own-tests/replay.ts';
import { describeFailure } from '../lab/own-tests/report.ts';

type Message = TestRunData['messages'][number];
type Event = TestRunData['events'][number];

/** Returns the page's data, and how the run compares with the file. Throws RaftSimError as `replay` does. */
export async function exploreTestRun(
  path: string,
  command: Command,
): Promise<{ readonly data: TestRunData; readonly notes: readonly string[] }> {
  allowOnly(command, ['--output', '--at-cause', '--at-violation', '--no-code']);
  const { code, atViolation } = command.opts<{ code: boolean; atViolation?: true }>();
  const { file, build, id } = await openTestRun(path, false);
  // A watched run reports no races, so the verdict comes from a plain one.
  const run = await runTest(build, id.test, id.seed);
  const failure = run.outcome === 'failed' ? run.failure : null;
  let answer: AnswerFacts | null = null;
  const watched = await watchRun(build, id.test, id.seed, new AbortController().signal, {
    onWrongAnswer(found, timeline) {
      answer = explainAnswer(found, timeline);
      timeline.keepsSteps = failure !== null && mayComplainOfAnswer(failure.kind);
    },
  });
  const page = toPage(build, watched.timeline, failure, answer);
  const data: TestRunData = {
    ...page,
    files: code ? page.files : null,
    scenario: id.test,
    seed: file.seed,
    peer: nameUnderTest()!,
    hash: run.hash,
    opensAt: atViolation ? 'detection' : 'cause',
    commands: [{ label: 'Replay', text: commandLine(`replay ${shellQuote(path)}`) }],
  };
  const notes = [
    run.outcome === 'unfinished' ? run.reason : compare(file, build, run),
    ...(watched.run.hash === run.hash ? [] : ['NOT DETERMINISTIC: the page shows another run']),
  ];
  return { data, notes };
}

/** The field of a Raft that holds its term. */
const TERM = /^(?:\w+\.)?(?:cur(?:r|rent)?|my)?_?term$/i;

const EVENT_NAMES: Partial<Record<TestStep['kind'], string>> = { made: 'restart', tester: 'note' };

function toPage(
  build: TestBuild,
  timeline: Timeline,
  failure: TestFailure | null,
  answer: AnswerFacts | null,
): Pick<TestRunData, 'test' | 'events' | 'messages' | 'earlier' | 'stacks' | 'files'> {
  const { steps, actors, omitted } = timeline;
  const { lines, changes, pauses } = findingsOf(timeline, failure, answer);
  const overtaken = new Map(pauses.map((each) => [each.pause, describeOvertaking(each)]));
  const all = [...actors.values()];
  const targets = steps.flatMap(({ kind, call, actor }) =>
    kind === 'call' ? [call!.to, actor?.server ?? CLIENT] : [],
  );
  const names = [...new Set([...all.map(({ server }) => server), ...targets])].sort((a, b) =>
    a.localeCompare(b, 'en', { numeric: true }),
  );
  if (names.length === 0) names.push(CLIENT);
  const clerks = all.filter(({ server }) => server === CLIENT);
  const prefixOf = (actor: Actor): string =>
    `${actor.type}${actor.server === CLIENT ? clerks.indexOf(actor) : ''}.`;
  const terms = new Map<string, number>();
  const earlier = names.map((): [string, string, string][] => []);
  const noteTerm = ({ type, server }: Actor, path: string, text: string): void => {
    if (type === 'Raft' && TERM.test(path)) terms.set(server, Number(text) || 0);
  };
  const latest = new Map(
    all.filter((each) => each.earlier.size > 0).map((each) => [each.server + prefixOf(each), each]),
  );
  for (const actor of latest.values())
    for (const [path, text] of actor.earlier) {
      earlier[names.indexOf(actor.server)]!.push([prefixOf(actor) + path, '', text]);
      noteTerm(actor, path, text);
    }

  const network = new Network(names);
  const stacks = new Map<TestStep['frames'], number>();
  const down = new Set<string>();
  const events = steps.map((step, number): Event => {
    const { kind, actor, frames, isKilled, call } = step;
    const server = actor?.server ?? (call === undefined ? '' : CLIENT);
    const node = names.indexOf(server) + 1;
    const isKill = call?.method === 'Kill';
    if (isKill && !isKilled) down.add(server);
    if (kind === 'made') down.delete(server);
    if (!isKilled) for (const [path, , after] of step.changes) noteTerm(actor!, path, after);
    if (!stacks.has(frames)) stacks.set(frames, stacks.size);
    const firstSent = network.messages.length;
    const message = network.add(step, number, node);
    return {
      timeUs: Math.round(step.timeNs / 1000),
      node,
      name: message >= 0 ? 'deliver' : isKill ? 'crash' : (EVENT_NAMES[kind] ?? kind),
      what: [describeStep(step), overtaken.get(step)].filter(Boolean).join('; '),
      message,
      firstSent,
      stack: stacks.get(frames)!,
      changes: step.changes.map(([path, before, after]) => [
        prefixOf(actor!) + path,
        before,
        after,
      ]),
      isKilled,
      ...(kind === 'made' && { makes: prefixOf(actor!) }),
      term: terms.get(server) ?? 0,
      up: !down.has(server),
    };
  });
  events.push({
    ...({ node: 0, name: 'note', message: -1, stack: -1, changes: [], term: 0 } as const),
    timeUs: events.at(-1)?.timeUs ?? 0,
    what: failure === null ? 'ends' : `fails: ${lines[0]}`,
    firstSent: network.messages.length,
    isKilled: false,
    up: true,
  });
  const places = [...stacks.keys()].map((frames) =>
    frames.map(({ place, function: name }) => ({
      file: place.replace(/:\d+$/, ''),
      line: Number(/\d+$/.exec(place)),
      function: name,
    })),
  );
  const files = [...new Set(places.flatMap(([own]) => own?.file ?? []))].map(
    (name) => [name, readLines(name, build)] as const,
  );
  const suspects = [...changes, ...overtaken.keys()];
  return {
    test: { names, failure: lines, suspects: suspects.map((each) => steps.indexOf(each)), omitted },
    events,
    messages: network.messages,
    earlier,
    stacks: places,
    files: Object.fromEntries(files),
  };
}

/** The lines and the steps that the outcome lists. The page opens at the first of `changes`. */
function findingsOf(
  { steps, keepsSteps, isFull }: Timeline,
  failure: TestFailure | null,
  answer: AnswerFacts | null,
): Pick<AnswerFacts, 'lines' | 'changes' | 'pauses'> {
  if (failure === null) return { lines: [], changes: [], pauses: [] };
  const [heading, ...operations] = answer?.lines ?? [];
  const lines = [
    describeFailure(failure),
    ...failure.details,
    ...(answer === null ? [] : [`Answer: ${heading}`, ...operations]),
    ...(isFull ? ['The later events are left out, to keep those around the answer.'] : []),
  ];
  return keepsSteps
    ? { ...answer!, lines }
    : { lines, changes: lastChanges(steps), pauses: overtakenPauses(steps) };
}

/** The lines of the user's file that reports call `name`, or none if it cannot be read. */
function readLines(name: string, { names }: TestBuild): readonly string[] {
  try {
    const path = Object.keys(names).find((each) => names[each] === name);
    return readFileSync(path ?? '', 'utf8').split('\n');
  } catch {
    return [];
  }
}

/** Makes two messages of each RPC: its request and its reply. */
class Network {
  readonly messages: Message[] = [];
  private readonly names: readonly string[];
  /** The newest message of each call. */
  private readonly open = new Map<Call | undefined, Message>();

  constructor(names: readonly string[]) {
    this.names = names;
  }

  /** Adds what event `number` sends, and returns the message that it receives, or -1. */
  add({ kind, call, text }: TestStep, number: number, node: number): number {
    const last = this.open.get(call);
    const isReply = kind === 'leave';
    if (kind === 'call' || (isReply && last !== undefined)) {
      const message: Message = {
        ...({ arrivals: [], outcome: 'in-flight', overtaken: false } as const),
        number: this.messages.length,
        from: node,
        to: isReply ? last!.from : this.names.indexOf(call!.to) + 1,
        kind: `${call!.method}${isReply ? 'Reply' : ''}`,
        says: `${call!.method} ${isReply ? 'returns ' : ''}${text}`,
        term: Number(/[{ ]Term:(\d+)/.exec(text)?.[1] ?? 0),
        sentIn: number,
        isReply,
        body: text,
      };
      this.messages.push(message);
      this.open.set(call, message);
      return -1;
    }
    if (last?.outcome !== 'in-flight' || isReply) return -1;
    const isLost = kind === 'reply' && text === '';
    // A request that has a reply has arrived, even if its handler was not recognised.
    const hasArrived = !isLost && (kind === 'enter' || last.isReply);
    Object.assign(last, {
      outcome: isLost ? 'lost' : 'delivered',
      arrivals: hasArrived ? [number] : [],
    });
    return hasArrived ? last.number : -1;
  }
}
