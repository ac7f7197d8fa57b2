import { expect, test } from '@jest/globals';
import { OPTIONAL_INPUTS } from '../../../contract/inputs.ts';
import { raft } from '../../../raft/index.ts';
import { omissionsOf } from './omissions.ts';

const { name, init, step, view } = raft;
const PLAIN = { name, init, step, view };
const DEFAULTS = { noop: true, connected: false, isProjectConnected: false };

/** The omissions that declarations and flags add to those of a plain peer, and those that they remove. */
function changeBy(declarations, flags = {}) {
  const before = omissionsOf(PLAIN, DEFAULTS);
  const after = omissionsOf({ ...PLAIN, ...declarations }, { ...DEFAULTS, ...flags });
  return {
    added: after.filter((each) => !before.includes(each)),
    removed: before.filter((each) => !after.includes(each)),
  };
}

const saying = (...parts) => parts.map((part) => expect.stringContaining(part));

test.each(OPTIONAL_INPUTS)('the input %s has an omission', (input) => {
  expect(changeBy({ inputs: [input] }).added).toHaveLength(1);
});

test.each([
  [{ rejoinsEmpty: true }, {}, ['empty disk'], []],
  [{ needs: ['chance'] }, {}, ['random numbers'], []],
  [{ options: { batch: { default: 1, tries: [1, 2] } } }, {}, ['batch'], []],
  [{ options: { fixed: { default: 1 }, same: { default: 1, tries: [1] } } }, {}, [], []],
  [{ adapterTraits: {} }, {}, [], ['freedoms']],
  [{ inputs: ['read'] }, { with: ['Read Quorum'] }, [], []],
  [{ inputs: ['writeFailed'] }, { slow: true }, [], ['--slow']],
  [{}, { duplicates: true, snapshots: true }, [], ['--duplicates', '--snapshots']],
  [{}, { unhurried: true }, [], ['--unhurried']],
  [{}, { noop: false }, ['with a no-op'], ['without a no-op']],
  [{}, { connected: true }, ['reordered'], ['--duplicates']],
  [{ inputs: ['sendFailed'] }, { connected: true, isProjectConnected: true }, [], ['--duplicates']],
])('%j with %j', (declarations, flags, added, removed) => {
  expect(changeBy(declarations, flags)).toEqual({
    added: saying(...added),
    removed: saying(...removed),
  });
});
