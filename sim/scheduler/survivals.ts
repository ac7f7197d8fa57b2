/** Enumerates the disk states that a crash can produce from the pending writes. */
import type { Durable } from '../../contract/peer.ts';
import { sameCommand, sameEntry } from '../node/commands.ts';
import type { Survival, Tear } from '../schedule/decision.ts';
import type { Disk } from '../node/disk.ts';

/** Bounds on the parts and entries tried for a torn write. No step of a Raft peer writes more. */
const MAX_PARTS = 16;
const MAX_ENTRIES = 256;
/** Always try this many parts: some change nothing, so the search could stop too early. */
const MIN_PARTS = 3;

/** One outcome of a crash. */
export interface CrashOutcome {
  readonly survival: Survival;
  /** The durable state from which the server restarts. */
  readonly durable: Durable;
}

export interface CrashOutcomes {
  /** The distinct disk states, each with the simplest crash that produces it. */
  readonly different: readonly CrashOutcome[];
  /** The number of crashes tried, including those with the same result. */
  readonly ways: number;
}

/** Lists the outcomes of a crash: every prefix of the pending writes, and each tear of the next. */
export function crashOutcomes(disk: Disk): CrashOutcomes {
  if (disk.hasFiles) return fileOutcomes(disk);
  const all: CrashOutcome[] = [];
  for (let writes = 0; writes <= disk.pendingWrites; writes++) {
    all.push(tryCrash(disk, { writes, torn: null }));
  }
  const whole = all.slice(1);
  whole.forEach((next, writes) => all.push(...tearsOf(disk, writes, next.durable)));
  const different: CrashOutcome[] = [];
  for (const outcome of all) {
    if (!different.some(({ durable }) => sameDurable(durable, outcome.durable))) {
      different.push(outcome);
    }
  }
  return { different, ways: all.length };
}

/** A kill between each two system calls, and the typical power losses at each of those points. */
function fileOutcomes(disk: Disk): CrashOutcomes {
  const different = disk
    .kills()
    .flatMap(({ survival, files }) => [
      survival,
      ...(disk.losesPower && files !== null ? files.typicalLosses() : []).map((power) => ({
        ...survival,
        power,
      })),
    ])
    .map((survival) => tryCrash(disk, survival));
  return { different, ways: different.length };
}

/**
 * Lists the tears of the write that follows the first `writes`. It finds them by trial, because a
 * disk does not expose its pending writes. `whole` is the outcome without a tear.
 */
function tearsOf(disk: Disk, writes: number, whole: Durable): CrashOutcome[] {
  const tears: CrashOutcome[] = [];
  let before: readonly CrashOutcome[] = [];
  for (let parts = 0; parts < MAX_PARTS; parts++) {
    const now = cutsOf(disk, writes, parts);
    const isExhausted =
      now.length === before.length &&
      now.every(({ durable }, i) => sameDurable(durable, before[i]!.durable));
    if (isExhausted && parts >= MIN_PARTS) break;
    if (!isExhausted) tears.push(...now.filter(({ durable }) => !sameDurable(durable, whole)));
    before = now;
  }
  return tears;
}

/** Lists the tears that keep `parts` whole parts and a growing prefix of the next. */
function cutsOf(disk: Disk, writes: number, parts: number): CrashOutcome[] {
  const cuts: CrashOutcome[] = [];
  for (let entries = -1; entries < MAX_ENTRIES; entries++) {
    const torn: Tear = { parts, entries };
    const cut = tryCrash(disk, { writes, torn });
    // Each further entry, character, byte or record changes the disk, so no change means that none
    // is left. The truncation before the first entry may change nothing.
    if (entries > 0 && cuts.length > 0 && sameDurable(cut.durable, cuts.at(-1)!.durable)) break;
    if (cut.tears) cuts.push(cut);
    else if (entries > 0) break;
  }
  return cuts;
}

function tryCrash(disk: Disk, survival: Survival): CrashOutcome & { readonly tears: boolean } {
  const copy = disk.clone();
  const { torn: tears } = copy.crash(survival);
  return { survival, durable: copy.load(), tears };
}

/** Reports whether two durable states are equal. */
export function sameDurable(a: Durable, b: Durable): boolean {
  if (a.files !== undefined || b.files !== undefined) return a.files?.version === b.files?.version;
  return (
    a.term === b.term &&
    a.votedFor === b.votedFor &&
    a.commitIndex === b.commitIndex &&
    a.trailing?.length === b.trailing?.length &&
    a.entries.length === b.entries.length &&
    sameCommand(a.snapshot, b.snapshot) &&
    sameCommand(a.blobs, b.blobs) &&
    a.entries.every((entry, i) => sameEntry(entry, b.entries[i]!))
  );
}
