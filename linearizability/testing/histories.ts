/** Generated histories for tests, and a brute-force checker to compare against. */
import * as fc from 'fast-check';
import { textOf, type Model, type Operation } from '../model/operation.ts';
import { register, type RegisterInput } from '../model/register.ts';

/** Decides linearizability by trying every order. */
export function checkByBruteForce(model: Model, operations: readonly Operation[]): boolean {
  const extend = (state: unknown, left: readonly Operation[]): boolean => {
    // An operation that never completed need not have taken effect.
    if (left.every(({ ended }) => ended === Infinity)) return true;
    const firstEnd = Math.min(...left.map(({ ended }) => ended));
    return left.some((next) => {
      if (next.began > firstEnd) return false;
      const [after, answer] = model.apply(state, next.input);
      const isRight = next.output === undefined || textOf(answer) === textOf(next.output);
      return (
        isRight &&
        extend(
          after,
          left.filter((each) => each !== next),
        )
      );
    });
  };
  return extend(model.initial, operations);
}

/** Generates invocation and response times for `count` operations. Some never complete. */
function arbitraryTimes(
  count: number,
): fc.Arbitrary<readonly Pick<Operation, 'process' | 'began' | 'ended'>[]> {
  const turns = fc.array(fc.nat(), { minLength: 2 * count, maxLength: 2 * count });
  return fc
    .tuple(turns, fc.array(fc.nat(9), { minLength: count, maxLength: count }))
    .map(([ranks, open]) => {
      const places = ranks
        .map((rank, i) => [rank, i] as const)
        .sort((a, b) => a[0] - b[0] || a[1] - b[1]);
      const placeOf = new Map(places.map(([, i], place) => [i, place]));
      return open.map((chance, i) => {
        const [a, b] = [placeOf.get(2 * i)!, placeOf.get(2 * i + 1)!];
        const ended = chance === 0 ? Infinity : Math.max(a, b);
        return { process: String(i), began: Math.min(a, b), ended };
      });
    });
}

function historiesFrom(
  most: number,
  inputs: fc.Arbitrary<readonly [RegisterInput, unknown]>,
): fc.Arbitrary<readonly Operation<RegisterInput>[]> {
  return fc.integer({ min: 1, max: most }).chain((count) =>
    fc
      .tuple(arbitraryTimes(count), fc.array(inputs, { minLength: count, maxLength: count }))
      .map(([times, asked]) =>
        times.map((time, i) => {
          const [input, output] = asked[i]!;
          return { ...time, input, output: time.ended === Infinity ? undefined : output };
        }),
      ),
  );
}

const value = fc.constantFrom(null, 1, 2);

/** Histories of one register with few values. About half are linearizable. */
export const registerHistories = historiesFrom(
  7,
  fc.oneof(
    value.map((read) => [{ f: 'read' }, read] as const),
    fc.constantFrom(1, 2).map((written) => [{ f: 'write', value: written }, null] as const),
    fc
      .tuple(value, fc.constantFrom(1, 2))
      .map(([from, to]) => [{ f: 'cas', from, to }, true] as const),
  ),
);

/** Histories of a string to which clients append letters. */
export const textHistories = historiesFrom(
  7,
  fc.oneof(
    fc
      .shuffledSubarray(['a', 'b', 'c'])
      .map((letters) => [{ f: 'read' }, letters.join('') || null] as const),
    fc.constantFrom('a', 'b', 'c').map((letter) => [{ f: 'append', value: letter }, null] as const),
    fc.constantFrom('a', 'b').map((letter) => [{ f: 'write', value: letter }, null] as const),
  ),
);

/** Histories of reads and writes only, in which every written value is unique. */
export const uniqueHistories = historiesFrom(
  7,
  fc.oneof(
    fc.constantFrom(null, 0, 1, 2, 3).map((read) => [{ f: 'read' }, read] as const),
    fc.constant([{ f: 'write', value: null }, null] as const),
  ),
).map((operations) =>
  operations.map((operation, i) =>
    operation.input.f === 'write'
      ? { ...operation, input: { f: 'write', value: i } as const }
      : operation,
  ),
);

/** Histories of a store: a register and a string under two keys, used concurrently. */
export const storeHistories = fc.tuple(registerHistories, textHistories).map((parts) =>
  parts.flatMap((operations, key) =>
    operations.slice(0, 4).map(({ process, input, output, began, ended }) => ({
      process: `${key}.${process}`,
      input: { ...input, key },
      output,
      began: 2 * began + key,
      ended: 2 * ended + key,
    })),
  ),
);

const anyValue = fc.constantFrom<unknown>(null, 1, '', 'a', 'b', 'ab', [1]);

const anyInput = fc.oneof(
  fc.constant<RegisterInput>({ f: 'read' }),
  anyValue.map((written): RegisterInput => ({ f: 'write', value: written })),
  fc.constantFrom('a', 'b', '').map((text): RegisterInput => ({ f: 'append', value: text })),
  fc.tuple(anyValue, anyValue).map(([from, to]): RegisterInput => ({ f: 'cas', from, to })),
);

/**
 * Histories of a real register with any first value, in which many operations are never answered
 * and up to one answer is replaced. Every rule that prunes the search applies to some of them.
 */
export function nearlyLegalHistories(most: number): fc.Arbitrary<{
  readonly initial: unknown;
  readonly history: readonly Operation<RegisterInput>[];
}> {
  const call = fc.record({
    input: anyInput,
    before: fc.nat(3),
    after: fc.nat(3),
    fate: fc.constantFrom('answered', 'answered', 'answered', 'unanswered', 'lost'),
  });
  return fc
    .record({
      initial: anyValue,
      hasAppends: fc.boolean(),
      calls: fc.array(call, { minLength: 1, maxLength: most, size: 'max' }),
      liar: fc.nat(),
      lie: anyValue,
    })
    .map(({ initial, hasAppends, calls, liar, lie }) => {
      let state = initial;
      const history = calls.map(({ input: drawn, before, after, fate }, i) => {
        const input: RegisterInput = drawn.f === 'append' && !hasAppends ? { f: 'read' } : drawn;
        const [next, output] = register.apply(state, input);
        if (fate !== 'lost') state = next;
        // Adding the index makes all times distinct.
        const at = (round: number): number => round * most + i;
        const began = at(2 * (i + 3 - before));
        const process = String(i);
        if (fate !== 'answered')
          return { process, input, output: undefined, began, ended: Infinity };
        return { process, input, output, began, ended: at(2 * (i + 3 + after) + 1) };
      });
      const answers = history.filter(
        ({ output, input }) => output !== undefined && /read|cas/.test(input.f),
      );
      const wrong = answers[liar % answers.length];
      if (wrong !== undefined)
        wrong.output = wrong.input.f === 'cas' ? wrong.output === false : lie;
      return { initial, history };
    });
}
