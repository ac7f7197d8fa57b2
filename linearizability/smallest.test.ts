import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { drawLanes } from './lanes.ts';
import type { Model, Operation } from './model/operation.ts';
import { findReason } from './reason.ts';
import { register, type RegisterInput } from './model/register.ts';
import { smallest } from './smallest.ts';
import { registerHistories, textHistories, checkByBruteForce } from './testing/histories.ts';

const model = register as Model;

function write(
  process: string,
  value: unknown,
  began: number,
  ended: number,
): Operation<RegisterInput> {
  return { process, input: { f: 'write', value }, output: null, began, ended };
}

function read(
  process: string,
  output: unknown,
  began: number,
  ended: number,
): Operation<RegisterInput> {
  return { process, input: { f: 'read' }, output, began, ended };
}

test('reduces a long history with one stale read to the read and two writes', () => {
  const history = Array.from({ length: 500 }, (_, i) => [
    write('a', i, 4 * i, 4 * i + 1),
    read('b', i === 400 ? 398 : i, 4 * i + 2, 4 * i + 3),
  ]).flat();
  const left = smallest(model, { name: '', operations: history });
  expect(drawLanes(model, left)).toEqual([
    'client a  |write 398||write 399|',
    'client b                        |read -> 398|',
  ]);
  expect(findReason(left as never)).toMatchObject({
    code: 'overwritten',
    since: { input: { value: 399 } },
  });
});

test('the reduced history is not linearizable in any order', async () => {
  const isWrong = (history: readonly Operation[]): boolean => !checkByBruteForce(model, history);
  await fc.assert(
    fc.property(fc.oneof(registerHistories, textHistories).filter(isWrong), (history) => {
      const operations = history.toSorted((a, b) => a.began - b.began);
      const left = smallest(model, { name: '', operations });
      return left.length <= history.length && isWrong(left);
    }),
  );
});

test('reduces a valid history with one wrong response to that response', async () => {
  await fc.assert(
    fc.property(
      fc
        .oneof(registerHistories, textHistories)
        .filter((history) => checkByBruteForce(model, history)),
      (history) => {
        const lie = read('liar', 99, 1_000, 1_001);
        const operations = [...history.toSorted((a, b) => a.began - b.began), lie];
        expect(smallest(model, { name: '', operations })).toEqual([lie]);
      },
    ),
  );
  expect(findReason([read('liar', 99, 0, 1)])).toMatchObject({ code: 'not-written' });
});

test('removes appends that no read observes', () => {
  const history: Operation<RegisterInput>[] = ['a', 'b', 'c'].map((value, i) => ({
    process: value,
    input: { f: 'append', value },
    output: null,
    began: 2 * i,
    ended: 2 * i + 1,
  }));
  history.splice(1, 0, write('w', 'x', 1.1, 1.2), write('w', 'y', 1.3, 1.4));
  const wrong = read('r', 'ycc', 9, 10);
  const left = smallest(model, { name: '', operations: [...history, wrong] });
  expect(left.map(({ process }) => process)).toEqual(['w', 'c', 'r']);
});
