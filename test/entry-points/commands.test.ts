import { expect, test } from '@jest/globals';
import { createProgram } from '../../cli/testing.ts';
import { COLUMNS, WITHOUT_VERDICT } from './commands.ts';

test('every command is in the table of bad peers, or gives no verdict', async () => {
  const inTable = new Set(Object.keys(COLUMNS).map((column) => column.split(/[ ,]/)[0]));
  const names = (await createProgram()).commands.map((command) => command.name());
  expect(new Set([...inTable, ...Object.keys(WITHOUT_VERDICT)])).toEqual(new Set(names));
});
