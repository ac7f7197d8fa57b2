/**
 * Shrinks the outline of a run instead of its decisions. This removes what no removal of decisions
 * can: a leadership in the middle of the run, a server that quorums relied on, or an option such as
 * PreVote that changes every exchange. It also gets a very long run down in a few short ones.
 */
import { NONE, type OptionValues, type PeerId } from '../../contract/peer.ts';
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../sim/schedule/config.ts';
import { renameGoal, type Goal } from './outline.ts';
import { withPeers } from './rename.ts';
import type { Candidate, Failing, Offers } from './trial.ts';

interface Plot {
  readonly goals: readonly Goal[];
  readonly config: SimulationConfig;
}

/** Longer outlines are tried only by their ends. */
const MAX_GOALS = 256;
/** The smallest cluster in which a server can be left out, and the tries to fit a run into it. */
export const SMALL_CLUSTER = 3;
const CASTINGS = 100;
/** The highest probability that a sample keeps a goal. */
const MAX_KEPT_PPM = 800_000;

/** How many random outlines to offer. Each is read again before every try, so it may shrink with the run. */
export interface Tries {
  /** Selections of a few goals. */
  readonly samples: number;
  /** Mutants in a row that may gain nothing, once an outline has failed. */
  readonly patience: number;
}

/**
 * Offers outlines derived from `goals`, the outline of `start`. `plainOptions` holds the simplest
 * value of each option that has one.
 */
export function* replot(
  start: Failing,
  goals: readonly Goal[],
  plainOptions: OptionValues,
  seed: Seed,
  limits: Tries,
): Offers {
  const draw = new Sequence(seed, 'replot');
  const openings = openingsOf(goals, start.schedule.config, plainOptions);
  let plot: Plot | undefined;
  let best: Failing | null = null;
  const elections = (each: Plot): number => each.goals.filter((goal) => goal.do === 'elect').length;
  // An enactment makes up a missing election, but other changes need to see it.
  const hasFewerElections = (next: Plot): boolean => elections(next) < elections(plot!);
  /** Moves to `next` if it fails with fewer servers, or in no more decisions. */
  function* attempt(next: Plot): Generator<Candidate, boolean, Failing | null> {
    const found = yield { base: start, decisions: [], ...next };
    if (found === null) return false;
    const isSmaller = next.config.peers < (plot?.config.peers ?? Infinity);
    if (
      !isSmaller &&
      found.decisions.length + Number(hasFewerElections(next)) > best!.decisions.length
    )
      return false;
    [plot, best] = [next, found];
    return true;
  }
  for (const opening of openings) if (yield* attempt(opening)) break;
  for (let tries = 0; tries < limits.samples && goals.length > 0; tries++) {
    yield* attempt(sample(draw, draw.pick(openings), plainOptions));
  }
  if (plot === undefined) return;
  const current = (): Plot => plot!;
  const length = (): number => best!.decisions.length;
  function* reduce(): Offers {
    for (let size = current().goals.length >> 1; size >= 1; size >>= 1) {
      for (let end = current().goals.length; end > 0; end -= size) {
        const from = Math.max(0, end - size);
        yield* attempt({ ...current(), goals: current().goals.toSpliced(from, end - from) });
      }
    }
    for (let tries = 0; tries < CASTINGS && current().config.peers > SMALL_CLUSTER; tries++) {
      yield* attempt(withFewerServers(draw, current(), SMALL_CLUSTER));
    }
  }
  for (let before = Infinity; length() !== before;) {
    before = length();
    yield* reduce();
    for (let idle = 0; idle < limits.patience && length() === before; idle++) {
      yield* attempt(mutant(draw, current(), plainOptions));
    }
  }
}

/** Ever longer ends of the outline, each with plain options, with the original ones and with a slow disk. */
function openingsOf(goals: readonly Goal[], given: SimulationConfig, plain: OptionValues): Plot[] {
  const { disk, service, raft } = given;
  const config = {
    ...given,
    disk: { ...disk, writeMinUs: 0, writeMaxUs: 0 },
    service: { ...service, applyMinUs: 0, applyMaxUs: 0 },
  };
  const { maxEntriesPerMessage, maxInflight } = CALM_CONFIG.raft;
  const roomy = { ...config, raft: { ...raft, maxEntriesPerMessage, maxInflight } };
  const slow = withOptions({ ...roomy, disk }, plain);
  const configs = [withOptions(roomy, plain), config, ...(disk.writeMaxUs > 0 ? [slow] : [])];
  // Of many requests and crashes, usually only the last few matter.
  const outlines = [goals, thinned(goals)];
  const plots: Plot[] = [];
  for (let length = 16; length <= MAX_GOALS; length *= 2) {
    for (const each of outlines) {
      if (length > 16 && each.length <= length / 2) continue;
      plots.push(...configs.map((world) => ({ goals: each.slice(-length), config: world })));
    }
  }
  return plots;
}

/** Keeps only the last goal of each kind and server between two elections. */
function thinned(goals: readonly Goal[]): Goal[] {
  const seen = new Set<string>();
  const committers = new Set<PeerId>();
  const kept: Goal[] = [];
  for (const goal of goals.toReversed()) {
    if (goal.do === 'elect') for (const set of [seen, committers]) set.clear();
    const kind = goal.do === 'decide' ? kindOfAction(goal) : goal.do === 'elect' ? '' : goal.other;
    // A request that is committed differs from a later one that is not.
    const isCommitted = goal.do === 'decide' && committers.has(goal.node);
    if (goal.do === 'commit') committers.add(goal.node);
    const key = `${goal.do} ${goal.node} ${kind} ${isCommitted}`;
    if (!seen.has(key)) kept.push(goal);
    else kept[kept.length - 1] = delayed(kept.at(-1)!, goal.afterUs);
    seen.add(key);
  }
  return kept.toReversed();
}

function delayed(goal: Goal, byUs: number): Goal {
  return { ...goal, afterUs: goal.afterUs + byUs };
}

function kindOfAction({ decision }: Extract<Goal, { do: 'decide' }>): string {
  if (decision.do === 'deliver') return decision.says ?? decision.kind;
  return decision.do === 'ask' ? JSON.stringify(decision.request) : decision.do;
}

function withOptions(config: SimulationConfig, options: OptionValues): SimulationConfig {
  if (Object.keys(options).length === 0) return config;
  return { ...config, options: { ...config.options, ...options } };
}

/** Keeps a few goals, in their order. A failure rarely needs more, however long its run is. */
function sample(draw: Sequence, { goals, config }: Plot, plainOptions: OptionValues): Plot {
  const counts = new Map<string, number>();
  for (const goal of goals) counts.set(kindOf(goal), (counts.get(kindOf(goal)) ?? 0) + 1);
  // Every kind gets about the same share, so that a rare one is not crowded out.
  const perKindPpm = draw.int(1, 6) * 500_000;
  const kept = goals.filter((goal, at) => {
    const ppm = at === goals.length - 1 ? Infinity : perKindPpm / counts.get(kindOf(goal))!;
    return draw.chance(Math.floor(Math.min(ppm, MAX_KEPT_PPM)));
  });
  const varied = kept.map((goal) => {
    if ((goal.do !== 'send' && goal.do !== 'exchange') || draw.chance(700_000)) return goal;
    return { ...goal, do: goal.do === 'send' ? 'exchange' : 'send' } as const;
  });
  const plot = { goals: varied, config };
  if (config.peers > SMALL_CLUSTER && draw.chance(500_000)) {
    return withFewerServers(draw, plot, SMALL_CLUSTER);
  }
  return draw.chance(300_000) ? mutant(draw, plot, plainOptions) : plot;
}

function kindOf(goal: Goal): string {
  return goal.do === 'decide' ? goal.decision.do : goal.do;
}

/** Applies one to three random changes. */
function mutant(draw: Sequence, start: Plot, plainOptions: OptionValues): Plot {
  let plot = start;
  for (let changes = draw.int(1, 3); changes > 0 && plot.goals.length > 0; changes--) {
    plot = draw.pick(CHANGES)(draw, plot, plainOptions);
  }
  return plot;
}

type Change = (draw: Sequence, plot: Plot, plainOptions: OptionValues) => Plot;

const anyGoal = (draw: Sequence, { goals }: Plot): number => draw.int(0, goals.length - 1);

const cut: Change = (draw, plot) => ({
  ...plot,
  goals: plot.goals.toSpliced(anyGoal(draw, plot), draw.pick([1, 1, 1, 2, 3])),
});

const move: Change = (draw, plot) => {
  const at = anyGoal(draw, plot);
  return {
    ...plot,
    goals: plot.goals.toSpliced(at, 1).toSpliced(anyGoal(draw, plot), 0, plot.goals[at]!),
  };
};

/** Swaps two servers in one goal, or from it on. */
const recast: Change = (draw, plot) => {
  const from = anyGoal(draw, plot);
  const goal = plot.goals[from]!;
  const a = 'other' in goal && goal.other > 0 ? goal.other : goal.node;
  const b = draw.int(1, plot.config.peers);
  const to = draw.chance(500_000) ? from : Infinity;
  const nameOf = (id: PeerId): PeerId => (id === a ? b : id === b ? a : id);
  const goals = plot.goals.flatMap((each, at) =>
    at < from || at > to ? each : (renameGoal(each, nameOf) ?? []),
  );
  return { ...plot, goals };
};

const dropServers: Change = (draw, plot) => {
  const { peers } = plot.config;
  return peers <= 2 ? plot : withFewerServers(draw, plot, peers - (peers > 3 ? draw.int(1, 2) : 1));
};

/** Keeps `peers` servers. They take over the goals of the others. */
function withFewerServers(draw: Sequence, plot: Plot, peers: number): Plot {
  const { config } = plot;
  const ids = draw.shuffle(Array.from({ length: config.peers }, (_, i) => i + 1));
  const last = plot.goals.at(-1);
  const victim = last !== undefined && 'other' in last ? last.other : last?.node;
  const kept = ids
    .toSorted((a, b) => Number(b === victim) - Number(a === victim))
    .slice(0, peers)
    .toSorted((a, b) => a - b);
  const heirs = new Map(ids.map((id) => [id, kept.indexOf(id) + 1 || draw.int(1, peers)]));
  // What happens to a bystander need not happen to its heir.
  const isBystander = (goal: Goal): boolean =>
    goal.do === 'decide'
      ? !goal.asLeader && !kept.includes(goal.node)
      : goal.do !== 'elect' && goal.do !== 'commit' && !kept.includes(goal.other);
  let goals = draw.chance(700_000) ? plot.goals.filter((goal) => !isBystander(goal)) : plot.goals;
  // A small cluster can spare no server, and every copy of an entry changes who can be elected.
  if (draw.chance(500_000)) goals = goals.filter((goal) => !isOutage(goal));
  if (draw.chance(500_000)) {
    goals = goals.filter((goal) => goal === last || !isCopy(goal) || draw.chance(300_000));
  }
  if (draw.chance(500_000)) {
    const elections = goals.filter((goal, at) => goal.do === 'elect' && at > 0);
    const dropped = elections.length === 0 ? null : draw.pick(elections);
    goals = goals.filter((goal) => goal !== dropped);
  }
  const renamed = goals.flatMap((goal) => renameGoal(goal, (id) => heirs.get(id)!) ?? []);
  // The role of the last follower may have passed to any server, so serve them all.
  const end = renamed.at(-1);
  if (end?.do === 'replicate' || end?.do === 'announce') {
    const others = kept.map((_, i) => i + 1).filter((id) => id !== end.other);
    renamed.push(...others.map((other) => ({ ...end, other })));
  }
  return {
    goals: draw.chance(500_000) ? withSuccessorsHelping(renamed) : renamed,
    config: withPeers(config, peers, (id) => kept.indexOf(id) + 1 || undefined),
  };
}

function isCopy(goal: Goal): boolean {
  return goal.do === 'replicate' || goal.do === 'announce';
}

function isOutage(goal: Goal): boolean {
  return goal.do === 'decide' && ['crash', 'restart'].includes(goal.decision.do);
}

/** In a small cluster, a server can win an election only if it helped with the last commit. */
function withSuccessorsHelping(goals: readonly Goal[]): Goal[] {
  return goals.map((goal, at) => {
    if (goal.do !== 'commit') return goal;
    const successor = goals.slice(at).find((each) => each.do === 'elect');
    return { ...goal, other: successor?.node ?? NONE };
  });
}

const simplifyOption: Change = (draw, plot, plainOptions) => {
  const left = Object.entries(plainOptions).filter(
    ([name, value]) => plot.config.options?.[name] !== value,
  );
  if (left.length === 0) return cut(draw, plot, plainOptions);
  return { ...plot, config: withOptions(plot.config, Object.fromEntries([draw.pick(left)])) };
};

const CHANGES: readonly Change[] = [
  cut,
  cut,
  cut,
  move,
  recast,
  recast,
  dropServers,
  simplifyOption,
];
