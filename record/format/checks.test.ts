import { expect, test } from '@jest/globals';
import { countedChecks } from './checks.ts';

const CHECKS = [
  { name: 'Ran', status: 'evaluated' },
  { name: 'Idle', status: 'never triggered' },
  { name: 'Lost', status: 'not applicable' },
  { name: 'Impossible', status: 'not applicable' },
];

test.each([
  ['a solution of the lab', { unwritten: {} }, ['Ran', 'Idle', 'Lost']],
  ['any other peer', {}, ['Ran', 'Idle', 'Lost', 'Impossible']],
])('the checks that are counted for %s', (_, traits, names) => {
  const peer = { adapterTraits: { ...traits, caveats: [{ names: ['Lost'] }] } };
  expect(countedChecks(peer, CHECKS).map(({ name }) => name)).toEqual(names);
});
