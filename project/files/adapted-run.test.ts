import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, jest, test } from '@jest/globals';
import { replayRegression } from '../../api/regression.ts';
import { saveRegression } from '../../campaign/corpus/save.ts';
import { readKnownFailures } from '../../campaign/failures/known.ts';
import { classifyCommit } from '../../cli/commands/bisect/bisect.ts';
import { resolveRun } from '../../cli/options/open-run.ts';
import type { Peer } from '../../contract/peer.ts';
import { modernRaft, raft } from '../../raft/index.ts';
import { crash, decided, deliver, timeout } from '../../record/counterexample/testing.ts';
import { adaptations } from '../../search/adapt/adapt.ts';
import { factsOf } from '../../search/adapt/facts.ts';
import { Follower } from '../../search/adapt/follower.ts';
import { PLANTED_BUGS } from '../../scenarios/bugs/index.ts';
import { resolvePeer } from '../../scenarios/resolve-subject.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { hideWarnings } from '../../test/expected-warnings.ts';
import { fileOfBug } from '../../test/marked-bugs.ts';
import { bank } from '../../test/peers/bank.ts';
import { REFACTORINGS } from '../../test/peers/refactored.ts';
import { savedRun } from '../../test/peers/saved.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { leading } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { readForAnyPeer, readSchedule } from './read-schedule.ts';
import { fileOfRun, recordRun } from './recorded-run.ts';
import { measureDrift } from './schedule-drift.ts';

hideWarnings('RAFT_SIM_STALE');

function stored(given: Peer, schedule: Schedule): string {
  const path = join(temporaryFolder(), 'saved.json');
  const peer = resolvePeer(given, 'test');
  writeFileSync(path, printScheduleFile(fileOfRun(peer, schedule, recordRun(peer, schedule))));
  return path;
}

test.each([
  { votedFor: null },
  { role: null },
  { term: NaN },
  { progress: [null, null, { matchIndex: Object.create(null), nextIndex: 1 }, null] },
  { log: undefined },
  { progress: { 2: { matchIndex: 5, nextIndex: 6 } } },
])('the failure of a view with %j has a file that opens', (malformed) => {
  const view = (state) => ({ ...raft.view(state), ...(raft.view(state).term > 0 && malformed) });
  const path = stored({ ...raft, view }, decided([timeout(1)]));
  expect(readForAnyPeer(path).file.expect.property).toBe('Peer Contract');
});

/** Records the smallest run of a planted bug with this release. */
function planted(name: string) {
  const { peer } = PLANTED_BUGS.find((bug) => bug.name === name)!;
  const { file, scenario } = readSchedule(fileOfBug(name));
  return {
    faulty: resolvePeer(peer, 'test'),
    repaired: resolvePeer(peer.options === undefined ? raft : modernRaft, 'test'),
    property: file.expect!.property,
    path: stored(peer, file.schedule),
    scenario,
  };
}

function edit(path: string, from: string | RegExp, to: string): void {
  const text = readFileSync(path, 'utf8');
  expect(text).toMatch(from);
  writeFileSync(path, text.replace(from, to));
}

const BUGS = ['truncates-always', 'double-vote', 'commit-by-counting', 'identical-timeouts'];

describe.each(leading(BUGS, 1, 4))('the regression of %s', (name) => {
  test.each(leading(Object.keys(REFACTORINGS).toReversed(), 1, 9))('survives: %s', (title) => {
    const { faulty, repaired, property, path } = planted(name);
    const refactor = REFACTORINGS[title]!;
    expect(replayRegression(path, refactor(faulty)).violation?.property).toBe(property);
    const { outcome, warning } = replayRegression(path, refactor(repaired));
    expect({ outcome, warning }).toEqual({ outcome: 'pass' });
  });
});

ciTest.each(['renamed kinds', 'a flush timer', 'a new field', 'another description'])(
  'a file of an earlier release finds its bug after: %s',
  (title) => {
    const { faulty, property } = planted('truncates-always');
    const result = replayRegression(fileOfBug('truncates-always'), REFACTORINGS[title]!(faulty));
    expect(result.violation?.property).toBe(property);
  },
);

test('a file holds the meaning and the fields of a message, and marks the faulty step', () => {
  const { decisions } = JSON.parse(readFileSync(planted('double-vote').path, 'utf8'));
  expect(decisions.filter(({ facts }) => facts.faulty)).toMatchObject([
    {
      do: 'deliver',
      facts: { means: 'vote request', fields: { type: 'RequestVote', term: 1 }, faulty: 'proven' },
    },
  ]);
});

describe('a peer that no longer campaigns in the recorded way', () => {
  // Only a third server would start an election, and the file has two.
  const passive: Peer = {
    ...raft,
    step: (config, state, input) =>
      input.type === 'timer' && input.timer === 'election' && config.id < 3
        ? { state, effects: [] }
        : raft.step(config, state, input),
  };

  test('makes a regression dead, until the user acknowledges that', () => {
    const { path, scenario } = planted('double-vote');
    const dead = replayRegression(path, passive);
    expect([dead.verdict, dead.limit?.code]).toEqual(['limit', 'stale']);
    expect(dead.outcome).toMatch(/at decision 1 .* no adaptation reaches the faulty decision 3 /);
    expect(dead.outcome).toContain(`save ${path} --as saved --directory ${dirname(path)} --force`);
    saveRegression({
      source: path,
      file: readSchedule(path).file,
      scenario: { ...scenario, peer: resolvePeer(passive, 'test') },
      name: 'saved',
      directory: dirname(path),
      force: true,
    });
    const renamed = REFACTORINGS['renamed timers']!(passive);
    for (const peer of [passive, renamed]) {
      const { outcome, warning } = replayRegression(path, peer);
      expect({ outcome, warning }).toEqual({ outcome: 'pass' });
    }
    const { faulty, property } = planted('double-vote');
    expect(replayRegression(path, faulty).violation?.property).toBe(property);
  });

  ciTest('names the module of the peer in the command, and only skips a commit', () => {
    const { path } = planted('double-vote');
    edit(path, /"peer": \{.*\}/, '"peer": {"name":"raft","file":"mine.ts"}');
    expect(replayRegression(path, passive).outcome).toMatch(
      /raft-sim save .* --force --peer mine.ts`$/,
    );
    const [{ file }, peer] = [readForAnyPeer(path), resolvePeer(passive, 'test')];
    expect(classifyCommit(peer, file, recordRun(peer, file.schedule).result)).toEqual({
      commit: 'skip',
      because: measureDrift(peer, file)!.text,
    });
  });

  ciTest.each([
    ['only suspected', '"faulty":"proven"', '"faulty":"suspected"'],
    ['unknown', ',"faulty":"proven"', ''],
  ])('only draws a warning if the faulty step is %s', (_, from, to) => {
    const { path } = planted('double-vote');
    edit(path, from, to);
    expect(replayRegression(path, passive)).toMatchObject({
      verdict: 'pass',
      warning: expect.stringContaining('departs from the file at decision 1 '),
    });
  });

  test('keeps the acknowledgement that 0.15.0 has stored', () => {
    const path = join(temporaryFolder(), 'saved.json');
    writeFileSync(path, readFileSync('scenarios/regressions/two-votes-in-a-term.json'));
    expect(replayRegression(path, passive).warning).toBeDefined();
    edit(path, '"seed":', '"acknowledgedDrift": "18cb8a2d78af94a6", "seed":');
    expect(replayRegression(path, passive)).not.toHaveProperty('warning');
  });
});

describe('a departure that may have disarmed a file', () => {
  const schedule = decided([
    timeout(3, 'election'),
    timeout(1, 'election'),
    deliver('RequestVote', 1, 2),
    timeout(2, 'election'),
    deliver('RequestVoteReply', 2, 1),
  ]);

  /** Measures the drift of a file with a mark at a decision, if one server no longer campaigns. */
  function driftOf(marked: number, faulty: string, passive: number) {
    const file = fileOfRun(raft, schedule, recordRun(raft, schedule));
    const facts = factsOf(raft, file.schedule)!;
    Object.assign(facts.get(file.schedule.decisions![marked - 1]!)!, { faulty });
    const failed = { ...file, facts, expect: { ...file.expect!, property: 'Vote Once' } };
    const step: Peer['step'] = (config, state, input) =>
      input.type === 'timer' && config.id === passive
        ? { state, effects: [{ type: 'setTimer', timer: 'election', minUs: 1e5, maxUs: 2e5 }] }
        : raft.step(config, state, input);
    return measureDrift({ ...raft, step }, failed)?.text;
  }

  test.each([
    ['after a suspect', 1, 'suspected', 1, 2],
    ['of another server than that of the faulty step', 3, 'proven', 3, 1],
    ['in the last exchange before the faulty step', 5, 'proven', 2, 4],
  ])('warns if it is %s', (_, marked, faulty, passive, departure) => {
    expect(driftOf(marked, faulty, passive)).toContain(`at decision ${departure} `);
  });

  test.each([
    ['at a suspect', 2, 'suspected'],
    ['after a proven cause', 1, 'proven'],
  ])('is a repair if it is %s', (_, marked, faulty) => {
    expect(driftOf(marked, faulty, 1)).toBeUndefined();
  });
});

ciTest('a known failure is adapted too', () => {
  const { faulty, property, path } = planted('truncates-always');
  const known = readKnownFailures(path, REFACTORINGS['renamed kinds']!(faulty));
  expect(known).toMatchObject([{ property }]);
});

ciTest('a command adapts a file whatever checks its options select', () => {
  const { path, faulty, property } = planted('double-vote');
  edit(path, /"timer":"election"/g, '"timer":"former"');
  const options = { command: 'replay', lenient: true, without: ['Log Matching'] };
  const { schedule } = resolveRun(path, options);
  expect(recordRun(faulty, schedule).result.violation?.property).toBe(property);
});

ciTest('the work of an adaptation grows in proportion to the run', () => {
  const readsOf = (rounds: number): number => {
    const round = (_, at: number) => [
      timeout(1, 'election'),
      deliver('RequestVote', 1, 2, 2 * at + 1),
      timeout(1, 'election'),
    ];
    const schedule = decided(Array.from({ length: rounds }, round).flat());
    const isEnabled = jest.spyOn(Follower.prototype, 'isEnabled');
    adaptations(raft, { schedule, property: '', isContract: true }, () => {}).next();
    const { length } = isEnabled.mock.calls;
    isEnabled.mockRestore();
    return length;
  };
  expect(readsOf(300)).toBeLessThan(4 * readsOf(100));
});

describe('a peer that has gained pre-votes', () => {
  const withPreVotes = resolvePeer(modernRaft, 'test', { preVote: true });

  test('exchanges them only until the server is in its recorded state', () => {
    const schedule = decided([timeout(1, 'election'), crash(1)]);
    const recorded = { schedule, facts: factsOf(raft, schedule), property: '', isContract: false };
    const [first] = adaptations(withPreVotes, recorded, () => {});
    expect(first!.outcomes.map(({ isAsRecorded }) => isAsRecorded)).toEqual([true, true]);
  });

  test('draws a warning from the regression of a stall, whose heal phase may now differ', () => {
    const path = stored(raft, decided([timeout(1, 'election'), deliver('RequestVote', 1, 2)]));
    edit(path, '"verdict": "pass"', '"verdict": "violation"');
    edit(path, '"property": null', '"property": "Liveness After Heal"');
    edit(path, '"kind": null', '"kind": "liveness"');
    const { file } = readSchedule(path);
    expect(measureDrift(raft, file)).toBeUndefined();
    expect(measureDrift(withPreVotes, file)).toMatchObject({
      text: expect.stringContaining('new kinds of message'),
      isDead: false,
    });
  });
});

ciTest('a pass warns if the service has lost the stored operations', () => {
  const path = stored(bank(true), savedRun('whole balance'));
  const counter = { name: 'counter', initial: 0, request: () => 1, apply: (n) => [n + 1, n] };
  expect(replayRegression(path, bank(false, 4))).not.toHaveProperty('warning');
  expect(replayRegression(path, { ...raft, service: counter })).toMatchObject({
    verdict: 'pass',
    warning: expect.stringContaining('no longer has some of its operations'),
  });
});

/** Throws when it is asked for a vote in a term for which `fails` holds. */
function throwing(fails: (term: number) => boolean): Peer {
  return {
    ...raft,
    step(config, state, input) {
      if (input.message?.type === 'RequestVote' && fails(input.message.term))
        throw new Error('broken');
      return raft.step(config, state, input);
    },
  };
}

ciTest('an exception in other runs does not fail the regression of an exception', () => {
  const schedule = decided([timeout(1, 'election'), deliver('RequestVote', 1, 2)]);
  const [early, late] = [throwing((term) => term === 1), throwing((term) => term > 1)];
  const path = stored(early, schedule);
  expect(replayRegression(path, early).violation?.property).toBe('Peer Contract');
  expect(replayRegression(path, late).outcome).toBe('pass');
});
