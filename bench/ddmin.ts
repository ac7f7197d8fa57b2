/**
 * Plain delta debugging (Zeller and Hildebrandt, 2002), the baseline for the shrinker. It removes
 * subsets and their complements, down to single decisions, and uses the same named decisions as the
 * shrinker.
 */
import { decisionsOf } from '../sim/scheduler/decisions/decision-scheduler.ts';
import type { Peer, PeerMessage } from '../raft/index.ts';
import type { Decision } from '../sim/schedule/decision.ts';
import { withDecisions, toDecisions } from '../sim/to-decisions.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { signatureOf } from '../sim/check/signature.ts';
import { simulate } from '../sim/simulate.ts';

export interface DdminResult {
  readonly decisions: readonly Decision[];
  readonly runs: number;
}

/**
 * Minimises a failing schedule. Returns null if the failure does not reproduce from its decisions.
 * Like the shrinker, it first removes disk and service latency if the failure persists without it.
 */
export function ddmin<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  schedule: Schedule,
  maxRuns: number,
): DdminResult | null {
  const recorded = toDecisions(peer, schedule);
  if (recorded.violation === null) return null;
  const signature = signatureOf(recorded.violation);
  const heals = recorded.violation.kind === 'liveness';
  let base = recorded.schedule;
  let runs = 0;
  const attempt = (decisions: readonly Decision[]): readonly Decision[] | null => {
    runs++;
    const simulation = simulate({ peer, ...withDecisions(base, decisions, heals) });
    simulation.run();
    const { violation } = simulation;
    if (violation === null || signatureOf(violation) !== signature) return null;
    return decisionsOf(simulation)!.applied;
  };
  const calm = withoutLatency(base);
  const before = base;
  base = calm;
  let current = attempt(recorded.schedule.decisions!);
  if (current === null) {
    base = before;
    current = attempt(recorded.schedule.decisions!);
  }
  if (current === null) return null;
  for (let parts = 2; parts <= current.length * 2 && current.length > 1;) {
    const found = reduce(current, Math.min(parts, current.length), attempt, () => runs < maxRuns);
    if (found !== null) {
      current = found.decisions;
      parts = found.complement ? Math.max(parts - 1, 2) : 2;
    } else if (parts >= current.length || runs >= maxRuns) break;
    else parts = Math.min(parts * 2, current.length);
  }
  return { decisions: current, runs };
}

function withoutLatency(schedule: Schedule): Schedule {
  const { disk, service } = schedule.config;
  const config = {
    ...schedule.config,
    disk: { ...disk, writeMinUs: 0, writeMaxUs: 0 },
    service: { ...service, applyMinUs: 0, applyMaxUs: 0 },
  };
  return { ...schedule, config };
}

/** One round of ddmin: tries each subset alone, then each complement. */
function reduce(
  current: readonly Decision[],
  parts: number,
  attempt: (decisions: readonly Decision[]) => readonly Decision[] | null,
  hasBudget: () => boolean,
): { readonly decisions: readonly Decision[]; readonly complement: boolean } | null {
  const cuts = Array.from({ length: parts + 1 }, (_, i) =>
    Math.floor((current.length * i) / parts),
  );
  for (const complement of [false, true]) {
    if (parts === 2 && complement) break;
    for (let i = 0; i < parts; i++) {
      if (!hasBudget()) return null;
      const from = cuts[i]!;
      const to = cuts[i + 1]!;
      const tried = complement
        ? [...current.slice(0, from), ...current.slice(to)]
        : current.slice(from, to);
      const left = attempt(tried);
      if (left !== null && left.length < current.length) return { decisions: left, complement };
    }
  }
  return null;
}
