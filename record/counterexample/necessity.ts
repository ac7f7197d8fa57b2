/**
 * Finds which parts of a failing run matter. Each part is changed on its own and the run is
 * repeated, to see whether the same violation still occurs. This is the counterfactual ("but for")
 * test of causation (Lewis 1973; Halpern and Pearl 2005). It tests one part at a time, so of two
 * parts that can substitute for each other, neither is necessary.
 *
 * The test is exact for runs of decisions: removing one decision moves no other, and those that no
 * longer apply are skipped.
 */
import type { Peer } from '../../contract/peer.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { withDecisions } from '../../sim/to-decisions.ts';
import { runSchedule, type RunResult } from '../../sim/run.ts';
import { signatureOf } from '../../sim/check/signature.ts';
import type { RunRecord } from './record.ts';
import { isWait, type SentMessage } from '../format/steps.ts';

/**
 * The result of changing one part of the run:
 * - `needed`: there is no violation.
 * - `other`: there is a different violation, so the part was needed for this one.
 * - `harmless`: the same violation occurs.
 * - `impossible`: the change cannot be made (a message cannot reach a server that is down).
 * - `unknown`: the budget ran out first.
 */
export type NecessityVerdict = 'needed' | 'other' | 'harmless' | 'impossible' | 'unknown';

/** Whether the violation depends on the part that has this verdict. */
export function isNecessary(verdict: NecessityVerdict | null): boolean {
  return verdict === 'needed' || verdict === 'other';
}

export interface Necessity {
  /** The number of modified runs. */
  readonly runs: number;
  /**
   * The verdict for each decision of the normalised schedule. A crash is removed together with the
   * restart after it.
   */
  readonly decisions: readonly NecessityVerdict[];
  /**
   * The verdicts for messages that never arrive and were not sent in the last step, by message
   * index. The change is an immediate delivery, so it is the loss or the delay that is necessary.
   */
  readonly losses: ReadonlyMap<number, NecessityVerdict>;
  /**
   * The verdicts for crashes that lose writes, by decision. The change is that all the writes reach
   * the disk.
   */
  readonly lostWrites: ReadonlyMap<number, NecessityVerdict>;
}

/** One change to a run. */
interface Experiment {
  /** The decision at which it is made. */
  readonly at: number;
  readonly changed: () => Decision[];
  /** The index of the decision that must apply for the change to take effect, or -1. */
  readonly crucial: number;
  readonly answer: (verdict: NecessityVerdict) => void;
}

/**
 * Tests every decision, lost message and lost write of the run, from the violation backwards, in
 * at most `maxRuns` runs, and starts no run once `stops` returns true. If there is no violation,
 * nothing is tested and every verdict is `unknown`.
 */
export function necessityOf(
  peer: Peer,
  record: RunRecord,
  maxRuns: number,
  stops: () => boolean,
): Necessity {
  const { settled } = record;
  const decisions: NecessityVerdict[] = settled.decisions.map(() => 'unknown');
  const losses = new Map<number, NecessityVerdict>();
  const lostWrites = new Map<number, NecessityVerdict>();
  const experiments = [
    ...decisionExperiments(record, decisions),
    ...lossExperiments(record, losses),
    ...lostWriteExperiments(record, lostWrites),
  ].toSorted((a, b) => b.at - a.at);
  const { violation, heals } = settled;
  const asked = violation === null ? [] : experiments.slice(0, Math.max(0, maxRuns));
  const signature = violation === null ? '' : signatureOf(violation);
  let runs = 0;
  for (const { changed, crucial, answer } of asked) {
    if (stops()) break;
    runs++;
    const result = runSchedule(peer, withDecisions(settled.schedule, changed(), heals));
    answer(verdictOn(result, crucial, signature));
  }
  return { runs, decisions, losses, lostWrites };
}

function verdictOn(result: RunResult, crucial: number, signature: string): NecessityVerdict {
  if (result.inapplicable.some(({ at }) => at === crucial)) return 'impossible';
  const { violation } = result;
  if (violation === null) return 'needed';
  return signatureOf(violation) === signature ? 'harmless' : 'other';
}

function decisionExperiments({ settled }: RunRecord, verdicts: NecessityVerdict[]): Experiment[] {
  const { decisions } = settled;
  return decisions.map((_, at) => ({
    at,
    changed: () => {
      const restart = restartAfter(decisions, at);
      return decisions.filter((_each, place) => place !== at && place !== restart);
    },
    crucial: -1,
    answer: (verdict) => (verdicts[at] = verdict),
  }));
}

/**
 * Returns the restart that follows the crash at `at`, or -1 if that is not a crash or the server
 * stays down.
 */
function restartAfter(decisions: readonly Decision[], at: number): number {
  const crash = decisions[at]!;
  if (crash.do !== 'crash') return -1;
  return decisions.findIndex(
    (each, place) => place > at && each.do === 'restart' && each.node === crash.node,
  );
}

/** Returns the indices of the messages that are sent before the last step and never arrive. */
export function lostMessages({ messages, steps }: RunRecord): number[] {
  const last = steps.length - 1;
  return messages.flatMap(({ arrivedIn, sentIn }, place) =>
    arrivedIn.length === 0 && sentIn < last ? [place] : [],
  );
}

function lossExperiments(record: RunRecord, verdicts: Map<number, NecessityVerdict>): Experiment[] {
  const { decisions } = record.settled;
  return lostMessages(record).map((place) => {
    verdicts.set(place, 'unknown');
    const message = record.messages[place]!;
    const crucial = message.sentIn + 1;
    return {
      at: message.sentIn,
      changed: () => decisions.toSpliced(crucial, 0, arrivalOf(message)),
      crucial,
      answer: (verdict) => verdicts.set(place, verdict),
    };
  });
}

function arrivalOf({ from, to, kind, nth, says }: SentMessage): Decision {
  return { do: 'deliver', from, to, kind, nth, says };
}

function lostWriteExperiments(
  record: RunRecord,
  verdicts: Map<number, NecessityVerdict>,
): Experiment[] {
  const { decisions } = record.settled;
  return decisions.flatMap((decision, at): Experiment[] => {
    const unfinished = record.steps[at]?.ended.length ?? 0;
    if (decision.do !== 'crash' || decision.writes >= unfinished) return [];
    if (record.steps[at]!.ended.slice(decision.writes).every(isWait)) return [];
    verdicts.set(at, 'unknown');
    const whole: Decision = { ...decision, writes: unfinished, torn: null };
    return [
      {
        at,
        changed: () => decisions.with(at, whole),
        crucial: -1,
        answer: (verdict) => verdicts.set(at, verdict),
      },
    ];
  });
}
