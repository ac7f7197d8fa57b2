/** Reads what a test binary writes, and decides the verdict. guest/runtime/report.go is the writer. */
import {
  belowPanic,
  describeFrames,
  goroutinesIn,
  printedFrames,
  type GoFrame,
} from '../../lib/node/go-stacks.ts';
import {
  describeBlocked,
  explainHang,
  ownFrames,
  recordedFrames,
  type Goroutines,
} from './stacks.ts';
import {
  EVENT_KINDS,
  type TestBuild,
  type TestFailure,
  type TestRun,
  type TestRunOptions,
  type TestVerdict,
} from './types.ts';

const MARK = '\u001E\u001Dsim\u001C';
const SEPARATOR = '\u001F';

/** The lines that are kept from before a failure, and of a crash or race report. */
const RECENT_LINES = 64;
const REPORT_LINES = 1000;
/** A longer line is passed on in parts. */
const MAX_LINE = 1 << 20;

/** Why the runtime has ended a run without a verdict. */
const LIMITS: Readonly<Record<string, string>> = {
  work: 'the test computed for 120 s of virtual time',
  memory: 'the test used more than 3 GB of memory',
};

/** The course's limit on the time per operation. It depends on the order that a real machine prefers. */
const SPEED = /completed too slowly/;

/** Go's panic when code asserts the usual type of a socket that guest/net/sockets.go imitates. */
const IMITATION = /interface conversion: .*\*net\.sim(?:Listener|Conn)\b/;

export class RunReader {
  /** Counts the signs that the scheduler is still running. */
  signsOfLife = 0;
  state: Pick<TestRun, 'hash' | 'switches' | 'virtualUs' | 'workUs'> = {
    hash: '0'.repeat(16),
    switches: 0,
    virtualUs: 0,
    workUs: 0,
  };

  private readonly build: TestBuild;
  private readonly test: string;
  private readonly listeners: Pick<TestRunOptions, 'onLine' | 'onEvent'>;
  private unread = '';
  private isInRecord = false;
  private timeUs = 0;
  private line = '';
  private lineTimeUs = 0;
  private recent: string[] = [];
  /** The last message of the test, the switch at which it came, and the place that Go gave it. */
  private logged: {
    readonly text: string;
    readonly at: string;
    place?: string | undefined;
  } | null = null;
  private raceLines: string[] | null = null;
  private crashLines: string[] | null = null;
  /** The process of each goroutine outside the test's own, by the race detector's numbers. */
  private readonly processes = new Map<number, number>();
  /** The other goroutines, when the test last failed or was stopped. */
  private goroutines: Goroutines[] = [];
  /** The first failure. Later ones are usually its consequences. */
  private failure: TestFailure | null = null;
  /** Whether that failure is only the mark that Go puts on a test whose own goroutine panics. */
  private isPanicking = false;
  private result: TestVerdict | null = null;
  private hasExited = false;
  private limit: string | null = null;
  /** What the test needs that the simulation lacks. */
  private lack: string | null = null;

  constructor(build: TestBuild, test: string, listeners: RunReader['listeners'] = {}) {
    this.build = build;
    this.test = test;
    this.listeners = listeners;
  }

  read(chunk: string): void {
    const parts = (this.unread + chunk).split(MARK);
    this.unread = parts.pop()!;
    for (const part of parts) {
      if (this.isInRecord) this.readRecord(part.split(SEPARATOR));
      else this.readText(part);
      this.isInRecord = !this.isInRecord;
    }
    if (this.isInRecord) return;
    // The end may be the start of a mark.
    const start = this.unread.indexOf(MARK[0]!, this.unread.length - MARK.length);
    this.readText(start < 0 ? this.unread : this.unread.slice(0, start));
    this.unread = start < 0 ? '' : this.unread.slice(start);
  }

  /**
   * Returns the verdict once the process has ended. `mishap` says why it did not end by itself with
   * status 0, and is null if it did.
   */
  finish(mishap: string | null, wasStopped: boolean): TestVerdict {
    if (!this.isInRecord) this.readText(this.unread);
    if (this.line !== '') this.endLine();
    if (this.lack !== null && this.failure === null)
      return { outcome: 'not-runnable', reason: this.lack };
    const crash = this.crashLines === null ? null : this.readCrash(this.crashLines);
    const isKilled =
      wasStopped || /^SIG|out of memory|cannot allocate|newosproc/.test(crash?.message ?? '');
    const panic = isKilled ? null : crash;
    const failure = this.isPanicking ? (panic ?? this.failure) : (this.failure ?? panic);
    if (failure?.kind === 'panic' && IMITATION.test(failure.message))
      return { outcome: 'not-runnable', reason: `it needs a real socket, at ${failure.site}` };
    if (this.build.isCourse && failure?.kind === 'assertion' && SPEED.test(failure.message)) {
      const reason = `${failure.site} measures speed, which only go test can check: ${failure.message}`;
      return { outcome: 'unfinished', reason };
    }
    if (failure !== null) return { outcome: 'failed', failure };
    if (this.result !== null && this.hasExited && mishap === null) return this.result;
    const where = crash?.details[0] === undefined ? '' : ` ${crash.details[0]}`;
    const cause = wasStopped ? mishap : (crash?.message ?? mishap);
    return {
      outcome: 'unfinished',
      reason: this.limit ?? `${cause ?? 'the test did not run'}${where}`,
    };
  }

  private readText(text: string): void {
    for (let at = 0; at < text.length;) {
      if (this.line === '') this.lineTimeUs = this.timeUs;
      const end = text.indexOf('\n', at);
      this.line += text.slice(at, end < 0 ? undefined : end);
      if (end >= 0 || this.line.length > MAX_LINE) this.endLine();
      at = end < 0 ? text.length : end + 1;
    }
  }

  private endLine(): void {
    const text = this.line;
    this.line = '';
    this.listeners.onLine?.({ timeUs: this.lineTimeUs, text });
    if (this.recent.push(text) > 2 * RECENT_LINES) this.recent = this.recent.slice(RECENT_LINES);
    if (this.logged !== null) this.logged.place ??= /([^\s/]+\.go:\d+): /.exec(text)?.[1];
    const report = this.raceLines ?? this.crashLines;
    if (report !== null && report.length < REPORT_LINES) report.push(text);
    if (this.build.race && text === 'WARNING: DATA RACE') this.raceLines = [];
    if (this.raceLines !== null && text === '==================') {
      this.failure ??= this.readRace(this.raceLines);
      this.raceLines = null;
    }
  }

  private readRecord([kind = '', first = '', ...rest]: readonly string[]): void {
    const text = rest.join(SEPARATOR);
    switch (kind) {
      case 'time':
        this.timeUs = Number(first);
        break;
      case 'state': {
        const [switches = 0, virtualUs = 0, workUs = 0] = rest.map(Number);
        const hash = BigInt(first).toString(16).padStart(16, '0');
        this.state = { hash, switches, virtualUs, workUs };
        this.signsOfLife++;
        break;
      }
      case 'thread':
        this.processes.set(Number(first), Number(text));
        break;
      case 'log':
        this.logged = { text, at: first };
        break;
      case 'fail':
        if (this.failure === null) this.isPanicking = /^runtime\.gopanic\t/m.test(first);
        this.failure ??= this.withBlocked(this.readAssertion(this.framesOf(first), text));
        break;
      case 'result':
        if (text === this.test) this.readResult(first);
        break;
      case 'exit':
        this.readExit(this.framesOf(first), Number(text));
        break;
      case 'crash':
        // A fatal error has printed its first line by now.
        this.crashLines ??= this.recent.slice(-3).filter((line) => line.includes('fatal error: '));
        break;
      case 'dump':
        this.goroutines = [];
        break;
      case 'goroutines': {
        const [state = '', count, forUs, holder, blocker, lockedAt = ''] = rest;
        this.goroutines.push({
          frames: recordedFrames(first),
          state,
          count: Number(count),
          forUs: Number(forUs),
          holder: Number(holder),
          blocker: Number(blocker),
          lockedAt: recordedFrames(lockedAt),
        });
        break;
      }
      case 'stop':
        this.readStop(first);
        break;
      case 'unsupported': {
        const frames = this.framesOf(first);
        this.lack = `it ${text}${frames.length === 0 ? '' : `, at ${describeFrames(frames)}`}`;
        break;
      }
      default: {
        const known = EVENT_KINDS.find((each) => each === kind);
        if (known) this.listeners.onEvent?.({ kind: known, timeNs: Number(first), fields: rest });
      }
    }
  }

  private framesOf(field: string): readonly GoFrame[] {
    return ownFrames(recordedFrames(field), this.build.names);
  }

  /** A tester often gives up on goroutines that block each other, before the runtime would. */
  private withBlocked(failure: TestFailure): TestFailure {
    const blocked = describeBlocked(this.goroutines, this.build);
    return { ...failure, details: [...failure.details, ...blocked] };
  }

  private readResult(outcome: string): void {
    if (outcome === 'passed') this.result = { outcome };
    else if (outcome === 'skipped')
      this.result = { outcome, reason: this.logged?.text.trim() ?? '' };
    else this.failure ??= failureAt('assertion', [], 'the test failed');
  }

  private readAssertion(frames: readonly GoFrame[], at: string): TestFailure {
    const logged = this.logged?.at === at ? this.logged : null;
    // Since 2025 the tester has a Fatalf of its own, which prints the message.
    const printed = this.recent.findLast((line) => line.startsWith('Fatal: '))?.slice(7);
    // Go's place is outside the functions that call t.Helper.
    const start = frames.findIndex(({ place }) => `/${place}`.endsWith(`/${logged?.place}`));
    const message = logged?.text ?? printed ?? 'the test failed';
    return failureAt('assertion', frames.slice(Math.max(start, 0)), message);
  }

  private readExit(frames: readonly GoFrame[], status: number): void {
    this.hasExited = status === 0;
    if (this.result !== null && status === 0) return;
    const last = this.line || (this.recent.at(-1) ?? '');
    const said = last.replace(/^[\d/]{10} [\d:.]+ /, '');
    const words = said === '' || said.startsWith('=== RUN') ? '' : ` after printing "${said}"`;
    const message = `os.Exit(${status}) was called${words}`;
    this.failure ??= this.withBlocked(failureAt('exit', frames, message));
  }

  private readStop(why: string): void {
    const timeUs = this.state.virtualUs;
    const hang = explainHang(this.goroutines, this.build, timeUs, why);
    if (Object.hasOwn(LIMITS, why))
      this.limit = [LIMITS[why], ...hang.details.slice(0, 3)].join('; ');
    else this.failure ??= hang;
  }

  private readCrash(lines: readonly string[]): TestFailure {
    const head = lines
      .map((line) => /(?:panic|fatal error|^SIG\w+): .*/.exec(line)?.[0])
      .find(Boolean);
    // Goroutine 0 is the runtime's own, which comes first after a signal.
    const crashed = goroutinesIn(lines).find(([heading]) => !heading!.startsWith('goroutine 0 '));
    const all = printedFrames(crashed ?? lines);
    const message = (head ?? 'the program crashed').replace(/ \[recovered.*\]$/, '');
    return failureAt('panic', ownFrames(belowPanic(all), this.build.names), message);
  }

  /** Returns null if the accesses are those of different processes. */
  private readRace(lines: readonly string[]): TestFailure | null {
    const sides = lines
      .join('\n')
      .split('\n\n')
      .flatMap((part) => {
        const [, access, thread] = /^(?:Previous )?([\w ]+) at \S+ by \D*(\d*):/.exec(part) ?? [];
        if (access === undefined) return [];
        const frames = ownFrames(printedFrames(part.split('\n')), this.build.names);
        return [
          { access: access.toLowerCase(), frames, process: this.processes.get(Number(thread)) },
        ];
      });
    if (sides.length === 2 && sides[0]!.process !== sides[1]!.process) return null;
    // Either access may come first, and both orders are one race.
    const places = sides.flatMap(({ frames }) => frames[0]?.place ?? []).toSorted();
    return {
      kind: 'race',
      site: places[0] ?? '',
      message: places.length === 2 ? `data race between ${places.join(' and ')}` : 'data race',
      details: sides.map(({ access, frames }, i) => {
        const where = frames.length === 0 ? 'outside your code' : `at ${describeFrames(frames)}`;
        return `${i === 0 ? '' : 'earlier '}${access} ${where}`;
      }),
    };
  }
}

/** Functions that fail on behalf of their caller. */
const RELAY = /(?:^|\.)(?:fatal|panic|assert)(?:f|ln)?$/i;

function failureAt(
  kind: TestFailure['kind'],
  frames: readonly GoFrame[],
  text: string,
): TestFailure {
  const callers = frames.slice(
    Math.max(
      frames.findIndex((frame) => !RELAY.test(frame.function)),
      0,
    ),
  );
  const [message = '', ...more] = text.trim().split('\n');
  const stack = callers.length === 0 ? [] : [`at ${describeFrames(callers)}`];
  return { kind, site: callers[0]?.place ?? '', message, details: [...stack, ...more.slice(0, 8)] };
}
