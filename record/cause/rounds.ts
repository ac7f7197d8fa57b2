/**
 * Selects the steps that show a stall: one round of each exchange that goes on without progress. A round
 * follows messages and writes from its first step, until a step resembles one that is already shown.
 */
import type { Effect, PeerId } from '../../contract/peer.ts';
import { fieldsOf } from '../../lib/values/raft-fields.ts';
import type { EventName, RunMessage } from '../recorder/run-event.ts';
import { traceCalm } from './calm.ts';
import { asks } from './replies.ts';
import { scopeOf, timerFamily, type StallScope } from './stall.ts';
import {
  changesRole,
  inputOf,
  requestIn,
  stepsDown,
  type ServerStep,
  type Steps,
} from './steps.ts';
import { groupsOf } from '../../lib/arrays.ts';

export interface Round {
  /** Whether it begins with the awaited request, repeats, or leads to a step that disturbed the cluster. */
  readonly kind: 'request' | 'repetition' | 'disturbance';
  /** There is at least one step, and they are in order. */
  readonly steps: readonly ServerStep[];
}

/** In a lab test, the end of a server's sleep is an event of the simulator itself. */
const WAKING_EVENTS: ReadonlySet<EventName> = new Set(['timer', 'client', 'note']);
export const MIN_REPEATS = 3;
const MAX_ROUND_STEPS = 8;
/** A round counts as whole if the run shows this many generations of its consequences. */
const WHOLE_DEPTH = 3;
/** At most this many rounds are compared in the search for a typical one, and for an early one. */
const MAX_COMPARED = 30;
/** A server continues its work after a write or a pause within this many events. */
const MAX_PAUSE_EVENTS = 200;

/** Returns the rounds of a run that has stalled. The first says most about the violation. */
export function roundsOf(steps: Steps): Round[] {
  return new RoundFinder(steps).find();
}

class RoundFinder {
  private readonly steps: Steps;
  private readonly scope: StallScope;
  private readonly rounds: Round[] = [];

  constructor(steps: Steps) {
    this.steps = steps;
    this.scope = scopeOf(steps);
  }

  find(): Round[] {
    const { servers, lacksLeader, since } = this.scope;
    const stuck = this.namedRequest();
    if (stuck !== undefined) this.add('request', stuck);
    // A request from before the wait may hold up the later ones.
    if (stuck === undefined || stuck.number < since)
      for (const alike of this.requests().slice(-2)) this.add('request', this.exampleOf(alike));
    // If no election succeeds, it matters less how the last leader fell.
    const isElection = ['no-leader', 'leader-lost'].includes(this.steps.recording.violation!.code);
    if (!isElection) this.addDisturbance();
    for (const id of servers) {
      for (const alike of this.repetitionsAt(id).slice(0, lacksLeader ? 2 : 1))
        this.add('repetition', this.exampleOf(alike));
    }
    if (isElection) this.addDisturbance();
    return this.rounds;
  }

  private add(kind: Round['kind'], first: ServerStep): void {
    const shown = this.rounds.flatMap((round) => round.steps);
    const steps = this.follow(first, shown);
    // A timer that only begins an exchange which is already shown adds nothing.
    const isShown = kind === 'repetition' && shown.length > 0 && this.after(first).length > 0;
    if (steps.length > Number(isShown)) this.rounds.push({ kind, steps });
  }

  /**
   * The arrival of the request that the violation names. It may precede the wait, as a read does that accompanies
   * a membership change. Baselines store identities, so those depend only on the requests of the wait.
   */
  private namedRequest(): ServerStep | undefined {
    const { steps, scope } = this;
    const { request } = steps.recording.violation!.facts;
    if (typeof request !== 'string' || steps.isForIdentity) return undefined;
    return steps.of(scope.asked).findLast((step) => asks(step, request));
  }

  /** The awaited requests, grouped by what became of them. The latest group comes last. */
  private requests(): (readonly ServerStep[])[] {
    const { since, request, asked, main } = this.scope;
    const all = this.steps.all.filter(
      (step) => step.number >= since && request !== undefined && requestIn(step)?.type === request,
    );
    const role = this.steps.finalView(asked)?.role;
    const ofAsked = all.filter(({ node }) => node === asked);
    const own = ofAsked.filter(({ before }) => before.role === role);
    const ofLeaders = all.filter(({ before }) => before.role === 'leader');
    // A follower may have changed its role since, and wrong redirections may keep a client from any leader.
    const choices = this.steps.isForIdentity
      ? [own, ofLeaders]
      : [own, asked === main ? [] : ofAsked, ofLeaders, all];
    const chosen = choices.find(({ length }) => length > 0) ?? [];
    return groupsOf(chosen, shapeOf).toSorted((a, b) => a.at(-1)!.number - b.at(-1)!.number);
  }

  /** Adds the step that ended the last leadership or a calm period, after those whose messages led to it. */
  private addDisturbance(): void {
    const { steps, scope } = this;
    const violation = steps.recording.violation!;
    const disturbs = (step: ServerStep): boolean =>
      violation.code === 'term-raised'
        ? step.node === scope.asked && step.after.term > step.before.term
        : scope.lacksLeader && stepsDown(step);
    const [inCalm] = traceCalm(steps, violation) ?? [];
    let step = inCalm ? steps.at(inCalm.event) : steps.all.findLast(disturbs);
    const path: ServerStep[] = [];
    while (step !== undefined && step.number >= scope.since && path.length <= WHOLE_DEPTH) {
      path.unshift(step);
      step = steps.senderOf(step.arrived);
    }
    const added = path.filter((each) => !this.rounds.some((round) => round.steps.includes(each)));
    if (added.length > 0) this.rounds.push({ kind: 'disturbance', steps: added });
  }

  /** The timers of a server that still fire, or its messages in a livelock. Those of a leader come first. */
  private repetitionsAt(id: PeerId): (readonly ServerStep[])[] {
    const { steps, scope } = this;
    const { events, violation } = steps.recording;
    const begins = ({ event, arrived }: ServerStep): boolean =>
      violation!.code === 'livelock'
        ? id === scope.asked && arrived?.from === violation!.facts['from']
        : WAKING_EVENTS.has(event.name);
    const isRecent = ({ event }: ServerStep): boolean =>
      2 * event.timeUs >= events[scope.since]!.timeUs + events[steps.end - 1]!.timeUs;
    const acts = ([first]: readonly ServerStep[]): number => Number(this.after(first!).length > 0);
    const rank = (alike: readonly ServerStep[]): number =>
      acts(alike) + (alike[0]!.before.role === 'leader' ? 2 : 0);
    const groups = groupsOf(steps.of(id, scope.since).filter(begins), shapeOf)
      .filter((alike) => alike.length >= MIN_REPEATS && isRecent(alike.at(-1)!))
      .toSorted((a, b) => rank(b) - rank(a) || b.length - a.length);
    // A follower's ticks do nothing while it has a leader.
    return groups.filter(
      (alike, at) => acts(alike) > 0 || (at === 0 && (scope.lacksLeader || id === scope.main)),
    );
  }

  /**
   * Returns the first of `alike` after the last progress whose round is like most of the last ones. Lines are
   * found by repeating the run, which can then stop early.
   */
  private exampleOf(alike: readonly ServerStep[]): ServerStep {
    const isWhole = (step: ServerStep | undefined, depth: number): boolean =>
      step !== undefined &&
      (depth === 0 || this.after(step).every((each) => isWhole(each, depth - 1)));
    const outline = (first: ServerStep): string =>
      this.follow(first, []).map(shapeOf).toSorted().join();
    const whole = alike.slice(-MAX_COMPARED).filter((step) => isWhole(step, WHOLE_DEPTH));
    const [typical = alike] = groupsOf(whole.slice(whole.length >> 1), outline).toSorted(
      (a, b) => b.length - a.length,
    );
    const last = typical.at(-1)!;
    const wanted = outline(last);
    const { awaitsPartner, partner, lacksLeader } = this.scope;
    const progress = (awaitsPartner ? this.steps.of(partner!) : this.steps.all).findLast(
      ({ before, after }) =>
        before.commitIndex !== after.commitIndex || (!lacksLeader && before.role !== after.role),
    );
    const settled = alike.filter(({ number }) => number > (progress?.number ?? -1));
    return settled.slice(0, MAX_COMPARED).find((step) => outline(step) === wanted) ?? last;
  }

  private follow(first: ServerStep, shown: readonly ServerStep[]): ServerStep[] {
    const shapes = new Set(shown.map(shapeOf));
    const round: ServerStep[] = [];
    for (const queue = [first]; queue.length > 0 && round.length < MAX_ROUND_STEPS;) {
      const step = queue.shift()!;
      if (shapes.has(shapeOf(step))) continue;
      shapes.add(shapeOf(step));
      round.push(step);
      queue.push(...this.after(step).filter((each) => each !== undefined));
    }
    return round.toSorted((a, b) => a.number - b.number);
  }

  /** The steps that receive the messages of a step or continue its work. A lost message gives undefined. */
  private after(step: ServerStep): (ServerStep | undefined)[] {
    const { steps, scope } = this;
    const received = scope.servers
      .flatMap((id) => steps.sentBy(step.number).filter(({ to }) => to === id))
      .map((message) => steps.receiverOf(message));
    const next = continuationOf(steps, step);
    // A write beside a message needs no row, unless it has effects or a leader fails to count it.
    const onlyReleases =
      received.length > 0 && next?.event.effects.length === 0 && !omitsOwnCopy(next);
    return next === undefined || onlyReleases ? received : [...received, next];
  }
}

function omitsOwnCopy({ node, after: { role, progress, log } }: ServerStep): boolean {
  return role === 'leader' && (progress?.[node]?.matchIndex ?? Infinity) < log.lastIndex;
}

/** The step in which the last write of `step` finishes, or in which its server sends what it has deferred. */
export function continuationOf(steps: Steps, step: ServerStep): ServerStep | undefined {
  const { node, number, event, arrived, meaning } = step;
  const later = steps.of(node, number + 1, number + MAX_PAUSE_EVENTS);
  if (!steps.showsLog && meaning !== null && steps.sentBy(number).length === 0) {
    // The handler of a hosted program may pause, and return in a later step.
    const isReply = (each: RunMessage): boolean =>
      each.to === arrived!.from &&
      steps.meaningOf(each) === `${meaning.replace(/ request$/, '')} reply`;
    const answer = later.find((each) => steps.sentBy(each.number).some(isReply));
    if (answer !== undefined) return answer;
  }
  const token = event.effects.findLast((each) => 'token' in each)?.token;
  if (token !== undefined)
    return later.find(
      ({ event: { name, happened } }) => name === 'persisted' && happened.ordinal >= token,
    );
  return steps.setsTimer(step, 'flush')
    ? later.find((each) => steps.timerOf(each) === 'flush')
    : undefined;
}

/** The effects of a step. In a lab test, a server sends its messages without returning any. */
export function effectsOf({ event: { name, node, effects, sent } }: ServerStep): readonly Effect[] {
  // A finished write releases the messages of earlier steps.
  if (name === 'persisted' || effects.some(({ type }) => type === 'send')) return effects;
  const own = sent.filter(({ from }) => from === node);
  return [
    ...effects,
    ...own.map(({ to, message }): Effect => ({ type: 'send', to, message, requires: 0 })),
  ];
}

/** Two steps resemble each other if they agree in role, and in the types and flags of their input and effects. */
function shapeOf(step: ServerStep): string {
  const effects = effectsOf(step).flatMap((each) =>
    each.type === 'log' ? [] : each.type === 'send' ? flagsOf(each.message) : each.type,
  );
  return [step.after.role, inputKindOf(step), ...[...new Set(effects)].toSorted()].join('|');
}

function inputKindOf(step: ServerStep): string {
  const { arrived, event } = step;
  if (arrived !== null) return flagsOf(arrived.message);
  return event.name === 'timer' ? timerFamily(event.what) : (requestIn(step)?.type ?? event.name);
}

/** A host may wrap the user's message in an envelope. */
function flagsOf(message: object, depth = 1): string {
  return fieldsOf(message)
    .flatMap(([name, value]) => {
      if (name === 'type' || name === 'method' || typeof value === 'boolean') return String(value);
      const isPart = depth > 0 && typeof value === 'object' && value && !Array.isArray(value);
      return (isPart && flagsOf(value, depth - 1)) || [];
    })
    .join(' ');
}

/** The steps that every view of a stall shows. */
export interface StallOutline {
  readonly rounds: readonly Round[];
  /** The last step that made a candidate or a leader, and the last that changed any role, if that is a later one. */
  readonly roleChanges: readonly ServerStep[];
  /** What repeats, in one sentence without a full stop. It is undefined if nothing does. */
  readonly repeats: string | undefined;
  /** The step to look at first: the end of the repeating round, or the change of a role. */
  readonly focus: ServerStep | undefined;
}

export function outlineOf(steps: Steps): StallOutline {
  const all = roundsOf(steps);
  const repetition = all.find(({ kind }) => kind === 'repetition');
  // Where a single step has done the harm, the further exchanges are those of a healthy cluster.
  const isDisturbed = all[0]?.kind === 'disturbance';
  const rounds = all.filter((it) => !isDisturbed || it.kind !== 'repetition' || it === repetition);
  // Elections that go on for ever have no last step, so they count only up to the rounds that stand for them.
  const isEndless = rounds.some((it) => it.kind === 'repetition' && it.steps.some(changesRole));
  const end = isEndless ? Math.max(...rounds.map((it) => it.steps.at(-1)!.number)) : Infinity;
  const changes = steps.all.filter((step) => step.number <= end && changesRole(step));
  const rise = changes.findLast(({ after }) => after.role !== 'follower');
  const roleChanges = [...new Set([rise, changes.at(-1)])].filter((each) => each !== undefined);
  // The round of a request stands for the exchanges that resemble it.
  const round = repetition ?? all.find((it) => it.kind === 'request' && describeCount(steps, it));
  const first = round?.steps[0];
  const repeats =
    first &&
    (describeCount(steps, round) ??
      `n${first.node} keeps handling ${inputOf(first)}, as in #${first.number}`);
  const last = round && endOf(steps, round);
  // Leaders that keep changing are deposed again and again, so the exchange between those steps says more.
  const isRecurring = steps.recording.violation!.code === 'leaders-change' && last?.arrived != null;
  const focus = isDisturbed && !isRecurring ? all[0]!.steps.at(-1) : (last ?? changes.at(-1));

  return { rounds, roleChanges, repeats, focus };
}

/** The last receipt between the two servers that the stall is about, or else a round's last receipt, change of role or step. */
function endOf(steps: Steps, round: Round): ServerStep {
  const { partner } = scopeOf(steps);
  const receipts = round.steps.filter(({ arrived }) => arrived !== null);
  const ofPartner = receipts.findLast(
    ({ node, arrived }) => node === partner || arrived!.from === partner,
  );
  return ofPartner ?? receipts.at(-1) ?? round.steps.findLast(changesRole) ?? round.steps.at(-1)!;
}

/** Counts the messages like the one that ends a round, by sender and kind. Returns null if there are few. */
function describeCount(steps: Steps, round: Round): string | null {
  const last = endOf(steps, round);
  if (last.arrived === null) return null;
  const { from, kind } = last.arrived;
  const alike = steps
    .of(last.node)
    .filter(({ arrived }) => arrived?.from === from && arrived.kind === kind);
  if (alike.length < MIN_REPEATS) return null;
  // The earlier ones led to progress, as the sender or the receiver has stored or applied more since.
  const progress = [last.node, from]
    .flatMap((id) => steps.of(id, 0, last.number - 1))
    .filter(
      ({ before, after }) =>
        before.lastApplied !== after.lastApplied || before.log.lastIndex !== after.log.lastIndex,
    );
  const vain = alike.filter(({ number }) => progress.every((each) => each.number < number));
  return `n${last.node} receives ${kind} from n${from} ${vain.length} times, from #${vain[0]!.number} to #${alike.at(-1)!.number}, as in #${last.number}`;
}

/** The part of a stall's identity that follows its symptom: where the first round ends, and what lags. */
export function stallKeyOf(steps: Steps): string {
  const round = roundsOf(steps)[0]?.steps ?? [];
  const receipts = round.filter(({ arrived }) => arrived !== null);
  const unanswered = receipts.filter(
    (step) => steps.sentBy(step.number).length === 0 && continuationOf(steps, step) === undefined,
  );
  const ends = unanswered.length > 0 ? unanswered : round.slice(0, 1);
  const scope = scopeOf(steps);
  // The order of arrivals differs between the runs of one bug, and so do the flags of replication.
  const [end = 'silence'] = ends
    .map((step) => (!scope.lacksLeader && step.arrived?.message.type) || inputKindOf(step))
    .toSorted();
  return [end, lagOf(steps, scope)].filter(Boolean).join(', ');
}

/** The first index of the partner that is behind that of the leader. */
function lagOf(steps: Steps, { main, partner, lacksLeader }: StallScope): string | null {
  const [leader, other] = [steps.finalView(main), steps.finalView(partner ?? main)];
  if (lacksLeader || leader === null || other === null) return null;
  const { lastIndex, lastTerm } = leader.log;
  if (other.log.lastIndex < lastIndex || other.log.lastTerm < lastTerm) return 'log lags';
  if (((partner && leader.progress?.[partner]?.matchIndex) ?? lastIndex) < lastIndex)
    return 'match lags';
  return other.commitIndex < leader.commitIndex ? 'commit lags' : null;
}
