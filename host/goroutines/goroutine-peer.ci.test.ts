import { appendFileSync, cpSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { fuzz } from '../../api/fuzz.ts';
import { run } from '../../api/run.ts';
import type { Peer } from '../../contract/index.ts';
import { describeWithGo, useEmptyCache } from '../../lab/go/testing/go.ts';
import { locateEvents } from '../../project/source/locate.ts';
import { findWaits } from '../../record/cause/waits.ts';
import { Recording } from '../../record/recording.ts';
import { runSchedule } from '../../sim/run.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ownStore } from '../class/own-store.ts';
import { goroutinePeer, type GoroutineOptions } from './goroutine-peer.ts';

/** The first build compiles Go's library. */
const LIBRARY = resolve('host/goroutines/testing/library');
const GATE = 'internal/gate/v1/gate.go';

const OPTIONS: GoroutineOptions = {
  name: 'primary',
  adapter: 'host/goroutines/testing/adapter',
  library: 'example.com/primary',
  directory: LIBRARY,
  kinds: { Append: 'append', AppendReply: 'append reply' },
  options: { bug: { default: '' } },
  inputs: ['writeFailed'],
};

/** The leader keeps its term through a crash, and reuses the index of an entry that it never sent. */
const without = ['Log Matching'];
const RUNS = { scenario: 'chaos', servers: 3, runs: 3, shrink: false, without } as const;

/** Nobody takes over if the leader fails permanently. */
const LIVENESS = 'Liveness After Heal';

/** The number of the line of the library's `file` that ends with this comment. */
function lineOf(file: string, comment: string): number {
  const lines = readFileSync(join(LIBRARY, file), 'utf8').split('\n');
  return 1 + lines.findIndex((line) => line.endsWith(`// ${comment}`));
}

useEmptyCache();

test.each([
  [{ tick: 4 }, /unknown option "tick"/],
  [{ ticks: 0 }, /ticks/],
  [{ kinds: {} }, /the number of kinds/],
  [{ inputs: 'read' }, /inputs/],
  [{ service: ownStore() }, /service/],
  [{ design: ['blocking-writes'] }, /blocks only its goroutine/],
])('%j is rejected', (given, message) => {
  expect(() => goroutinePeer({ ...OPTIONS, ...given } as GoroutineOptions)).toThrow(message);
});

describeWithGo('a library that is built on goroutines', () => {
  let peer: Peer;

  beforeAll(() => void (peer = goroutinePeer(OPTIONS) as Peer));

  function failureOf(bug: string): Recording {
    const faulty = { ...peer, options: { ...peer.options, bug: { default: bug } } };
    return new Recording(faulty, fuzz(faulty, RUNS).failures[0]!.schedule);
  }

  test('passes through crashes and failed writes, and no file of its own changes', () => {
    for (const options of [RUNS, { ...RUNS, runs: 12, scenario: 'adaptive-5' }]) {
      const { failures, passed } = fuzz(peer, { ...options, without: [...without, LIVENESS] });
      expect(failures.map(({ violation }) => violation.message)).toEqual([]);
      expect(passed).toBe(options.runs);
    }
    expect(readdirSync(LIBRARY)).toEqual(['go.mod', 'internal', 'primary.go']);
  });

  test('a recording has the hash of its run, and log lines at their events', () => {
    const { schedule } = run(peer, { seed: 1, servers: 3, without });
    const recording = new Recording(peer, schedule);
    expect(recording.events.at(-1)!.hash).toBe(runSchedule(peer, schedule).hash);
    const logging = (text: string) =>
      recording.events.find((event) => JSON.stringify(event).includes(text))!;
    const { node, number } = logging('committed 2');
    expect(recording.viewAt(node, number)!.commitIndex).toBeLessThan(2);
    expect(recording.viewAt(node, number + 1)!.commitIndex).toBeGreaterThanOrEqual(2);
    expect(logging('bootstrapping').number).toBeLessThan(number);
  });

  test('a report names the line that changed the view, and its caller', () => {
    const recording = failureOf('minority');
    expect(recording.violation!.property).toBe('Commit Durability');
    const request = { event: recording.violationAt, focus: { actions: ['commitIndex'] } } as const;
    const [source] = locateEvents(recording, [request]);
    expect(source!.callers[0]).toMatchObject({
      line: lineOf('primary.go', 'minority'),
      function: '(*Server).matched',
    });
    expect(source).toMatchObject({ line: lineOf('primary.go', 'commit') });
  });

  test('a panic names its line', () => {
    const { message } = failureOf('panic').violation!;
    expect(message).toContain('the third entry');
    expect(message).toContain(`primary.go:${lineOf('primary.go', 'panic')} in (*Server).commitTo`);
  });

  test('a stall lists where the goroutines wait', () => {
    const recording = failureOf('deadlock');
    expect(recording.violation!.kind).toBe('liveness');
    const place = `gate.go:${lineOf(GATE, 'lock')}`;
    expect(findWaits(recording)[0]).toMatch(
      new RegExp(`^n1: 1 goroutine in sync.Mutex.Lock at ${place} .*Propose`),
    );
  });

  test('a command that the adapter has changed is reported', () => {
    expect(failureOf('envelope').violation!.message).toContain(
      'the Data of a Command entry must be the bytes from Propose',
    );
  });

  test('it is also found in GOPATH, where a compile error names the original file', () => {
    const GOPATH = temporaryFolder();
    const copy = join(GOPATH, 'src', OPTIONS.library);
    const options = { ...OPTIONS, directory: GOPATH, env: { GOPATH } };
    expect(() => goroutinePeer(options)).toThrow(/example.com\/primary is not in GOPATH/);
    mkdirSync(copy, { recursive: true });
    cpSync(LIBRARY, copy, { recursive: true });
    rmSync(join(copy, 'go.mod'));
    appendFileSync(join(copy, GATE), 'var _ = missing\n');
    expect(() => goroutinePeer(options)).toThrow(`${join(copy, GATE)}:14:9: undefined: missing`);
  });
});
