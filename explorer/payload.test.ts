import { runInThisContext } from 'node:vm';
import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../raft/index.ts';
import { Causality } from '../record/causality.ts';
import {
  describeEvent,
  discardReason,
  eventSubject,
  wordsOf,
  changeLabel,
} from '../record/format/events.ts';
import { changesOf } from '../record/changes.ts';
import { downtimesOf, faultsOf } from '../record/fault-intervals.ts';
import { fatesOf } from '../record/message-fate.ts';
import type { Recording } from '../record/recording.ts';
import { describeEntry } from '../sim/node/clients.ts';
import { decodeRun, unpackRun } from './decode.ts';
import { packRun } from './payload.ts';
import { zip } from './columns/zip.ts';
import type { ChangeData, LogData, RunData, ServerData } from './data/run-data.ts';
import { HOSTILE, hostilePeer, recordScenario } from './testing.ts';
import { recordingOfBug } from '../test/marked-bugs.ts';
import { terse } from '../test/peers/terse.ts';
import { leading, sized } from '../test/tier.ts';
import { ciTest } from '../test/tiered-test.ts';
import { shownChanges } from '../record/shown/server.ts';

const encodeRun = (...args: Parameters<typeof packRun>): string => zip(packRun(...args));

const NOTHING = { story: [], commands: [] };

function runOf(recording: Recording): RunData {
  return unpackRun(packRun(recording, NOTHING));
}

/** Scenario, seed and length: runs with many kinds of events and diverging servers. */
const RUNS: readonly (readonly [name: string, seed: number, maxEvents?: number, peers?: number])[] =
  [
    ['canary', 2],
    ['portfolio', 3, 3_000, 3],
    ['chaos', 5, 2_000, 7],
    ['calm', 1, 1_000, 1],
    ['bug-commit-by-counting', 1, 2_000],
    ['portfolio', 1],
    ['portfolio', 2, 3_000],
    ['chaos', 4, 6_000],
    ['crashes', 6, 4_000],
    ['figure-8', 7, 4_000],
    ['canary', 3],
    ['modern-chaos', 3, 600, 5],
  ];

/** Positions spread over a run, including both ends. */
function positionsOf({ length }: Recording, count: number): number[] {
  return Array.from({ length: count + 1 }, (_, i) => Math.floor((i * length) / count));
}

/** Server `node` at `position`, according to the recording. */
function serverOf({ peer, size, ...recording }: Recording, node: number, touch: Touch): ServerData {
  void recording;
  const view = peer.view(touch.state);
  const { snapshotIndex, snapshotTerm, lastIndex } = view.log;
  const entries: LogData['entries'][number][] = [];
  for (let index = snapshotIndex + 1; index <= lastIndex; index++) {
    const entry = view.log.entryAt(index)!;
    entries.push({ term: entry.term, command: describeEntry(entry) });
  }
  return {
    id: node,
    up: touch.up,
    incarnation: touch.incarnation,
    role: touch.up ? view.role : 'down',
    term: view.term,
    votedFor: view.votedFor,
    leader: view.leader,
    commitIndex: view.commitIndex,
    lastApplied: view.lastApplied,
    configuration: view.configuration ?? null,
    log: { snapshotIndex, snapshotTerm, entries },
    progress:
      view.progress === null
        ? null
        : Array.from({ length: size + 1 }, (_, id) => {
            const known = view.progress![id] ?? null;
            if (known === null) return null;
            return { matchIndex: known.matchIndex, nextIndex: known.nextIndex };
          }),
  };
}

type Touch = ReturnType<Recording['touchAt']>;

/** Paths that the debugger shows and the page omits or shows differently. */
const ELSEWHERE = /^(?:paused|timers|disk|service|waiting|progress$|progress\.\d+$|state$)/;

function wordsOfChanges(
  changes: readonly Pick<ChangeData, 'path' | 'before' | 'after'>[],
): string[] {
  return changes
    .filter(({ path }) => !ELSEWHERE.test(path))
    .map(({ path, before, after }) => `${path}: ${before} -> ${after}`)
    .sort();
}

test('has the disabled invariants, with reasons', () => {
  const recording = recordScenario('calm', 1, { maxEvents: 60, peer: terse });
  const { unwatched } = runOf(recording);
  expect(unwatched).toEqual(recording.result.unwatched);
  expect(unwatched).toContainEqual({ name: 'Vote Once', why: 'nothing-claimed' });
});

test('has the log lines, free-form states and pre-candidacy of a peer', () => {
  const peer: Peer<RaftState, RaftMessage> = {
    ...raft,
    step(config, before, input) {
      const { state, effects } = raft.step(config, before, input);
      return { state, effects: [...effects, { type: 'log', text: `${input.type} ${HOSTILE}` }] };
    },
    view: (state) => ({
      ...state,
      preCandidate: state.term === 0,
      state: state.term === 0 ? null : { round: state.term },
    }),
  };
  const recording = recordScenario('calm', 1, { maxEvents: 60, peer });
  const run = runOf(recording);
  const { node, number } = recording.events.find(({ name }) => name === 'timer')!;
  expect(run.event(number).logs).toEqual([`n${node} logs: timer ${HOSTILE}`]);
  expect(run.serverAt(node, number)).toMatchObject({ preCandidate: true, state: 'null' });
  expect(run.serverAt(node, number + 1)).not.toHaveProperty('preCandidate');
  expect(run.serverAt(node, 60).state).toBe('{round: 1}');
});

describe.each(leading(RUNS, 3, 3))('%s, seed %d', (name, seed, maxEvents, peers) => {
  const recording = recordScenario(name, seed, {
    ...(maxEvents === undefined ? {} : { maxEvents }),
    ...(peers === undefined ? {} : { peers }),
  });
  const run = runOf(recording);

  test('has the same summary as the recording', () => {
    const { result, violation, size, length } = recording;
    expect(length).toBeGreaterThan(100);
    expect(run).toMatchObject({
      scenario: name,
      seed: String(seed),
      servers: size,
      length,
      hash: result.hash,
      verdict: result.verdict,
    });
    expect(run.violation?.property).toBe(violation?.property);
    expect(run.violation?.at ?? -1).toBe(recording.violationAt);
    expect(run.invariants.map(({ name: each }) => each).sort()).toEqual(
      Object.keys(result.evaluations).sort(),
    );
    expect(run.stretches).toHaveLength(faultsOf(recording).length + downtimesOf(recording).length);
  });

  ciTest('has every event', () => {
    let endSent = recording.messages.filter(({ sentIn }) => sentIn < 0).length;
    const heal = recording.events.findIndex((event) => event.name === 'heal');
    const expected = recording.events.map((event) => {
      const { number, timeUs, name: kind, node, from, message, touches } = event;
      const [who, ...what] = describeEvent(event).split(' ');
      const firstSent = endSent;
      endSent += event.sent.length;
      return {
        who,
        what: what.join(' '),
        outcome: wordsOf(recording, number).outcome,
        number,
        timeUs,
        isTimed: recording.schedule.walk === undefined || (heal >= 0 && number > heal),
        name: kind,
        node,
        from,
        message,
        logs: [],
        note: discardReason(event),
        subject: eventSubject(event),
        labels: changesOf(recording, number)
          .map((change) => ({ node: change.node, text: changeLabel(change) }))
          .filter(({ text }) => text !== null),
        touches: touches.map((touch) => touch.node),
        firstSent,
        endSent,
      };
    });
    expect(recording.events.map(({ number }) => run.event(number))).toEqual(expected);
    expect(() => run.event(recording.length)).toThrow(RangeError);
    expect(() => run.event(-1)).toThrow(RangeError);
    expect(run.histories).toEqual(
      Array.from({ length: recording.size + 1 }, (_, node) => recording.historyOf(node)),
    );
  });

  test('has every message', () => {
    const fates = fatesOf(recording);
    expect(run.messages).toHaveLength(recording.messages.length);
    const shown = run.messages.map(
      ({ from, to, kind, says, term, sentIn, arrivals, outcome, overtaken, body }) => {
        const read = JSON.parse(JSON.stringify(runInThisContext(`(${body})`))) as unknown;
        return { from, to, kind, says, term, sentIn, arrivals, outcome, overtaken, body: read };
      },
    );
    const expected = recording.messages.map(
      ({ number, from, to, kind, says, message, term, sentIn, arrivals }) => {
        const { outcome, overtaken } = fates[number]!;
        return { from, to, kind, says, term, sentIn, arrivals, outcome, overtaken, body: message };
      },
    );
    expect(shown).toEqual(expected);
  });

  ciTest('has the state of every server at any position', () => {
    for (const position of positionsOf(recording, 150)) {
      for (let node = 1; node <= recording.size; node++) {
        const touch = recording.touchAt(node, position);
        expect(run.serverAt(node, position)).toEqual(serverOf(recording, node, touch));
      }
    }
  });

  test('records when roles and terms change', () => {
    for (let node = 1; node <= recording.size; node++) {
      const stand = (position: number): unknown => {
        const view = recording.viewAt(node, position);
        return view === null ? 'down' : `${view.role} ${view.term}`;
      };
      const numbers = recording.events.map(({ number }) => number);
      const turns = numbers.filter((number) => stand(number) !== stand(number + 1));
      expect(run.turningPoints(node)).toEqual(expect.arrayContaining(turns));
      // A server that crashes and restarts in one event looks the same before and after it.
      expect(run.turningPoints(node).length).toBeLessThan(turns.length + 20);
    }
    expect([...run.times]).toEqual(recording.events.map(({ timeUs }) => timeUs));
    expect([...run.nodes]).toEqual(recording.events.map(({ node }) => node));
  });

  ciTest('reports the same changes as the debugger', () => {
    let told = 0;
    for (const number of positionsOf(recording, 300).slice(0, -1)) {
      const found = run.changesIn(number);
      for (const { node, changes } of shownChanges(recording, number)) {
        const before = recording.touchAt(node, number);
        const after = recording.touchAt(node, number + 1);
        // The page clears the state of a crashed server and shows a new one at restart.
        const isSame = before.up && after.up && before.incarnation === after.incarnation;
        if (!isSame) continue;
        const mine = wordsOfChanges(found.filter((each) => each.node === node));
        expect(mine).toEqual(wordsOfChanges(changes));
        told += mine.length;
      }
    }
    expect(told).toBeGreaterThan(100);
  });

  test('reports the lost state of a crash and the initial state of a restart', () => {
    const dead = recording.events.filter(({ crashes }) => crashes.length > 0);
    for (const { number, crashes } of dead) {
      for (const { node } of crashes) {
        if (recording.touchAt(node, number + 1).up) continue;
        const { role } = recording.viewAt(node, number)!;
        expect(run.changesIn(number)).toEqual(
          expect.arrayContaining([
            { node, path: 'up', before: 'true', after: 'false' },
            { node, path: 'role', before: role, after: null },
          ]),
        );
      }
    }
  });

  ciTest('records the causal relation between events', () => {
    const causality = new Causality(recording);
    const some = positionsOf(recording, 40).slice(0, -1);
    for (const early of some) {
      for (const late of some) {
        expect(run.isBefore(early, late)).toBe(causality.isBefore(early, late));
      }
    }
  });
});

describe('payload', () => {
  test('round-trips through gzip and base64, with its annotations', async () => {
    const recording = recordScenario('canary', 2);
    const telling = {
      story: [{ event: 0, step: '1', node: 1, text: HOSTILE, state: '' }],
      commands: [{ label: 'Step', text: `step ${HOSTILE}` }],
    };
    const base64 = encodeRun(recording, telling);
    expect(base64).toMatch(/^[A-Za-z0-9+/]+=*$/);
    const run = await decodeRun(`\n${base64}\n`);
    expect(run.story).toEqual(telling.story);
    expect(run.commands).toEqual(telling.commands);
    expect(run.length).toBe(recording.length);
  });

  test('is the same for the same run', () => {
    const first = encodeRun(recordScenario('portfolio', 5), NOTHING);
    expect(encodeRun(recordScenario('portfolio', 5), NOTHING)).toBe(first);
    expect(encodeRun(recordScenario('portfolio', 6), NOTHING)).not.toBe(first);
  });

  ciTest('preserves hostile text', () => {
    const recording = recordScenario('canary', 2, { peer: hostilePeer, maxEvents: 1_000 });
    const run = runOf(recording);
    expect(run.peer).toBe(`raft ${HOSTILE}`);
    expect(run.messages.length).toBeGreaterThan(20);
    for (const { number, says } of recording.messages) {
      expect(says).toContain(HOSTILE);
      expect(run.messages[number]!.says).toBe(says);
    }
    for (const { number } of recording.events) {
      const { who, what, outcome } = run.event(number);
      expect(`${who} ${what}`).toBe(describeEvent(recording.events[number]));
      expect(outcome).toEqual(wordsOf(recording, number).outcome);
    }
  });

  test('truncates very long text, with a note', () => {
    const long = 'x'.repeat(100_000);
    const peer = { ...hostilePeer, describe: () => long };
    const run = runOf(recordScenario('calm', 1, { peer, maxEvents: 200 }));
    expect(run.messages[0]!.says).toMatch(/^x{1000}\.\.\. \(100000 characters in all\)$/);
  });

  ciTest('is small', () => {
    const recording = recordScenario('chaos', 1, {
      maxEvents: sized(3_000),
    });
    const bytes = encodeRun(recording, NOTHING).length;
    expect(bytes / recording.length).toBeLessThan(14);
  });

  test('of another version or damaged is rejected', () => {
    const bytes = packRun(recordScenario('canary', 2), NOTHING);
    const text = Buffer.from(bytes).toString('latin1');
    const other = Uint8Array.from(text.replace('"version":11', '"version":12'), (c) =>
      c.charCodeAt(0),
    );
    expect(() => unpackRun(other)).toThrow('found a run in format 12, expected format 11');
    const longer = new Uint8Array(bytes.length + 1);
    longer.set(bytes);
    expect(() => unpackRun(longer)).toThrow('damaged');
  });
});

test('a stall or a traced history replaces the suspects, unless the cause is proven', () => {
  const recording = recordingOfBug('double-vote');
  const rows = [1, 2, 3].map((event) => ({ event, stack: event < 3 ? [{ line: 1 }] : [] }));
  const opening = (isTraced, more = {}) => {
    const findings = { misstep: null, cause: 7, history: { rows, isTraced }, ...more };
    const { conflict } = unpackRun(packRun(recording, { ...NOTHING, findings }));
    return [conflict.cause, conflict.suspects.length];
  };
  expect(opening(true)).toEqual([2, 0]);
  expect(opening(false)).toEqual([7, 1]);
  expect(opening(true, { history: undefined })).toEqual([7, 1]);
  expect(opening(true, { misstep: {} })).toEqual([7, 1]);
  expect(opening(true, { stall: {} })).toEqual([7, 0]);
});
