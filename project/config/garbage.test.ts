/**
 * Arbitrary exports in place of a peer or of any of its members are either accepted or rejected by
 * name.
 */
import { expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { errorOf } from '../../test/error-of.ts';
import { revoked } from '../../sim/peer/testing.ts';
import { toLoadedPeer } from './load-peer.ts';

const GARBAGE: Readonly<Record<string, unknown>> = {
  null: null,
  true: true,
  '-1': -1,
  NaN: Number.NaN,
  bigint: 7n,
  text: 'garbage',
  symbol: Symbol('garbage'),
  list: [null],
  object: { garbage: 1 },
  'object without a prototype': Object.create(null) as unknown,
  'revoked proxy': revoked(),
  promise: Promise.resolve(),
  date: new Date(0),
  'throwing getters': new Proxy(
    {},
    {
      get() {
        throw new Error('hands off');
      },
    },
  ),
};

/** The result: `taken`, or the location that the error names. */
function outcomeOf(exported: unknown): string {
  try {
    toLoadedPeer(exported, 'peer.ts', 'export default');
    return 'taken';
  } catch (error) {
    return error instanceof RaftSimError && error.code === 'E_SCHEMA' ? error.path : String(error);
  }
}

test.each(Object.entries(GARBAGE))('%s is not a peer', (_, exported) => {
  expect(outcomeOf(exported)).toMatch(/^export default/);
});

const MEMBERS =
  'name init step view rules options needs inputs states save restore storage kinds kind timer claims describe digest'.split(
    ' ',
  );

/** These are still well-formed: a name, and no options. */
const LEGAL = [
  'name: text',
  'options: object without a prototype',
  'options: promise',
  'options: date',
  'options: throwing getters',
];

test.each(MEMBERS)('an invalid %s is rejected', (member) => {
  const taken = Object.entries(GARBAGE)
    .filter(([, value]) => !outcomeOf({ ...raft, [member]: value }).startsWith('export default'))
    .map(([name]) => `${member}: ${name}`);
  expect(taken.filter((each) => !LEGAL.includes(each))).toEqual([]);
});

test('a getter that throws is reported as such', () => {
  const trapped = Object.defineProperty({ ...raft }, 'step', {
    get() {
      throw new Error('hands off');
    },
  });
  const { code, message } = errorOf(() => toLoadedPeer(trapped, 'peer.ts', 'export default'));
  expect([code, message]).toEqual(['E_SCHEMA', expect.stringContaining('Error: hands off')]);
});
