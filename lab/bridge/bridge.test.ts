import { describe, expect, test } from '@jest/globals';
import type { Solution } from '../api/guest.ts';
import { JSON_SNAPSHOTS } from '../harness/services.ts';
import { asksForVote, grantsVote, kindOfMethod } from './messages.ts';
import { logView, toEntry } from './readings.ts';
import { ApplyError, BridgedService, describeLeniency } from './service.ts';
import { runJobs, StepPromise } from './step-promise.ts';

test('only a request in the own term and without a flag asks for a binding vote', () => {
  expect(asksForVote({ CandidateTerm: 3, LastLogTerm: 2, PrevIndex: 1 }, 3)).toBe(true);
  expect(asksForVote({ Term: 4 }, 3)).toBe(false);
  expect(asksForVote({ Term: 3, IsProbe: false }, 3)).toBe(false);
  expect(asksForVote({ Term: 3, IndexTerm: 2 }, 3)).toBe(true);
  expect(asksForVote({ Term: 4, IndexTerm: 3 }, 3)).toBe(false);
  expect(asksForVote({ Term: 3, NextTerm: 4 }, 3)).toBe(false);
  expect(kindOfMethod('RequestPreVote')).toBe('PreVote');
});

test('a reply grants a vote only if a flag says so by its name', () => {
  expect([{ VoteGranted: true }, { Voted: true, Stale: false }].map(grantsVote)).toEqual([
    true,
    true,
  ]);
  expect([{ VoteGranted: false }, { Rejected: true }, null].map(grantsVote)).toEqual([
    false,
    false,
    false,
  ]);
});

test('a log is the applied entries and the read ones, and what precedes a gap is compacted', () => {
  const applied = [toEntry(10)];
  const whole = logView(applied, [-1, [1, 1, 99], [2, 3, 20]], 0);
  expect([1, 2, 3].map((index) => whole.entryAt(index)?.command)).toEqual([10, 20, undefined]);
  expect(whole).toMatchObject({ snapshotIndex: 0, lastIndex: 2, lastTerm: 3 });
  const installed = logView(applied, [-1, [5, 2, null], [6, 2, 60]], 0);
  expect(installed).toMatchObject({ snapshotIndex: 5, lastIndex: 6 });
  expect(installed.entryAt(6)?.command).toBe(60);
});

describe('the service', () => {
  function serve(edition: object, ...indexes: number[]): BridgedService {
    const service = new BridgedService({
      edition,
      snapshots: JSON_SNAPSHOTS,
    } as Solution);
    for (const commandIndex of indexes)
      service.apply({
        commandValid: true,
        snapshotValid: false,
        commandIndex,
        command: 10 * commandIndex,
      });
    return service;
  }
  const handed = ({ effects }: BridgedService): unknown[] =>
    effects.map((each) => 'first' in each && each.first);

  test('passes a repeat on to Apply Order, unless the edition ignores it', () => {
    expect(handed(serve({}, 1, 2, 1))).toEqual([1, 2, 1]);
    expect(handed(serve({ isLenient: true }, 0, 1, 2, 1, 3))).toEqual([1, 2, 3]);
    expect(handed(serve({ isLenient: true }, 1, 3))).toEqual([1, 3]);
  });

  test('ignores a placeholder and repeats only until the solution has snapshots', () => {
    const early = { tests: ['TestSnapshotBasic2D'], isLenient: false, usesSnapshots: false };
    expect(handed(serve(early, 0, 1, 0, 2, 1, 3, 5))).toEqual([1, 2, 3, 5]);
    const finished = { ...early, usesSnapshots: true };
    expect(() => serve(finished, 0)).toThrow(ApplyError);
    expect(describeLeniency(finished)).toEqual([]);
    expect(describeLeniency({ ...finished, tests: ['TestBasicAgree2B'] })).toHaveLength(1);
  });

  test('goes back to an old snapshot, and must then continue from there', () => {
    const service = serve({}, 1, 2);
    service.install(JSON_SNAPSHOTS.encode(1, [null, 10]), 1);
    const third = { commandValid: true, snapshotValid: false, commandIndex: 3, command: 30 };
    expect(() => service.apply(third)).toThrow(
      'expected index 2, found 3, after an older snapshot',
    );
  });

  test('rejects a snapshot that is empty, mislabelled or contradicts what it applied', () => {
    const service = serve({}, 1);
    expect(() => service.install(new Uint8Array(), 1)).toThrow('an empty one');
    expect(() => service.install(JSON_SNAPSHOTS.encode(1, [null, 10]), 2)).toThrow(
      'ends at index 1',
    );
    expect(() => service.install(JSON_SNAPSHOTS.encode(1, [null, 11]), 1)).toThrow('and now as 11');
  });
});

describe('step promises', () => {
  const Stepped = StepPromise as unknown as PromiseConstructor;

  test('settle within the step, also through combinators', () => {
    const seen: unknown[] = [];
    runJobs(() => {
      const failed = Stepped.reject(1).catch((reason: number) => reason + 1);
      const raced = Stepped.race([new Stepped(() => undefined), Stepped.resolve(3)]);
      void Stepped.all([failed, raced.finally(() => seen.push('finally'))]).then((all) =>
        seen.push(all),
      );
    });
    expect(seen).toEqual(['finally', [2, 3]]);
  });

  test('an unhandled rejection is thrown, and so is waiting for a native promise', () => {
    expect(() => runJobs(() => void Stepped.reject(new Error('lost')))).toThrow('lost');
    expect(() => runJobs(() => void Stepped.resolve(Promise.resolve()))).toThrow("Node's own");
  });
});
