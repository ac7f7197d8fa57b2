import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { sized } from '../test/tier.ts';
import { check, LIMITS, partsOf } from './check.ts';
import type { Model, Operation } from './model/operation.ts';
import { register, store, type RegisterInput } from './model/register.ts';
import { Search } from './search/search.ts';
import { crowd, HARD_HISTORIES } from './testing/hard.ts';
import {
  nearlyLegalHistories,
  registerHistories,
  storeHistories,
  uniqueHistories,
  checkByBruteForce,
} from './testing/histories.ts';
import { ciTest } from '../test/tiered-test.ts';
import { RegisterTransitions } from './search/register-transitions.ts';

const RUNS = { numRuns: sized(1_000) };

/** Disables the fast path that avoids a search. */
const searched: Model<unknown, RegisterInput> = { ...register, judge: () => null };

/** Hides from the checker that a model is a register. */
function opaque({ initial }: Model<unknown, RegisterInput>): Model<unknown, RegisterInput> {
  return { ...searched, initial, apply: (state, input) => register.apply(state, input) };
}

function isLinearizable(
  model: Model<unknown, RegisterInput>,
  history: readonly Operation<RegisterInput>[],
): boolean {
  const { verdict } = check(model, history);
  if (verdict === 'unknown') throw new Error('small histories are decided');
  return verdict === 'linearizable';
}

describe('the verdict', () => {
  ciTest('matches a brute-force search', async () => {
    let fitting = 0;
    await fc.assert(
      fc.property(registerHistories, (history) => {
        const expected = checkByBruteForce(register, history);
        if (expected) fitting++;
        return isLinearizable(searched, history) === expected;
      }),
      RUNS,
    );
    expect(fitting / RUNS.numRuns).toBeGreaterThan(0.1);
    expect(fitting / RUNS.numRuns).toBeLessThan(0.9);
  });

  ciTest(
    'matches a brute-force search with timeouts, appends, refusals and any first value',
    async () => {
      let fitting = 0;
      await fc.assert(
        fc.property(nearlyLegalHistories(8), ({ initial, history }) => {
          const model = { ...register, initial };
          const expected = checkByBruteForce(model, history);
          if (expected) fitting++;
          return [model, opaque(model)].every((each) => isLinearizable(each, history) === expected);
        }),
        RUNS,
      );
      expect(fitting / RUNS.numRuns).toBeGreaterThan(0.2);
      expect(fitting / RUNS.numRuns).toBeLessThan(0.8);
    },
  );

  test('is the same without the pruning for registers, on longer histories', async () => {
    await fc.assert(
      fc.property(nearlyLegalHistories(20), ({ initial, history }) => {
        const model = { ...register, initial };
        return isLinearizable(model, history) === isLinearizable(opaque(model), history);
      }),
      { numRuns: RUNS.numRuns / 20 },
    );
  });

  test('of a relaxed search is never a false alarm', async () => {
    let refuted = 0;
    await fc.assert(
      fc.property(nearlyLegalHistories(8), ({ initial, history }) => {
        const model = { ...register, initial };
        const operations = partsOf(model, history)[0]?.operations ?? [];
        if (
          new Search(model, operations, new RegisterTransitions(initial, operations), true).advance(
            Infinity,
          ) === true
        )
          return true;
        refuted++;
        return !checkByBruteForce(model, history);
      }),
      { numRuns: RUNS.numRuns / 2 },
    );
    expect(refuted).toBeGreaterThan(RUNS.numRuns / 20);
  });

  test('for a store, checked key by key in either order, matches a brute-force search of the whole', async () => {
    const numRuns = RUNS.numRuns / 10;
    let fitting = 0;
    await fc.assert(
      fc.property(storeHistories, (history) => {
        const expected = checkByBruteForce(store, history);
        if (expected) fitting++;
        return [history, history.toReversed()].every(
          (each) => isLinearizable(store, each) === expected,
        );
      }),
      { numRuns },
    );
    expect(fitting / numRuns).toBeGreaterThan(0.05);
    expect(fitting / numRuns).toBeLessThan(0.9);
  });

  test('is the same on the fast path, where that applies', async () => {
    const verdicts = { true: 0, false: 0 };
    await fc.assert(
      fc.property(uniqueHistories, (history) => {
        const quick = register.judge!(history);
        if (quick === null) return false;
        verdicts[`${quick}`]++;
        return quick === checkByBruteForce(register, history);
      }),
      RUNS,
    );
    expect(Math.min(verdicts.true, verdicts.false)).toBeGreaterThan(RUNS.numRuns / 20);
  });

  test('does not depend on the order in which operations are listed, nor on the names of clients', async () => {
    await fc.assert(
      fc.property(registerHistories, (history) => {
        const other = history
          .toReversed()
          .map((each) => ({ ...each, process: `p${each.process}` }));
        return isLinearizable(searched, other) === isLinearizable(searched, history);
      }),
    );
  });
});

describe('many writes that time out', () => {
  /** Each of `reads` rounds uses up one of twenty pairs of a write and a CAS that timed out. */
  function rounds(reads: number, last: number): readonly Operation<RegisterInput>[] {
    const history: Operation<RegisterInput>[] = [];
    const add = (input: RegisterInput, output: unknown): void => {
      const began = 2 * history.length;
      const ended = output === undefined ? Infinity : began + 1;
      history.push({ process: `c${began}`, input, output, began, ended });
    };
    for (let i = 0; i < 20; i++) {
      add({ f: 'write', value: 10 + i }, undefined);
      add({ f: 'cas', from: 10 + i, to: 1 }, undefined);
    }
    for (let i = 0; i < reads; i++) {
      add({ f: 'write', value: 0 }, null);
      add({ f: 'read' }, 1);
    }
    add({ f: 'read' }, last);
    return history;
  }

  test('do not delay a violation that they cannot explain', () => {
    const { verdict } = check(register, rounds(10, 0), { ...LIMITS, steps: 50_000 });
    expect(verdict).toBe('not-linearizable');
  });

  test('do not pass for legal by taking effect twice', () => {
    const limits = { ...LIMITS, steps: 50_000 };
    expect(check(register, rounds(20, 1), limits).verdict).toBe('linearizable');
    expect(check(register, rounds(21, 1), limits).verdict).not.toBe('linearizable');
  });
});

describe('fifty concurrent clients', () => {
  test.each(Object.entries(HARD_HISTORIES))('stop at the step limit: %s', (_name, history) => {
    expect(check(register, history, { ...LIMITS, steps: 10_240 })).toMatchObject({
      verdict: 'unknown',
      steps: 10_240,
    });
  });

  test('abort the search before it exhausts memory', () => {
    const history = HARD_HISTORIES['writes of values that repeat'];
    const verdict = check(register, history, { ...LIMITS, stateBytes: 10_000 });
    expect(verdict).toMatchObject({ verdict: 'unknown', limit: 'memory' });
    expect(verdict.steps).toBeLessThan(10_000);
  });

  test('do not hide a violation of another key when they exhaust memory', () => {
    const other = crowd((i) => ({ f: 'write', value: i % 2 }), undefined, [2]).map((each) => ({
      ...each,
      input: { ...each.input, key: 'other' },
    }));
    const history = [...HARD_HISTORIES['writes of values that repeat'], ...other];
    expect(check(register, history, { ...LIMITS, stateBytes: 1 })).toMatchObject({
      verdict: 'not-linearizable',
      part: { name: '"other"' },
    });
  });

  test.each([
    ['writes that time out', crowd((i) => ({ f: 'write', value: i % 2 }), undefined, [0, 1, 0, 2])],
    ['appends', crowd((i) => ({ f: 'append', value: `${i} ` }), null, ['3 2 1 '])],
  ])('need few steps for %s', (_name, history) => {
    expect(check(register, history, { ...LIMITS, steps: 1_000 }).verdict).toBe('not-linearizable');
  });
});
