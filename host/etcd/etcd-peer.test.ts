/** What needs no Go. test/etcd/ runs the library. */
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { etcdPeer, type EtcdOptions } from './etcd-peer.ts';
import { claims, describe, type EtcdMessage } from './messages.ts';

test.each<[unknown, string]>([
  [
    { preVote: true },
    'expected one of directory, library, features, config, deferInputs, reuseIds, env, name',
  ],
  [{ features: { prevote: true } }, 'expected one of preVote, checkQuorum'],
  [{ features: { preVote: 1 } }, 'at features.preVote: found 1, expected true or false'],
  [{ features: { trailingEntries: -1 } }, 'at features.trailingEntries: found -1'],
  [{ features: { writes: 'fast' } }, 'expected one of term-first, entries-first, must-sync'],
  [{ config: { prevote: false } }, 'a field that the adapter or `features` does not set'],
  [{ directory: 7 }, 'at directory: found 7'],
])('rejects %j', (options, message) => {
  expect(() => etcdPeer(options as EtcdOptions)).toThrow(message);
});

test('names a missing directory and a missing Go', () => {
  const directory = temporaryFolder();
  expect(() => etcdPeer({ directory: join(directory, 'no') })).toThrow('an existing directory');
  expect(() => etcdPeer({ directory, env: { PATH: directory } })).toThrow("cannot run 'go'");
});

test.each<[Omit<EtcdMessage, 'wire'>, string, object | null]>([
  [{ type: 'MsgPreVote', term: 3, index: 5, logTerm: 2 }, 'MsgPreVote t3 last 5/2', null],
  [{ type: 'MsgPreVoteResp', term: 3 }, 'MsgPreVoteResp t3 granted', null],
  [{ type: 'MsgPreVoteResp', term: 2, reject: true }, 'MsgPreVoteResp t2 refused', { vote: 0 }],
  [{ type: 'MsgVote', term: 3 }, 'MsgVote t3 last 0/0', { term: 3, vote: 1 }],
  [{ type: 'MsgVoteResp', term: 3 }, 'MsgVoteResp t3 granted', { vote: 2 }],
  [{ type: 'MsgApp', term: 3, index: 5, entries: 2 }, 'MsgApp t3 prev 5/0 [6..7] c0', { match: 0 }],
  [{ type: 'MsgAppResp', term: 3, index: 7 }, 'MsgAppResp t3 match 7', { match: 7 }],
  [
    { type: 'MsgAppResp', term: 3, index: 7, reject: true },
    'MsgAppResp t3 rejected 7',
    { match: 0 },
  ],
  [{ type: 'MsgReadIndex', term: 0, context: 'c1.2' }, 'MsgReadIndex c1.2', null],
  [{ type: 'MsgReadIndex', term: 0, context: 'c1.2#3.0a.4' }, 'MsgReadIndex c1.2#4', null],
  [{ type: 'MsgHeartbeatResp', term: 3, unsynced: true }, 'MsgHeartbeatResp t3', null],
])('%j reads as "%s"', (fields, text, claimed) => {
  const message = { ...fields, wire: '' };
  expect(describe(message)).toBe(text);
  expect(claims(message, 1, 2)).toEqual(claimed && expect.objectContaining({ ...claimed }));
});
