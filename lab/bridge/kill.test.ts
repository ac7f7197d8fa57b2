import { expect, test } from '@jest/globals';
import { kill } from './kill.ts';

/** Kills a guest that answers each input with `answer`, and returns the inputs. */
function inputsOf(answer, open = {}) {
  const inputs = [];
  const guest = {
    nextUs: Infinity,
    waits: () => [],
    run: (input) => (inputs.push(input), answer(input)),
  };
  kill({ guest, nowUs: 0, seed: 1, calls: [], starts: 0, ...open });
  return inputs;
}

const prompt = ({ kind }) =>
  ({ kill: [{ kind: 'killed' }], start: [{ kind: 'started' }] })[kind] ?? [];

test('three clients call Start after Kill, and open calls fail', () => {
  const inputs = inputsOf(prompt, { calls: [7] });
  expect(inputs.map(({ kind }) => kind).join()).toBe('kill,start,start,start,advance,reply');
  expect(inputs.at(-1)).toEqual({ kind: 'reply', id: 7, body: null });
});

test('a call of Start from before the crash must return too', () => {
  expect(() => inputsOf(prompt, { starts: 1 })).toThrow('after Kill, Start does not return');
});

test('an unwritten Start is not called', () => {
  expect(inputsOf(prompt, { starts: null })).toEqual([{ kind: 'kill' }]);
});
