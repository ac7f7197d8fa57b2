import { expect, test } from '@jest/globals';
import { fuzz } from '../../api/fuzz.ts';
import type { Effect, Peer } from '../../contract/index.ts';
import { raft } from '../../raft/index.ts';
import { mixedVersions } from '../peer/mixed-versions.ts';
import { runSchedule } from '../run.ts';
import { CALM_CONFIG } from '../schedule/config.ts';

const base = raft as unknown as Peer;
const { RequestVoteReply: _, ...fewer } = base.kinds!;
const incomplete: Peer = { ...base, kinds: fewer };

function run(peer: Peer, checksVersion?: number) {
  const config = {
    ...CALM_CONFIG,
    peers: 3,
    durationUs: 500_000,
    healAtUs: 500_000,
    checksVersion,
  };
  return runSchedule(peer, { scenario: 'own', seed: { high: 0, low: 1 }, config, faults: [] });
}

/** Returns these effects too when it starts. */
function starting(...more: readonly object[]): Peer {
  return {
    ...base,
    init(config, durable) {
      const { state, effects } = base.init(config, durable);
      return { state, effects: [...effects, ...(more as Effect[])] };
    },
  };
}

const send = (message: object) => ({ type: 'send', to: 2, requires: 0, message });
const terse = { kind: undefined, claims: undefined, digest: undefined, messageKind: undefined };
const generated = Array.from({ length: 65 }, (_each, i) => send({ type: `Ping${i}` }));
const usage = (path: string, remedy: string) =>
  expect.objectContaining({ code: 'E_USAGE', path, hint: expect.stringContaining(remedy) });

test.each<[string, Peer, string, string, string]>([
  ['an unlisted kind', incomplete, 'kinds', '`RequestVoteReply: null`', 'sent-unknown-kind'],
  [
    'an unlisted result of `kind`',
    { ...base, kind: () => 'vote-reply' },
    'kinds',
    '`"vote-reply": null`',
    'sent-unknown-kind',
  ],
  [
    'an unlisted kind in a mix of versions',
    mixedVersions([incomplete, incomplete], () => 0),
    'kinds',
    '`RequestVoteReply: null`',
    'sent-unknown-kind',
  ],
  [
    'too many kinds',
    { name: 'many', init: starting(...generated).init, step: base.step, view: base.view },
    'kind',
    'kind(message)',
    'sent-unknown-kind',
  ],
  [
    'an effect of another design',
    starting({ type: 'requestSnapshot' }),
    'design',
    'requested-snapshots',
    'used-undeclared-design',
  ],
  [
    'a blob without `storage`',
    starting({ type: 'saveBlob', token: 1, key: 'epoch', data: 1 }),
    'storage',
    "storage: 'log'",
    'saved-undeclared-blob',
  ],
])(
  '%s is a usage error, and a violation only in a stored run',
  (_name, peer, path, remedy, code) => {
    expect(() => run(peer)).toThrow(usage(path, remedy));
    expect(run(peer, 3).violation).toMatchObject({ property: 'Peer Contract', code });
  },
);

test.each([{}, { type: 7 }, { type: '' }])(
  'the message %j has no kind, which is a bug',
  (message) => {
    const peer = { ...starting(send(message)), ...terse } as Peer;
    expect(run(peer).violation?.code).toBe('sent-unknown-kind');
  },
);

test('a kind that is listed with null is sent like any other', () => {
  const { verdict, committed } = run({ ...base, kinds: { ...fewer, RequestVoteReply: null } });
  expect([verdict, committed > 0]).toEqual(['pass', true]);
});

test('the library throws it instead of returning a failure', () => {
  expect(() => fuzz(incomplete, { servers: 3 })).toThrow(usage('kinds', 'RequestVoteReply'));
});
