import { describe, expect, test } from '@jest/globals';
import { exitCodeFor } from '../../../cli/output/exit-codes.ts';
import * as fc from 'fast-check';
import { raft } from '../../../raft/index.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { errorOf } from '../../../test/error-of.ts';
import { packageVersion } from '../../../lib/node/package-version.ts';
import { LineDigest } from './trace.ts';
import type { AnyRecording } from '../format/options.ts';
import { parseTrace } from './parse.ts';
import { plainOf } from '../format/plain.ts';
import { printTrace } from './print.ts';
import { decidedRecordingOf, recordingOf, SAMPLES, type Sample } from '../../../test/recordings.ts';
import { leading, sized } from '../../../test/tier.ts';
import { traceOf } from './from-recording.ts';
import { compareTrace, scheduleOfTrace, verifyTrace } from './verify.ts';
import { ciTest } from '../../../test/tiered-test.ts';

const DAMAGES = sized(80);

function textOf(recording: AnyRecording): string {
  return printTrace(traceOf(recording));
}

/** The text with line `number` (from 1) changed by `edit`. */
function withLine(text: string, number: number, edit: (line: string) => string): string {
  const lines = text.split('\n');
  lines[number - 1] = edit(lines[number - 1]!);
  return lines.join('\n');
}

/** The text with all digests recomputed, as a forger with this code could do. */
function forged(text: string): string {
  const digest = new LineDigest();
  return text
    .split('\n')
    .map((line) => {
      if (line === '') return line;
      const body = line.replace(/,"digest":"[0-9a-f]{16}"\}$/, '}');
      return `${body.slice(0, -1)},"digest":"${digest.next(body)}"}`;
    })
    .join('\n');
}

const SMALL = recordingOf(['canary', 2, 5]);
const TEXT = textOf(SMALL);

test.each(leading(SAMPLES, 1))('%s, seed %i, %i servers: round-trips', (...sample) => {
  const trace = traceOf(recordingOf(sample));
  const text = printTrace(trace);
  const read = parseTrace(text, 'run.jsonl');
  expect(read).toEqual(trace);
  expect(printTrace(read) === text).toBe(true);
  expect(trace.events.map(({ hash }) => hash)).toEqual(
    recordingOf(sample).events.map(({ hash }) => hash),
  );
  expect(trace.events.reduce((sum, { sends }) => sum + sends.length, 0)).toBe(
    recordingOf(sample).messages.length,
  );
});

test('numbers are integers throughout', () => {
  const fractions: number[] = [];
  for (const line of TEXT.trimEnd().split('\n')) {
    JSON.parse(line, (_key, value: unknown) => {
      if (typeof value === 'number' && !Number.isSafeInteger(value)) fractions.push(value);
      return value;
    });
  }
  expect(fractions).toEqual([]);
});

describe('a run replayed from the header takes the same steps', () => {
  const samples: readonly Sample[] = [
    ['portfolio', 1, 3],
    ['chaos', 1, 3],
    ['bug-commit-by-counting', 21, 5],
    ['portfolio', 4, 6],
    ['canary@macros', 2, 4],
  ];

  ciTest.each(leading(samples, 2, 2))('%s, seed %i, %i servers', (name, seed, peers) => {
    const text = textOf(recordingOf([name, seed, peers]));
    const trace = parseTrace(text, 'run.jsonl');
    const scenario = scenarioNamed(trace.header.schedule.scenario)!;
    const schedule = scheduleOfTrace(trace.header, scenario.draw);
    expect(verifyTrace(trace, scenario.peer, schedule)).toBeNull();
  });

  test('also for a run of decisions', () => {
    const recording = decidedRecordingOf(['canary', 2, 5]);
    const trace = parseTrace(textOf(recording), 'run.jsonl');
    expect(trace.header.schedule.decisions!.length).toBeGreaterThan(50);
    const { peer } = scenarioNamed('canary')!;
    expect(verifyTrace(trace, peer, trace.header.schedule)).toBeNull();
  });

  ciTest('except with another peer, where the first differing event is reported', () => {
    const trace = parseTrace(TEXT, 'run.jsonl');
    const difference = verifyTrace(trace, raft, trace.header.schedule)!;
    expect(difference.event).toBeGreaterThan(10);
    expect(difference.recorded).toBe(trace.events[difference.event]!.hash);
    expect(difference.found).not.toBe(difference.recorded);
  });
});

test('a reworded violation still verifies, but a violation of another check does not', () => {
  const trace = traceOf(SMALL);
  const reworded = { ...trace.violation!, statement: 'a', source: 'b', message: 'c' };
  expect(compareTrace({ ...trace, violation: reworded }, SMALL)).toBeNull();
  const other = { ...trace.violation!, property: 'Log Matching' };
  expect(compareTrace({ ...trace, violation: other }, SMALL)).toMatchObject({
    event: SMALL.length,
  });
});

test('only the trace of another release may word an event differently, and none may have other hashes', () => {
  const trace = traceOf(SMALL);
  const differenceIn = (version, change) => {
    const header = { ...trace.header, engine: { ...trace.header.engine, version } };
    const events = trace.events.with(5, { ...trace.events[5], ...change });
    return compareTrace({ ...trace, header, events }, SMALL)?.event;
  };
  expect(trace.header.engine.version).toBe(packageVersion());
  expect(differenceIn(packageVersion(), { what: 'other' })).toBe(5);
  expect(differenceIn('0.15.0', { what: 'other' })).toBeUndefined();
  expect(differenceIn('0.15.0', { hash: '0'.repeat(16) })).toBe(5);
});

describe('a trace of format 10', () => {
  /** Returns the trace of SMALL in that format, with other fields in its header. */
  const edited = (fields, text = TEXT) => {
    const edit = (line) => JSON.stringify({ ...JSON.parse(line), formatVersion: 10, ...fields });
    return parseTrace(forged(withLine(text, 1, edit)), 'x').header;
  };

  test('may list checks that were newer than its run', () => {
    const kept = { name: 'Vote Once', why: 'left-out' };
    const unwatched = [{ name: 'Leader Truth', why: 'newer-than-file' }, kept];
    const header = withLine(TEXT, 1, (line) => line.replace('{', '{"unwatched":[],'));
    expect(edited({ unwatched }, header).unwatched).toEqual([kept]);
  });

  test('keeps its violated check enabled, if that is opt-in', () => {
    const text = TEXT.replace(/^\{"violation":"[^"]*"/m, '{"violation":"Voter Keeps Timer"');
    expect(edited({}, text).schedule.config.with).toEqual(['Voter Keeps Timer']);
    expect(edited({}).schedule.config.with).toBeUndefined();
    expect(edited({ formatVersion: 11 }, text).schedule.config.with).toBeUndefined();
  });
});

test('a window begins with a keyframe and ends at the requested event', () => {
  const trace = traceOf(SMALL, { from: 100, to: 149 });
  const read = parseTrace(printTrace(trace), 'run.jsonl');
  expect(read).toEqual(trace);
  expect(read.events.map(({ number }) => number)).toEqual(
    Array.from({ length: 50 }, (_, i) => 100 + i),
  );
  expect(read.keyframes[0]!.position).toBe(100);
  expect([read.end, read.violation]).toEqual([null, null]);
  expect(compareTrace(read, SMALL)).toBeNull();
});

ciTest('a file truncated at any point can be read up to that point', () => {
  const whole = parseTrace(TEXT, 'run.jsonl');
  const header = TEXT.indexOf('\n');
  let fullest = 0;
  for (let at = header; at < TEXT.length; at += Math.ceil(4_999 / sized(1))) {
    const { events, end } = parseTrace(TEXT.slice(0, at), 'run.jsonl');
    expect(end).toBeNull();
    expect(events.length).toBeGreaterThanOrEqual(fullest);
    expect(events).toEqual(whole.events.slice(0, events.length));
    fullest = events.length;
  }
  expect(fullest).toBeGreaterThan(whole.events.length - 10);
  expect(errorOf(() => parseTrace(TEXT.slice(0, header - 30), 'x')).code).toBe('E_TRUNCATED');
});

describe('detects tampering with', () => {
  const lines = TEXT.trimEnd().split('\n');

  ciTest('any character of any line, and reports the line number', () => {
    for (let number = 2; number <= lines.length; number += 7) {
      const line = lines[number - 1]!;
      const at = (number * 31) % line.length;
      const other = line[at] === '1' ? '2' : '1';
      const tampered = withLine(TEXT, number, () => line.slice(0, at) + other + line.slice(at + 1));
      const error = errorOf(() => parseTrace(tampered, 'run.jsonl'));
      expect(error.message).toContain(`run.jsonl: at line ${number}`);
      expect(exitCodeFor(error)).toBe(3);
    }
  });

  test('a line that is removed, duplicated or moved', () => {
    const at = (text: readonly string[]): string =>
      errorOf(() => parseTrace(`${text.join('\n')}\n`, 'x')).path;
    expect(at(lines.toSpliced(40, 1))).toBe('line 41.digest');
    expect(at(lines.toSpliced(40, 0, lines[40]!))).toBe('line 42.digest');
    expect(at(lines.toSpliced(40, 2, lines[41]!, lines[40]!))).toBe('line 41.digest');
  });

  const FORGERIES: readonly (readonly [string, RegExp, string, string])[] = [
    ['an event number', /"event":60,/, '"event":61,', '.event'],
    ['a time that goes back', /("event":60,"t":)\d+/, '$11', '.t'],
    ['an unknown field', /"what":/, '"wat":', '.wat'],
    ['an unknown kind', /"k":"timer"/, '"k":"tim"', '.k'],
    ['a server that is not there', /"at":3/, '"at":6', '.at'],
    ['a message that nobody sent', /"m":20,/, '"m":99999,', '.m'],
    ['a hash that is none', /"h":"[0-9a-f]{16}"/, '"h":"xyz"', '.h'],
    ['pieces of another length', /("\$pieces":\[)\d+/, '$1113', ''],
    ['a state that was not', /(\[\d,"term",)\d+/, '$177', '.state['],
  ];
  test.each(FORGERIES)('%s, even if the digests match', (_name, pattern, replacement, path) => {
    const number = lines.findIndex((line, i) => i > 1 && pattern.test(line)) + 1;
    expect(number).toBeGreaterThan(2);
    const text = forged(withLine(TEXT, number, (line) => line.replace(pattern, replacement)));
    const error = errorOf(() => parseTrace(text, 'x'));
    expect(error.path).toMatch(new RegExp(`^line ${number}`));
    expect(error.path).toContain(path);
  });

  test('a hash, by replaying the run, even if everything else matches', () => {
    const number = lines.findIndex((line) => line.includes('"event":60,')) + 1;
    const text = forged(
      withLine(TEXT, number, (line) =>
        line.replace(/"h":"[0-9a-f]/, '"h":"0').replace('"h":"00', '"h":"01'),
      ),
    );
    expect(compareTrace(parseTrace(text, 'x'), SMALL)?.event).toBe(60);
  });
});

ciTest('reading a corrupted trace either succeeds or throws a typed error', async () => {
  const window = printTrace(traceOf(SMALL, { from: 120, to: 180 }));
  const lines = window.trimEnd().split('\n');
  const outcomes = new Map<string, number>();
  await fc.assert(
    fc.property(
      fc.nat(lines.length - 1),
      fc.nat(),
      fc.jsonValue({ maxDepth: 2 }),
      (place, at, value) => {
        // Replaces the value of any field, at any depth.
        const paths = [
          ...lines[place]!.matchAll(/(?<=[:,[])(?:\d+|"[^"]*"|null|true|false)(?=[,\]}])/g),
        ];
        const { index, 0: old } = paths[at % paths.length]!;
        const line = lines[place]!;
        const damaged = `${line.slice(0, index)}${JSON.stringify(value)}${line.slice(index + old.length)}`;
        const text = forged(`${lines.with(place, damaged).join('\n')}\n`);
        let code = 'read';
        try {
          parseTrace(text, 'x');
        } catch (error) {
          if (!(error instanceof RaftSimError)) throw error;
          ({ code } = error);
          expect(error.path).toMatch(/^line \d+/);
        }
        outcomes.set(code, (outcomes.get(code) ?? 0) + 1);
      },
    ),
    { numRuns: DAMAGES },
  );
  expect(outcomes.get('E_SCHEMA')).toBeGreaterThan(DAMAGES / 4);
});

describe('a file that is not a trace is rejected', () => {
  const CASES: readonly (readonly [string, string, string])[] = [
    ['nothing', '', 'E_EMPTY'],
    ['a schedule file', '{"format":"raft-sim/schedule","formatVersion":2}\n', 'E_FORMAT'],
    ['a newer one', '{"format":"raft-sim/trace","formatVersion":13}\n', 'E_FORMAT_TOO_NEW'],
    ['text', 'hello\nworld\n', 'E_SYNTAX'],
    ['a cut header', '{"format":"raft-sim/trace","formatV', 'E_TRUNCATED'],
  ];
  test.each(CASES)('%s', (_name, text, code) => {
    expect(errorOf(() => parseTrace(text, 'x')).code).toBe(code);
  });
});

test('plain data preserves the full content of values', () => {
  const hostile = {
    b: 1n,
    a: [undefined, -0, 0.5, NaN, () => 1],
    m: new Map<unknown, unknown>([
      ['z', 1],
      ['a', new Set([3, 1])],
    ]),
    ['__proto__x']: null,
    '#x': { ['__proto__']: 1 },
    long: 'x'.repeat(4_000),
  };
  const text = JSON.stringify(plainOf(hostile));
  expect(text).toMatch(
    /^\{"#object":\[\["#x",\{"#object":\[\["__proto__",1\]\]\}\],\["__proto__x",null\],/,
  );
  expect(text).toContain(
    '["a",[{"#undefined":true},{"#number":"-0"},{"#number":"0.5"},{"#number":"NaN"},{"#function":true}]],["b",{"#bigint":"1"}],',
  );
  expect(text).toContain('["m",{"#map":[["a",{"#set":[1,3]}],["z",1]]}]');
  const loop: { self?: unknown } = {};
  loop.self = loop;
  expect(JSON.stringify(plainOf(loop))).toContain('{"#deep":true}');
  expect(plainOf({ y: 1, x: 2 })).toEqual(plainOf({ x: 2, y: 1 }));
  expect(JSON.stringify(plainOf({ y: 1, x: 2 }))).toBe('{"x":2,"y":1}');
});
