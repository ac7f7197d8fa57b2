/**
 * Checks what one incarnation of a lab-style server promises its service and its cluster: the index that
 * `Start` returns, the effect of `Snapshot`, and its election timer. rules.ts words the findings.
 */
import type { PeerConfig, SourceNote, Us } from '../../contract/index.ts';
import type { LabCommand, StartResult } from '../api/api.ts';
import { MAX_WAITS } from '../api/deadlock.ts';
import type { Guest } from '../api/guest.ts';
import {
  electionTimer,
  isEnabled,
  MAX_SILENCE_US,
  startIndex,
  trimmedLog,
  type LabFinding,
} from './rules.ts';
import type { BridgedService } from './service.ts';

/** The course's tester takes a snapshot every 10 commands. Its limit of 2,000 bytes leaves room for about 90. */
const UNTRIMMED = { calls: 9, entries: 90, bytes: 2_000 } as const;
/** A solution may trim its log in another goroutine, so a call of `Snapshot` counts only after this time. */
const TRIM_US: Us = 300_000;

interface Started extends StartResult {
  readonly command: LabCommand;
  /** The line at which `Start` returned, if lines are wanted. */
  readonly sources: readonly SourceNote[];
}

/** A finding, with the line at fault if lines are wanted. That line may have run in an earlier step. */
export interface Broken {
  readonly finding: LabFinding;
  readonly sources: readonly SourceNote[];
}

export class Promises {
  private readonly guest: Guest;
  private readonly checksStart: boolean;
  private readonly checksTrimming: boolean;
  private readonly checksSilence: boolean;
  /** The results of `Start` whose indices are not applied yet. */
  private started: Started[] = [];
  /** The index of the call of `Snapshot` that has not returned, unless it is outdated. */
  private capturing: number | null = null;
  /** The calls that have returned since a store last showed any effect of one. The state was stored after `saved` of them. */
  private untrimmed: {
    readonly index: number;
    readonly atUs: Us;
    readonly sources: readonly SourceNote[];
  }[] = [];
  private saved = 0;
  private storedBytes = 0;
  private snapshotBytes = 0;
  /** When the server last led, called or heard anything, or had nobody left to call. */
  private activeUs: Us = 0;
  private isExcused = false;

  /** A solution that `savesSnapshots` has written its `Snapshot`. */
  constructor(guest: Guest, config: PeerConfig, savesSnapshots: boolean) {
    this.guest = guest;
    this.checksStart = isEnabled(startIndex, config);
    this.checksTrimming = isEnabled(trimmedLog, config) && savesSnapshots;
    this.checksSilence = isEnabled(electionTimer, config) && config.courseTiming !== undefined;
  }

  /** When the server counts as silent, unless it acts before. A solution in term 0 may have no elections yet. */
  get dueUs(): Us {
    return this.checksSilence && this.guest.status.term > 0
      ? this.activeUs + MAX_SILENCE_US
      : Infinity;
  }

  active(nowUs: Us): void {
    this.activeUs = nowUs;
  }

  returnedFromStart(started: Started): void {
    if (this.checksStart && started.isLeader) this.started.push(started);
  }

  /** A server that has stored a snapshot of this index or a later one may ignore the call. */
  calledSnapshot(index: number, isOutdated: boolean): void {
    this.capturing = isOutdated || !this.checksTrimming ? null : index;
  }

  returnedFromSnapshot(atUs: Us, sources: readonly SourceNote[]): void {
    if (this.capturing !== null) this.untrimmed.push({ index: this.capturing, atUs, sources });
  }

  /**
   * A server that stores a later snapshot, which is a longer one, has obeyed its service. It may keep any number of
   * entries behind that snapshot, and no run is long enough to show that it keeps all.
   */
  stored(bytes: number, snapshotBytes: number): void {
    if (bytes < this.storedBytes || snapshotBytes > this.snapshotBytes) this.untrimmed = [];
    [this.storedBytes, this.snapshotBytes] = [bytes, snapshotBytes];
    this.saved = this.untrimmed.length;
  }

  /** Call at the end of each step. `mayCall` is false if the server has an open call to every other one. */
  check(service: BridgedService, nowUs: Us, mayCall: boolean): Broken | null {
    const { status, isBlocked } = this.guest;
    // A server that was excused at the end of its last step has remained so until this one.
    if (this.isExcused) this.activeUs = nowUs;
    this.isExcused = !mayCall || (status.isLeader && !isBlocked);
    if (nowUs >= this.dueUs) {
      this.activeUs = nowUs;
      const waits = this.guest.waits().slice(0, MAX_WAITS);
      const detail = waits.length === 0 ? undefined : `Its goroutines wait: ${waits.join('; ')}`;
      return {
        finding: { code: 'stayed-silent', facts: { term: status.term }, detail },
        sources: [],
      };
    }
    return isBlocked ? null : (this.checkStart(service) ?? this.checkTrimming(nowUs));
  }

  /** While the server stays in a term that it has led, nobody can have overwritten its entries. */
  private checkStart(service: BridgedService): Broken | null {
    const { term } = this.guest.status;
    const isDue = (each: Started): boolean =>
      each.term < term || each.index <= service.applied.length;
    if (!this.started.some(isDue)) return null;
    const wrong = this.started.find(
      (each) => isDue(each) && each.term === term && service.commandAt(each.index) !== each.command,
    );
    this.started = this.started.filter((each) => !isDue(each));
    if (wrong === undefined) return null;
    const { index, sources } = wrong;
    return { finding: { code: 'started-elsewhere', facts: { index, term } }, sources };
  }

  private checkTrimming(nowUs: Us): Broken | null {
    if (this.saved < UNTRIMMED.calls || this.storedBytes <= UNTRIMMED.bytes) return null;
    // A guest with a paused goroutine, or a timer that is due, is not idle.
    if (this.guest.nextUs <= this.guest.nowUs) return null;
    const calls = this.untrimmed.slice(0, this.saved).filter(({ atUs }) => atUs + TRIM_US <= nowUs);
    const [first, last] = [calls[0]?.index ?? 0, calls.at(-1)?.index ?? 0];
    if (calls.length < UNTRIMMED.calls || last - first < UNTRIMMED.entries) return null;
    [this.untrimmed, this.saved] = [[], 0];
    const facts = { calls: calls.length, first, last, bytes: this.storedBytes };
    return { finding: { code: 'kept-entries', facts }, sources: calls.at(-1)!.sources };
  }
}
