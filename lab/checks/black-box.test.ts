import { describe, expect, test } from '@jest/globals';
import { Ledger } from '../../sim/check/ledger.ts';
import type { LabEvent, Call } from '../acts/act.ts';
import { plainIn } from '../acts/brief.ts';
import { BlackBoxChecker, blackBoxResults } from './black-box.ts';

/** Three servers in term 5 whose events are scripted. */
function watched(decode: (state: Uint8Array) => unknown = plainIn): {
  readonly feed: (...events: readonly LabEvent[]) => string | null;
  readonly rules: BlackBoxChecker;
} {
  const rules = new BlackBoxChecker({
    ledger: new Ledger(3),
    decode,
    termOf: () => 5,
    currentTerm: () => 5,
  });
  return {
    rules,
    feed(...events): string | null {
      for (const event of events) {
        const violation = rules.onEvent(event);
        if (violation !== null) return `${violation.property}: ${violation.message}`;
      }
      return null;
    },
  };
}

function requestVote(from: number, to: number, term: number, more = {}): Call {
  return {
    call: 1,
    from,
    to,
    method: 'requestVote',
    args: { term, candidateId: from - 1, ...more },
  };
}

function appendEntries(
  from: number,
  term: number,
  prev: readonly [index: number, term: number],
  terms: readonly number[],
  leaderCommit = 0,
): Call {
  const [prevLogIndex, prevLogTerm] = prev;
  const entries = terms.map((each, i) => ({ term: each, command: prevLogIndex + 1 + i }));
  const args = { term, leaderId: from - 1, prevLogIndex, prevLogTerm, entries, leaderCommit };
  return { call: 2, from, to: from === 1 ? 2 : 1, method: 'appendEntries', args };
}

const leaves = (call: Call): LabEvent => ({ kind: 'call', server: call.from, ...call });
const grants = (call: Call): LabEvent => ({
  kind: 'return',
  server: call.to,
  ...call,
  reply: { term: 0, voteGranted: true },
});
const succeeds = (call: Call): LabEvent => ({
  kind: 'resume',
  server: call.from,
  ...call,
  reply: { success: true },
});
const applies = (server: number, commandIndex: number, command: number): LabEvent => ({
  kind: 'apply',
  server,
  message: { commandValid: true, commandIndex, command, snapshotValid: false },
  isOwn: false,
});
/** A leader sends its whole log, in which every entry is of `entryTerm`. */
function sends(from: number, term: number, commands: readonly unknown[], entryTerm = 5): LabEvent {
  const call = appendEntries(from, term, [0, 0], []);
  const entries = commands.map((command) => ({ term: entryTerm, command }));
  return leaves({ ...call, args: { ...(call.args as object), entries } });
}
const stores = (server: number, state: unknown): LabEvent => ({
  kind: 'store',
  server,
  state: new TextEncoder().encode(JSON.stringify(state)),
  snapshot: null,
});

describe('votes', () => {
  test('a second one in a term is found, also after a restart', () => {
    const { feed } = watched();
    const again = feed(
      grants(requestVote(1, 3, 4)),
      grants(requestVote(1, 3, 4)),
      { kind: 'start', server: 3 },
      grants(requestVote(2, 3, 4)),
    );
    expect(again).toBe('Vote Once: n3 voted for n2 in term 4 after it had voted for n1.');
  });

  test('a candidate has voted for itself', () => {
    const { feed } = watched();
    const found = feed(leaves(requestVote(1, 2, 4)), grants(requestVote(2, 1, 4)));
    expect(found).toBe('Vote Once: n1 voted for n2 in term 4 after it had voted for n1.');
  });

  test('pre-votes are not binding', () => {
    const { feed } = watched();
    expect(
      feed(grants(requestVote(1, 3, 4, { preVote: true })), grants(requestVote(2, 3, 4))),
    ).toBeNull();
  });

  test('a server that forgot its term is found when it campaigns', () => {
    const { feed } = watched();
    const found = feed(
      leaves(requestVote(1, 2, 4)),
      { kind: 'start', server: 1 },
      leaves(requestVote(1, 2, 1)),
    );
    expect(found).toContain('Restart Truth: n1 restarted in term 1 after it had sent messages of');
  });

  test('are compared with what is stored, if that can be read', () => {
    const vote = grants(requestVote(1, 3, 4));
    const late = watched().feed(stores(3, { currentTerm: 3, votedFor: -1 }), vote);
    expect(late).toMatch(/^Effect Ordering: .* its disk is in term 3\.$/);
    const none = watched().feed(stores(3, { currentTerm: 4, votedFor: -1 }), vote);
    expect(none).toMatch(/^Effect Ordering: .* its disk holds no vote\.$/);
    expect(watched().feed(stores(3, { currentTerm: 4, votedFor: 0 }), vote)).toBeNull();
    expect(watched().feed(stores(3, [3, -1]), vote)).toBeNull();
    const decoded = watched((state) => {
      const [term, votedFor] = plainIn(state) as number[];
      return { term, votedFor };
    });
    expect(decoded.feed(stores(3, [3, -1]), vote)).toContain('its disk is in term 3');
  });
});

describe('applied entries', () => {
  test('a repeat or a gap is a violation', () => {
    expect(watched().feed(applies(1, 1, 7), applies(1, 2, 8), applies(1, 2, 8))).toBe(
      'Apply Order: n1 gave index 2 to its service again, after index 2.',
    );
    expect(watched().feed({ kind: 'install', server: 1, index: 9 }, applies(1, 11, 8))).toBe(
      'Apply Order: n1 gave index 11 to its service right after index 9.',
    );
  });

  test('may start from the beginning after a restart', () => {
    const start: LabEvent = { kind: 'start', server: 1 };
    expect(watched().feed(applies(1, 1, 7), applies(1, 2, 8), start, applies(1, 1, 7))).toBeNull();
  });

  test('must match what other servers applied', () => {
    const { feed } = watched();
    const sent = leaves(appendEntries(1, 1, [0, 0], [1]));
    expect(feed(sent, applies(1, 1, 1), applies(2, 1, 9))).toBe(
      'State Machine Safety: n2 applied entry 1 (9), but entry 1 of term 1 (1) was committed there by n1 in term 5.',
    );
  });
});

describe('the logs of leaders', () => {
  test('must not have two different entries with the same term and index', () => {
    const { feed } = watched();
    const found = feed(
      leaves(appendEntries(1, 2, [0, 0], [1, 2])),
      leaves(appendEntries(2, 3, [1, 2], [2])),
    );
    expect(found).toMatch(
      /^Log Matching: n2 wrote entry 2 of term 2 \(2\) after term 2, but entry 2 of term 2 \(2\) after term 1/,
    );
  });

  test('must contain what was committed in earlier terms', () => {
    const { feed } = watched();
    const found = feed(
      sends(1, 5, [77]),
      applies(1, 1, 77),
      leaves(appendEntries(2, 6, [0, 0], [6])),
    );
    expect(found).toMatch(/^Leader Completeness: n2 leads term 6 without entry 1 of term 5 \(77\)/);
  });

  test('are not compared with applied indexes if the peer hides its no-ops', () => {
    const { feed, rules } = watched();
    expect(
      feed(sends(1, 5, [undefined, 77]), applies(1, 1, 77), sends(2, 6, [undefined, 77])),
    ).toBeNull();
    expect(blackBoxResults(rules.counts(), [])).toContainEqual(
      expect.objectContaining({ name: 'Leader Completeness', status: 'not applicable' }),
    );
  });

  test('are not compared if a deposed leader happened to send the command at its applied index', () => {
    const { feed } = watched();
    const log = [undefined, 77];
    expect(
      feed(sends(3, 4, [77], 4), sends(1, 5, log), applies(1, 1, 77), sends(2, 6, log)),
    ).toBeNull();
  });
});

describe('a leader that counts replicas of an older entry (figure 8)', () => {
  const old = appendEntries(1, 4, [0, 0], [2]);

  test('is found when it announces the commit', () => {
    expect(
      watched().feed(leaves(old), succeeds(old), leaves(appendEntries(1, 4, [1, 2], [], 1))),
    ).toBe(
      'Commit Own Term: n1, leader of term 4, committed index 1, an entry of term 2, before a majority had acknowledged an entry of term 4.',
    );
  });

  test('is not suspected if an entry of its own term was acknowledged', () => {
    const own = appendEntries(1, 4, [1, 2], [4]);
    const announces = leaves(appendEntries(1, 4, [1, 2], [], 1));
    expect(
      watched().feed(leaves(old), succeeds(old), leaves(own), succeeds(own), announces),
    ).toBeNull();
  });

  test('is not suspected if its entries cannot be read, and the check is not counted', () => {
    const { feed, rules } = watched();
    const own = appendEntries(1, 4, [1, 2], []);
    const unread = { ...own, args: { ...(own.args as object), entries: [{ epoch: 4 }] } };
    const announces = leaves(appendEntries(1, 4, [1, 2], [], 1));
    expect(feed(leaves(old), succeeds(old), leaves(unread), announces)).toBeNull();
    expect(rules.counts().evaluations).not.toHaveProperty('Commit Own Term');
  });

  test('is not suspected if it knew of the commit before', () => {
    const told = appendEntries(2, 3, [1, 2], [], 1);
    const announces = leaves(appendEntries(1, 4, [1, 2], [], 1));
    const feeds: LabEvent = { kind: 'handle', server: 1, ...told };
    expect(watched().feed(feeds, leaves(old), succeeds(old), announces)).toBeNull();
  });

  test('is not suspected if it committed the entry as leader of its term, and never announced it', () => {
    const first = appendEntries(1, 2, [0, 0], [2]);
    const announces = leaves(appendEntries(1, 4, [1, 2], [], 1));
    expect(watched().feed(leaves(first), succeeds(first), announces)).toBeNull();
  });
});

test('checks that were never evaluated are listed, with those that cannot be evaluated', () => {
  const { feed, rules } = watched();
  expect(feed(applies(1, 1, 7), applies(1, 2, 7))).toBeNull();
  const why = new Map(rules.unwatched().map((each) => [each.name, each.why]));
  expect(why.get('Vote Once')).toBe('nothing-to-judge');
  expect(why.get('Commit Own Term')).toBe('nothing-to-judge');
  expect(why.get('Match Truth')).toBe('state-hidden');
  expect([...why.keys()]).not.toContain('Apply Order');
  expect([...why.keys()]).not.toContain('Election Safety');
});
