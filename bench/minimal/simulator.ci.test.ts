import { readFileSync } from 'node:fs';
import { runInThisContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { transformSync } from 'esbuild';
import { edited, REPAIRS } from '../template-bugs.ts';
import { MUTANTS } from './mutants.ts';
import { search } from './simulator.ts';

const correct = edited(readFileSync('cli/templates/pure/raft.ts', 'utf8'), REPAIRS.pure);

function violationWith(edits) {
  const options = { loader: 'ts', format: 'iife', globalName: 'raft' };
  const { code } = transformSync(edited(correct, edits), options);
  return search(runInThisContext(`(() => { ${code}; return raft; })()`), 20).violation;
}

test('the correct template passes', () => {
  expect(violationWith([])).toBeNull();
});

test.each([
  ['votes-twice', 'Election Safety'],
  ['any-log-wins', 'Leader Completeness'],
  ['no-term-check', 'Log Matching'],
  ['obeys-old-leader', 'No Exceptions'],
  ['never-backs-up', 'Liveness'],
])('%s violates %s', (name, property) => {
  expect(violationWith([MUTANTS[name]])).toContain(property);
});

test('the edits of the benchmarks still apply to the templates', () => {
  expect(new Set(Object.values(MUTANTS).map((edit) => edited(correct, [edit]))).size).toBe(25);
});
