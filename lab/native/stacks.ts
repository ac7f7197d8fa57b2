/** Describes Go's stacks by the lines of the user's files. */
import { describeFrames, namedFrames, type GoFrame } from '../../lib/go-stacks.ts';
import type { TestBuild, TestFailure } from './types.ts';

type Names = TestBuild['names'];

/** Goroutines with the same stack. */
export interface Goroutines {
  readonly frames: readonly GoFrame[];
  /** `busy`, `runnable`, or Go's reason for the wait, such as `chan send`. */
  readonly state: string;
  readonly count: number;
  /** The longest time that one of them has been in this state. */
  readonly forUs: number;
}

/** Reads the frames in a record. */
export function recordedFrames(field: string): readonly GoFrame[] {
  return [...field.matchAll(/^(.*)\t(.*)$/gm)].map(([, name = '', place = '']) => ({
    function: name,
    place,
  }));
}

/** Keeps the frames in the user's files, with short names such as `(*Raft).ticker` and `raft.go:9`. */
export function ownFrames(frames: readonly GoFrame[], names: Names): readonly GoFrame[] {
  // The compiler wraps the call in a go statement.
  return namedFrames(frames, names).filter((frame) => !/\.gowrap\d+$/.test(frame.function));
}

/** The groups of goroutines that a report lists. */
const MAX_GROUPS = 12;

/** A wait or a loop that has lasted this share of the run is taken to be endless. */
const ENDLESS = 0.25;

/** Goroutines with the frames in the user's files. */
interface Group extends Goroutines {
  readonly isTest: boolean;
  readonly isEndless: boolean;
}

function suspicion({ state, isEndless, isTest, frames }: Group): number {
  if (isTest) return 1000;
  if (!isEndless) return 0;
  if (state === 'busy' || state === 'chan send') return 500;
  // One that takes a lock twice is usually the deepest in its calls.
  return state.includes('Mutex') ? 100 + frames.length : 1;
}

/** Returns a line for each of about `most` groups, the most suspicious first. */
function describeGroups(groups: readonly Group[], most: number): readonly string[] {
  const lines = groups
    .toSorted((a, b) => suspicion(b) - suspicion(a) || b.forUs - a.forUs)
    .map(({ count, state, forUs, frames, isTest }) => {
      const who =
        isTest && count === 1 ? 'the test' : `${count} goroutine${count === 1 ? '' : 's'}`;
      const doing = { busy: 'in a busy loop', runnable: 'running' }[state] ?? `in ${state}`;
      const duration = forUs < 1e6 ? '' : ` for ${Math.round(forUs / 1e6)} s`;
      return `${who} ${doing}${duration} at ${describeFrames(frames)}`;
    });
  const more = lines.length - most;
  return more > 1 ? [...lines.slice(0, most), `and ${more} more places`] : lines;
}

/** Beside another failure, a wait of this length is worth a line, and so many are listed. */
const [LONG_WAIT_US, MAX_BLOCKED] = [500_000, 6];

/**
 * Lists the goroutines that have waited long for a lock or a send, or have been looping. Waiting for
 * work is normal, so other waits are listed only if they may be holding a lock that is wanted.
 */
export function describeBlocked(all: readonly Goroutines[], names: Names): readonly string[] {
  const groups = all
    .map((each) => ({
      ...each,
      isTest: false,
      isEndless: true,
      frames: ownFrames(each.frames, names),
    }))
    .filter(({ frames, forUs }) => frames.length > 0 && forUs >= LONG_WAIT_US)
    // The course's network leaves goroutines of its own behind.
    .filter(({ frames }) => frames.some(({ place }) => !place.includes('labrpc.go:')));
  const isLockWanted = groups.some(({ state }) => state.includes('Mutex'));
  return describeGroups(
    groups.filter((group) => isLockWanted || suspicion(group) > 1),
    MAX_BLOCKED,
  );
}

/** Explains a run that could not go on, or that has timed out, after `timeUs`. */
export function explainHang(
  all: readonly Goroutines[],
  names: Names,
  timeUs: number,
  isAsleep: boolean,
): TestFailure {
  const groups = all
    .map((group) => ({
      ...group,
      isTest: group.frames.some((frame) => frame.function === 'testing.tRunner'),
      isEndless: isAsleep || group.forUs > timeUs * ENDLESS,
      frames: ownFrames(group.frames, names),
    }))
    .filter(({ frames }) => frames.length > 0);
  const test = groups.find((group) => group.isTest);
  const busy = groups.filter(({ state, isEndless }) => state === 'busy' && isEndless);
  const isLocked = test?.isEndless === true && test.state.includes('Mutex');
  // A solution may spin and still work, so a busy loop is the cause only if others hang.
  const loop = test?.isEndless === true ? (busy.find((each) => each.isTest) ?? busy[0]) : undefined;
  const details = describeGroups(groups, MAX_GROUPS);
  const site = (loop ?? test)?.frames[0]?.place ?? '';
  const late = `the test did not end within ${Math.floor(timeUs / 1e6)} s`;
  if (loop !== undefined)
    return { kind: 'busy-loop', site, message: `a loop never blocks, and ${late}`, details };
  if (isAsleep) return { kind: 'deadlock', site, message: 'every goroutine is blocked', details };
  if (isLocked)
    return {
      kind: 'deadlock',
      site,
      message: 'the test waits for a lock that is never released',
      details,
    };
  // A test that keeps trying is in a different callee each time.
  const step = test?.frames.find(({ place }) => /test\.go:/.test(place))?.place ?? site;
  return { kind: 'timeout', site: step, message: late, details };
}
