import { expect, test } from '@jest/globals';
import { fuzzKind } from './definition.ts';

const knowing = (known?: object[]) => ({ spec: { scenario: 'chaos', known } });
const STALL = { name: 'a.json', property: 'Liveness After Heal' };
const VOTE = { name: 'b.json', property: 'Vote Once', signature: 'b' };

test("shards must agree on every signature, except that of a stall's schedule file", () => {
  const counted = { ...STALL, signature: 'c', runs: 3 };
  const known = [{ ...STALL, signature: 'a' }, VOTE, counted, { ...VOTE, isNotShown: true }];
  expect(fuzzKind.sharedJson(knowing(known))).toEqual({
    scenario: 'chaos',
    known: [STALL, VOTE, counted],
  });
});

test('merged shards know each signature once, with what any of them knows about it', () => {
  const [stall, other] = ['a', 'c'].map((signature) => ({ ...STALL, signature }));
  const migrated = { ...stall, symptom: 'no-leader' };
  expect(fuzzKind.joinRequests(knowing([VOTE, stall]), knowing([other, migrated]))).toEqual(
    knowing([VOTE, migrated, other]),
  );
  expect(fuzzKind.joinRequests(knowing([VOTE]), knowing())).toEqual(knowing([VOTE]));
});
