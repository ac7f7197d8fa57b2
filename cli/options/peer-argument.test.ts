import { expect, test } from '@jest/globals';
import { addFuzzCommand } from '../commands/fuzz/command.ts';
import { assembleProgram } from '../program.ts';
import { withPeerOption } from './peer-argument.ts';

test('the peer may follow any option of fuzz', () => {
  const [{ options }] = assembleProgram({}, [addFuzzCommand], () => {}).commands;
  for (const { long, required, optional } of options.filter((each) => each.long !== '--peer')) {
    const before = required || optional ? ['fuzz', long, 'value'] : ['fuzz', long];
    expect(withPeerOption([...before, 'a.ts'])).toEqual([...before, '--peer', 'a.ts']);
  }
});

test.each([
  ['fuzz a.ts#b --runs 2', 'fuzz --peer a.ts#b --runs 2'],
  ['fuzz --runs=2 a.ts', 'fuzz --runs=2 --peer a.ts'],
  ['fuzz -- a.ts', 'fuzz --peer a.ts'],
  ['fuzz a.ts --peer b.ts', 'fuzz a.ts --peer b.ts'],
  ['replay a.json', 'replay a.json'],
])('`%s` is read as `%s`', (given, expected) => {
  expect(withPeerOption(given.split(' ')).join(' ')).toBe(expected);
});
