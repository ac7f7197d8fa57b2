/** Generated histories for tests, and a brute-force checker to compare against. */
import fc from 'fast-check';
import { textOf, type Model, type Operation } from '../model/operation.ts';
import type { RegisterInput } from '../model/register.ts';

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
