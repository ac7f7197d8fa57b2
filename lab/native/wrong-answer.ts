/** Describes a wrong answer: the operations that contradict it, their RPCs, and what its service did. */
import { lastChanges } from './changes.ts';
import { OK, REFUSED, type Answer, type KeyOperation, type WrongAnswer } from './history.ts';
import { CLIENT } from './network.ts';
import { overtakenPauses, type OvertakenPause } from './pauses.ts';
import { inSeconds } from './rpcs.ts';
import { cut, MAX_TEXT, type TestStep, type Timeline } from './timeline.ts';

/** So many writes, outcomes of an operation's RPCs, and lines of the service are listed. */
const [MAX_WRITES, MAX_REPLIES, MAX_CHANGES] = [3, 4, 8];

const MAX_RIGHT = 2;

/** A long value is shown from so far before its first difference from the right one. */
const CONTEXT = 16;

/** guest/labrpc/ records so much of the start of a key, and of the end of a value. */
const RECORDED_TEXT = 24;

/** Whether a field belongs to the key of the wrong answer, to another key, or to none. */
export type KeyRelation = 'same' | 'other' | 'none';

export interface AnswerFacts {
  /** A heading, and the lines of the operations. */
  readonly lines: readonly string[];
  /** The answer, and then what the service did around the operations, newest first. */
  readonly changes: readonly TestStep[];
  readonly pauses: readonly OvertakenPause[];
  readonly keyOf: (path: string) => KeyRelation;
}

/** The last step of `timeline` must be the answer. */
export function explainAnswer(found: WrongAnswer, timeline: Timeline): AnswerFacts {
  const shown = decisiveOperations(found);
  const keyOf = relationTo(found);
  const sinceNs = timeline.operations.get(shown[0]!.process)!.asked.timeNs;
  const since = timeline.steps.filter(({ timeNs }) => timeNs >= sinceNs);
  const { replies, answered } = timeline.operations.get(found.wrong.process)!;
  // The RPCs of a clerk that sends through another goroutine are unknown.
  const server = replies.at(-1)?.call!.to;
  const ofService = since.filter(
    ({ kind, actor, changes, frames }) =>
      // A function without a receiver, such as DPrintf, decides nothing by returning.
      (kind !== 'return' || frames[0]?.function.startsWith('(') === true) &&
      actor !== null &&
      (server === undefined ? actor.server !== CLIENT : actor.server === server) &&
      actor.type !== 'Raft' &&
      (changes.length === 0 || changes.some(([path]) => keyOf(path) !== 'other')),
  );
  // One line may write a value twice, so these are listed beside the last change of each line.
  const endings = shown.flatMap(({ input }) => input.value.slice(-RECORDED_TEXT) || []);
  const writes = ofService.filter(({ changes }) =>
    changes.some(
      ([path, , after]) =>
        keyOf(path) === 'same' && endings.some((end) => after.endsWith(`${end}"`)),
    ),
  );
  const chosen = new Set([...writes.slice(-MAX_WRITES), ...lastChanges(ofService, MAX_CHANGES)]);
  const { key } = found.wrong.input;
  return {
    lines: [
      `the first on key "${cut(key)}" that no order of the calls explains, and those that contradict it`,
      ...describeOperations(found, shown, timeline),
    ],
    changes: [answered!, ...ofService.filter((step) => chosen.has(step)).toReversed()],
    pauses: overtakenPauses(since, (path) => keyOf(path) !== 'other'),
    keyOf,
  };
}

function relationTo({ wrong, otherKeys }: WrongAnswer): AnswerFacts['keyOf'] {
  const own = wrong.input.key.slice(0, RECORDED_TEXT);
  const others = new Set([...otherKeys].map((key) => key.slice(0, RECORDED_TEXT)));
  return (path) => {
    const keys = [...path.matchAll(/\["(.*?)"(?:\.\.\.)?\]/g)].map(([, key]) => key!);
    if (keys.includes(own)) return 'same';
    return keys.some((key) => others.has(key)) ? 'other' : 'none';
  };
}

/**
 * Every write is part of the later values or versions. The decisive ones are those that the answer holds
 * more or less often than a right one, or whose version is next to its own.
 */
function decisiveOperations({ wrong, right, operations }: WrongAnswer): readonly KeyOperation[] {
  const others = operations.filter(({ process }) => process !== wrong.process);
  const writes = others.filter(({ input }) => input.method !== 'Get');
  const differing = writes.filter((each) =>
    wrong.input.method === 'Put'
      ? each.output?.[0] === OK &&
        Math.abs(Number(each.input.version) - Number(wrong.input.version)) <= 1
      : each.input.value !== '' &&
        right.length > 0 &&
        right.every((answer) => count(answer, each) !== count(wrong.output!, each)),
  );
  // A test may reset a key and write the same values again.
  const reset = writes.findLast(
    ({ input, ended }) => input.method === 'Put' && ended < wrong.began,
  );
  const isRepeated = ({ input, ended }: KeyOperation): boolean =>
    ended < (reset?.began ?? 0) &&
    differing.some((later) => later.input.value === input.value && later.ended > reset!.began);
  const blamed = differing.filter((each) => !isRepeated(each));
  const previous = writes.filter((each) => each.ended < wrong.began && !isRefused(each)).slice(-1);
  // A write that had not returned by then counts only because a read had seen it.
  const isCertain =
    blamed.length > 0 &&
    blamed.every(({ began, ended }) => ended < wrong.began || began > wrong.began);
  const reads = others
    .filter(({ input, ended }) => !isCertain && input.method === 'Get' && ended < wrong.ended)
    .sort((a, b) => a.ended - b.ended);
  const lastBefore = reads.findLast(({ ended }) => ended < wrong.began);
  const some = new Set([
    ...(blamed.length > 0 ? blamed.slice(-MAX_WRITES) : previous),
    lastBefore ?? reads.at(-1),
  ]);
  return operations.filter((each) => some.has(each) || each.process === wrong.process);
}

/** How often the value that `write` has written occurs in an answer. */
function count([text = '']: Answer, write: KeyOperation): number {
  return text.split(write.input.value).length - 1;
}

function isRefused({ input, output }: KeyOperation): boolean {
  return input.method === 'Put' && output?.[0] === REFUSED;
}

function describeOperations(
  { wrong, right }: WrongAnswer,
  shown: readonly KeyOperation[],
  { operations }: Timeline,
): readonly string[] {
  const [given = '', other = ''] = [wrong.output![0], right[0]?.[0]];
  let same = 0;
  while (same < given.length && given[same] === other[same]) same++;
  const from = same + CONTEXT > MAX_TEXT ? same - CONTEXT : 0;
  const tell = ({ input }: KeyOperation, [first = '', ...rest]: Answer): string =>
    input.method === 'Put'
      ? first
      : [`"${cut(first, first.length > from ? from : 0)}"`, ...rest].join(', ');
  const clerks = [...new Set(shown.map(({ process }) => operations.get(process)!.asked.actor))];
  const rightTexts = right.map((answer) =>
    answer[0] === OK && wrong.input.method === 'Put'
      ? 'OK, or ErrMaybe after a resend'
      : tell(wrong, answer.slice(0, wrong.output!.length)),
  );
  const verdict = `  WRONG after the other answers${right.length === 0 ? '' : `; right would be ${[...new Set(rightTexts)].slice(0, MAX_RIGHT).join(' or ')}`}`;
  return shown.flatMap((each) => {
    const { asked, answered, results, replies } = operations.get(each.process)!;
    const end = answered === undefined ? 'later' : inSeconds(answered.timeNs);
    const clerk = String.fromCodePoint('A'.codePointAt(0)! + clerks.indexOf(asked.actor));
    const answer = results.length === 0 ? '' : ` => ${tell(each, results)}`;
    return [
      `${inSeconds(asked.timeNs)} to ${end} clerk ${clerk}: ${asked.text}${answer}`,
      ...(each.process === wrong.process ? [verdict] : []),
      ...(replies.length === 0 ? [] : [`  RPCs: ${describeReplies(replies)}`]),
    ];
  });
}

/** The first RPC of an operation may have taken effect, and the last has decided its answer. */
function describeReplies(replies: readonly TestStep[]): string {
  const texts = replies.map(
    ({ timeNs, call, text }) => `${call!.to} ${cut(text) || 'no reply'} at ${inSeconds(timeNs)}`,
  );
  const more = texts.length - (MAX_REPLIES - 1);
  if (more > 1) texts.splice(1, more, `${more} more`);
  return texts.join('; ');
}
