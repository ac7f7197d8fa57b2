import { describe, expect, test } from '@jest/globals';
import { decidedRecordingOf, recordingOf, SAMPLES } from '../../test/recordings.ts';
import { operated } from '../../test/peers/operated.ts';
import { drawSwarm, EVERYTHING } from '../../sim/faults/swarm.ts';
import { describeCommand } from '../../sim/node/clients.ts';
import { check, readHistory, register } from '../../linearizability/index.ts';
import { Recording } from '../recording.ts';
import { printHistory } from './history.ts';
import { inLogOrder, operationsOf, type Operation } from './operations.ts';
import type { AnyRecording } from './format/options.ts';
import { printPorcupine } from './porcupine.ts';
import { ciTest } from '../../test/tiered-test.ts';

interface Line {
  readonly index: number;
  readonly type: string;
  readonly process: number;
  readonly command: string;
  readonly time: number;
  readonly event: number;
  readonly log?: number;
}

function linesOf(recording: AnyRecording): Line[] {
  return printHistory(recording)
    .trimEnd()
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Line);
}

/**
 * Checks that a history is well-formed: a process has one operation at a time, and none after one
 * whose outcome is unknown.
 */
function expectWellFormed(lines: readonly Line[]): void {
  const open = new Map<number, string>();
  const gone = new Set<number>();
  let time = 0;
  for (const [i, line] of lines.entries()) {
    expect(line.index).toBe(i);
    expect(line.time).toBeGreaterThanOrEqual(time);
    time = line.time;
    expect(gone.has(line.process)).toBe(false);
    if (line.type === 'invoke') {
      expect(open.has(line.process)).toBe(false);
      open.set(line.process, line.command);
    } else {
      expect(['ok', 'fail', 'info']).toContain(line.type);
      expect(open.get(line.process)).toBe(line.command);
      open.delete(line.process);
      if (line.type === 'info') gone.add(line.process);
    }
  }
  expect([...open]).toEqual([]);
}

/** Pairs of completed operations whose order in the log contradicts what clients saw. */
function contradictions(operations: readonly Operation[]): string[] {
  const done = inLogOrder(operations);
  // In log order, no operation may have begun after a later one ended.
  const wrong: string[] = [];
  let firstEnd = Infinity;
  for (const operation of done.toReversed()) {
    if (operation.from > firstEnd) wrong.push(operation.text);
    firstEnd = Math.min(firstEnd, operation.to);
  }
  return wrong;
}

describe.each(SAMPLES)('%s, seed %i, %i servers', (...sample) => {
  const recording = recordingOf(sample);
  const operations = operationsOf(recording);

  ciTest('is a well-formed history', () => {
    const lines = linesOf(recording);
    expectWellFormed(lines);
    expect(lines.length).toBe(2 * operations.length);
  });

  test('has as many client responses as the simulator reports', () => {
    const answers = recording.events.flatMap((event) => event.answers);
    expect(answers.length).toBe(recording.result.answered);
    const ended = new Set(operations.map(({ to, text }) => `${to} ${text}`));
    for (const { number, answers: told } of recording.events) {
      for (const { command } of told)
        expect(ended.has(`${number} ${describeCommand(command)}`)).toBe(true);
    }
    // Walks also propose commands without a client.
    const isWalk = recording.schedule.walk !== undefined;
    const ok = operations.filter(({ end }) => end === 'ok').length;
    expect(ok - answers.length).toBeGreaterThanOrEqual(0);
    if (!isWalk) expect(ok).toBe(answers.length);
  });

  test("has the format that Porcupine's visualizer expects", () => expectPorcupine(recording));

  // This need not hold for a broken peer.
  if (recording.violation !== null) return;
  test('the log order is consistent with what clients observed', () => {
    expect(contradictions(operations)).toEqual([]);
    for (const { end, index } of operations) {
      if (end === 'ok') expect(index).toBeGreaterThan(0);
      if (end === 'fail') expect(index).toBe(0);
    }
  });
});

ciTest('reads are operations positioned at the last log entry that they observe', () => {
  const seed = { high: 0, low: 5 };
  const recording = new Recording(operated, {
    scenario: 'reads',
    seed,
    ...drawSwarm(seed, 3, EVERYTHING),
  });
  expect(recording.violation).toBeNull();
  const operations = operationsOf(recording);
  expectWellFormed(linesOf(recording));
  expectPorcupine(recording);
  expect(contradictions(operations)).toEqual([]);
  const reads = operations.filter(({ does, end }) => does === 'read' && end === 'ok');
  expect(reads.length).toBeGreaterThan(10);
});

interface Porcupine {
  readonly Partitions: readonly {
    readonly History: readonly {
      readonly ClientId: number;
      readonly Start: number;
      readonly End: number;
      readonly OriginalStart: string;
    }[];
    readonly PartialLinearizations: readonly (readonly { readonly Index: number }[])[];
    readonly Largest: Readonly<Record<string, number>>;
  }[];
  readonly Annotations: readonly {
    readonly Tag: string;
    readonly Start: number;
    readonly End: number;
    readonly Annotation: boolean;
  }[];
}

function expectPorcupine(recording: AnyRecording): void {
  const { Partitions, Annotations } = JSON.parse(printPorcupine(recording)) as Porcupine;
  expect(Partitions.length).toBe(1);
  const { History, PartialLinearizations, Largest } = Partitions[0]!;
  const ends = new Map<number, number>();
  for (const { ClientId, Start, End, OriginalStart } of History) {
    expect(Start % 100).toBe(0);
    expect(End).toBeGreaterThanOrEqual(Start);
    expect(OriginalStart).toMatch(/^\d+$/);
    // Operations of one client do not overlap, because they are drawn on one line.
    expect(Start).toBeGreaterThanOrEqual(ends.get(ClientId) ?? 0);
    ends.set(ClientId, End);
  }
  expect(PartialLinearizations.length).toBeLessThanOrEqual(1);
  const placed = PartialLinearizations.flat().map(({ Index }) => Index);
  expect(new Set(placed).size).toBe(placed.length);
  for (const index of placed) expect(History[index]).toBeDefined();
  expect(Object.keys(Largest).map(Number)).toEqual([...placed].sort((a, b) => a - b));
  expect(new Set(Object.values(Largest)).size).toBeLessThanOrEqual(1);
  for (const { Tag, Start, End, Annotation } of Annotations) {
    expect([/^(n\d+|network|checks)$/.test(Tag), Annotation, End >= Start]).toEqual([
      true,
      true,
      true,
    ]);
  }
}

ciTest(
  'every window of a linearizable history is linearizable, and omits overwritten values',
  () => {
    const recording = recordingOf(['calm', 1, 3]);
    const whole = printHistory(recording);
    const step = Math.floor(recording.length / 12);
    for (let from = step; from + 2 * step < recording.length; from += step) {
      for (const window of [{ from }, { to: from + step }, { from, to: from + step }]) {
        const text = printHistory(recording, window);
        if (text === '') continue;
        expect([window, check(register, readHistory(text, 'w')).verdict]).toEqual([
          window,
          'linearizable',
        ]);
        expectWellFormed(
          text
            .trimEnd()
            .split('\n')
            .map((line) => JSON.parse(line) as Line),
        );
      }
    }
    const late = printHistory(recording, { from: 6 * step });
    expect(late).toContain('"f":"read"');
    expect(late.length).toBeLessThan(0.7 * whole.length);
  },
);

test('every outcome is exported', () => {
  const ends = new Set(
    SAMPLES.flatMap((each) => operationsOf(recordingOf(each)).map((o) => o.end)),
  );
  expect([...ends].sort((a, b) => (a < b ? -1 : 1))).toEqual(['fail', 'info', 'ok']);
});

test('a command proposed by a decision is answered once the accepting server has applied it', () => {
  const recording = decidedRecordingOf(['calm', 8, 3]);
  const operations = operationsOf(recording);
  const decided = operations.filter(({ end, to }) => {
    return end === 'ok' && recording.events[to]!.answers.length === 0;
  });
  expect(decided.length).toBeGreaterThan(5);
  for (const { to, server, index } of decided) {
    expect(recording.events[to]!.name).toBe('applied');
    expect(recording.viewAt(server, to + 1)!.lastApplied).toBeGreaterThanOrEqual(index);
    expect(recording.viewAt(server, to)!.lastApplied).toBeLessThan(index);
  }
  expect(contradictions(operations)).toEqual([]);
});

test('detects an order that clients could not have observed', () => {
  const base = { number: 0, process: 1, does: 'propose', text: 'x', end: 'ok', server: 1 } as const;
  const early = { ...base, from: 0, to: 5 };
  const late = { ...base, from: 6, to: 9 };
  expect(
    contradictions([
      { ...early, index: 1 },
      { ...late, index: 2 },
    ]),
  ).toEqual([]);
  expect(
    contradictions([
      { ...early, index: 2 },
      { ...late, index: 1 },
    ]),
  ).toEqual(['x']);
});
