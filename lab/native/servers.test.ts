import { expect, test } from '@jest/globals';
import { describeServers } from './servers.ts';

/** Each actor is a server and its fields. Server S1 has crashed. */
function linesOf(...all) {
  const actors = all.map(([server]) => ({ server, type: 'Raft', earlier: new Map() }));
  const steps = all.map(([, fields], i) => {
    const changes = Object.entries(fields).map(([path, text]) => [path, '', text]);
    return { actor: actors[i], timeNs: 0, changes };
  });
  const network = { hasCrashed: (server) => server === 'S1' };
  return describeServers({ actors: new Map(actors.entries()), steps, network }).slice(1);
}

test('a server shows the fields of its newest start, and shared ones appear once', () => {
  expect(
    linesOf(
      ['S0', { term: '9', old: '1' }],
      ['S1', { term: '2', vote: '0', 'next[3]': '1' }],
      ['S0', { term: '3', vote: '0', 'next[0]': '4', 'next[1]': '5' }],
    ),
  ).toEqual(['S0: term=3 next=[4 5]', 'S1 (crashed): term=2 next[3]=1', 'all: vote=0']);
});

test('a map that has grown too large shows none of its earlier entries', () => {
  expect(linesOf(['S0', { 'values["k"].Text': '"a"', values: '[len 300]' }])).toEqual([
    'S0: values=[len 300]',
  ]);
});

test("Raft's variables are kept if there is no room for all fields", () => {
  expect(linesOf(['S0', { notes: 'x'.repeat(300), term: '3' }])).toEqual(['S0: term=3 and 1 more']);
});
