import { expect, test } from '@jest/globals';
import { runInNewContext } from 'node:vm';
import { addProbes } from './add-probes.ts';
import { PROBE_GLOBAL } from '../../probes.ts';

/** In the layout of esbuild's output. Every line that ends with a number must have a probe. */
const SCRIPT = `(() => {
  // guest.js
  class Base {
    field = 1;
  }
  class Guest extends Base {
    constructor(list) {
      list.push(1);
      super();
    }
  }
  function sort(n, list) {
    if (n === 0) list.push(2);
    else if (n === 1) list.push(3);
    else list.push(4);
    if (n > 0 && // a comment
    n < 2)
      list.push(-1);
    switch (n) {
      case 0:
        list.push(5);
      default: {
        list.push(6);
      }
    }
    do {
      list.push(7);
    } while (false);
    if (n === 2)
      list.push(8);
    else
      list.push(9);
    list.push(
      {
        text: \`a
    if (b) {
      c;
    }\`
      }
    );
    return {
      n
    };
  }
  const all = [];
  new Guest(all);
  return JSON.stringify([[0, 1, 2].map((n) => sort(n, all)), all]);
})();`;

test('probes see each statement, and change no result', () => {
  const seen = new Set<number>();
  const probe = (_kind: string, line: number, ...[, , value]: unknown[]): unknown => {
    seen.add(line);
    return value;
  };
  expect(runInNewContext(addProbes(SCRIPT), { [PROBE_GLOBAL]: probe })).toBe(
    runInNewContext(SCRIPT),
  );
  const missed = SCRIPT.split('\n').filter(
    (text, at) => /\(\d\);$/.test(text) && !seen.has(at + 1),
  );
  expect(missed).toEqual([]);
});
