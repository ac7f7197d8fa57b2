/** One recorded decision as a goal: the moves that may bring it about, and how near an attempt has come. */
import type { PeerId } from '../../contract/peer.ts';
import { storeValue } from '../../lib/values/stored-value.ts';
import type { DecisionFacts, RunFacts, ServerFacts } from '../../sim/schedule/decision-facts.ts';
import { decisionNode, type Decision } from '../../sim/schedule/decision.ts';
import type { Arrival } from '../../sim/scheduler/choice.ts';
import type { Script } from '../scripted-scheduler.ts';
import { NEW_SERVER, serverFacts } from './server-facts.ts';
import { MAX_REPEATS, type Follower } from './follower.ts';
import { compareMessages } from './likeness.ts';

/** The most messages or timers that are tried in place of the recorded one. */
const MAX_CANDIDATES = 3;

/** Something that can happen in place of the recorded decision. */
interface Candidate {
  readonly decision: Decision;
  /** This is set if nothing shows that its kind or timer is the recorded one under a new name. */
  readonly guess?: string | undefined;
  readonly differences: readonly string[];
}

/** A move takes a candidate, or further steps. */
export type Move = Candidate | ((run: Follower) => Script);

export interface Attempt {
  /** Copies all decisions from the start of the run. */
  readonly decisions: () => readonly Decision[];
  /** Attempts for one goal have the same key if they have the same decisions. */
  readonly key: string;
  readonly taken: Candidate | null;
  /** The servers when the goal began, and now. */
  readonly before: readonly ServerFacts[];
  readonly servers: readonly ServerFacts[];
  /** These numbers are compared in order, and are all 0 if the attempt is as recorded. */
  readonly cost: readonly number[];
  /** Whether the last move has enabled a better candidate. */
  readonly isPromising: boolean;
  /** The first move is the plain one. */
  readonly moves: readonly Move[];
}

export interface Outcome {
  /** Whether the decision has happened, or something in its place. */
  readonly isTaken: boolean;
  /** Whether all servers were as recorded before it. This is false if the file has no facts. */
  readonly isPrepared: boolean;
  /** Whether its server is as recorded after it. Without facts, the message must be as recorded. */
  readonly isAsRecorded: boolean;
}

/** The choices that a file does not settle, so that each needs an adaptation of its own. */
export interface Manner {
  /** Whether a new timer that defers work fires at once, as if the peer did not batch. */
  readonly flushes: boolean;
  /** Whether each recorded timer is fired until its server acts. */
  readonly insists: boolean;
}

/** What the goals of one adaptation share. */
interface Course extends Manner {
  /** The kinds and timers that the file names. */
  readonly names: ReadonlySet<string>;
  /** The guesses and differences that no search could avoid. They are taken for the peer's new ways. */
  readonly accepted: Set<string>;
  hasFlushed: boolean;
}

export function byCost(a: Pick<Attempt, 'cost'>, b: Pick<Attempt, 'cost'>): number {
  return a.cost.map((each, at) => each - b.cost[at]!).find(Boolean) ?? 0;
}

/** Returns a name such as `timer election`, which does not depend on the servers. */
export function nameOf(decision: Decision): string {
  if (decision.do === 'timeout') return `timer ${decision.timer}`;
  return decision.do === 'deliver' ? `message ${decision.kind}` : decision.do;
}

/** Writes and applies are no inputs of a scenario: a changed peer may need more or fewer of them. */
export function isInput(decision: Decision): boolean {
  return decision.do !== 'persist' && decision.do !== 'apply';
}

/** A peer may send heartbeats as empty appends, or stop doing so. */
function familyOf(meaning: string | null | undefined): string | null {
  return meaning === 'heartbeat' ? 'append' : (meaning ?? null);
}

function single(decision: Decision): Move {
  return function* (): Script {
    yield decision;
  };
}

export class Goal {
  readonly course: Course;
  private readonly decision: Decision;
  private readonly facts: DecisionFacts;
  private readonly node: PeerId;
  /** The recorded servers before and after the decision. One that has had no decision yet is missing. */
  private readonly was: readonly ServerFacts[];
  private readonly wanted: readonly ServerFacts[];
  /** The recorded time of the previous decision. */
  private readonly sinceUs: number;

  private constructor(course: Course, decision: Decision, facts: DecisionFacts, last?: Goal) {
    this.course = course;
    this.decision = decision;
    this.facts = facts;
    this.node = decisionNode(decision);
    this.was = last?.wanted ?? [];
    const wanted = this.was.slice();
    if (facts.changes)
      wanted[this.node] = { ...(wanted[this.node] ?? NEW_SERVER), ...facts.changes };
    this.wanted = wanted;
    this.sinceUs = last?.decision.atUs ?? last?.sinceUs ?? 0;
  }

  static listOf(
    decisions: readonly Decision[],
    facts: RunFacts | undefined,
    manner: Manner,
  ): Goal[] {
    const names = new Set(decisions.map(nameOf));
    const course = { ...manner, names, accepted: new Set<string>(), hasFlushed: false };
    let last: Goal | undefined;
    return decisions.map((each) => (last = new Goal(course, each, facts?.get(each) ?? {}, last)));
  }

  begin(run: Follower): Attempt {
    return this.assess(run, null, null);
  }

  *attempt(run: Follower, from: Attempt, move: Move): Generator<Decision, Attempt, void> {
    if (typeof move === 'function') yield* move(run);
    else if (this.course.insists && move.decision.do === 'timeout')
      yield* run.expire(move.decision);
    else yield this.timed(run, move.decision);
    const taken = typeof move === 'function' ? from.taken : move;
    for (const id of this.involved) yield* this.settle(run, id, taken !== null);
    return this.assess(run, from, taken);
  }

  /** Ends the goal with its best attempt. */
  conclude({ taken, before, servers }: Attempt): Outcome {
    const { guess, differences = [] } = taken ?? {};
    for (const each of [guess ?? [], differences].flat()) this.course.accepted.add(each);
    const { node } = this;
    const hasFacts = this.facts.changes !== undefined;
    const isTaken = taken !== null || this.isOptional;
    return {
      isTaken,
      isPrepared: hasFacts && before.every((each, id) => isAlike(this.was[id], each)),
      isAsRecorded: hasFacts
        ? isAlike(this.wanted[node], servers[node])
        : isTaken && differences.length === 0,
    };
  }

  private get isOptional(): boolean {
    return !isInput(this.decision);
  }

  private get involved(): readonly PeerId[] {
    return this.decision.do === 'deliver' ? [this.decision.from, this.node] : [this.node];
  }

  /** Keeps the recorded gap to the previous decision, even if added steps have taken time. */
  private timed({ nowUs }: Follower, decision: Decision): Decision {
    const { atUs } = this.decision;
    return atUs === undefined
      ? decision
      : { ...decision, atUs: atUs + Math.max(0, nowUs - this.sinceUs) };
  }

  private isNew(decision: Decision): boolean {
    return !this.course.names.has(nameOf(decision));
  }

  /** Finishes the work that the recorded server did not have, or had finished. */
  private *settle(run: Follower, node: PeerId, isTaken: boolean): Script {
    const { isWriting, isApplying } =
      (isTaken || this.isOptional ? this.wanted : this.was)[node] ?? {};
    for (let left = MAX_REPEATS; left > 0; left--) {
      const deferrals = run
        .timeouts(node)
        .filter((each) => this.isNew(each) && run.isDeferral(each));
      const work: Decision[] = [
        ...(isWriting === false ? [{ do: 'persist', node } as const] : []),
        ...(isApplying === false ? [{ do: 'apply', node } as const] : []),
        ...(this.course.flushes ? deferrals : []),
      ];
      const next = work.find((each) => run.isEnabled(each));
      if (next === undefined) return;
      this.course.hasFlushed ||= next.do === 'timeout';
      yield next;
    }
  }

  private assess(run: Follower, from: Attempt | null, taken: Candidate | null): Attempt {
    const servers = run.nodes.map((node, id) => (id === 0 ? NEW_SERVER : serverFacts(node)));
    const before = from?.before ?? servers;
    const misses = servers.map((now, id) => this.missesOf(id, before[id]!, now));
    const own = misses[this.node] ?? 0;
    const others = misses.reduce((sum, each) => sum + each, -own);
    const [isGuess, differences] =
      taken === null ? [Number(!this.isOptional), 0] : this.rate(taken);
    const candidates = taken === null ? this.candidates(run) : [];
    const [offered] = from?.moves ?? [];
    const rated = (move: Move): Pick<Attempt, 'cost'> => ({
      cost: typeof move === 'function' ? [2] : this.rate(move),
    });
    const { list } = run;
    const { length } = list;
    return {
      decisions: () => list.slice(0, length),
      key: JSON.stringify(list.slice(-MAX_REPEATS)) + length,
      taken,
      before,
      servers,
      cost: [isGuess, own, others, Number(taken === null && !this.isOptional), differences],
      isPromising:
        candidates.length > 0 &&
        offered !== undefined &&
        byCost(rated(candidates[0]!), rated(offered)) < 0,
      moves: [
        ...candidates,
        ...(taken === null ? [function* (): Script {}] : []),
        ...this.detours(run),
      ],
    };
  }

  /** Counts the facts of a server that this goal has left wrong. One that was wrong before must only change alike. */
  private missesOf(id: PeerId, before: ServerFacts, now: ServerFacts): number {
    if (this.facts.changes === undefined) return 0;
    const [was = before, wanted = before] = [this.was[id], this.wanted[id]];
    return Object.keys(now).filter((name) => {
      if (now[name] === wanted[name]) return false;
      const changesAlike = (was[name] === wanted[name]) === (before[name] === now[name]);
      return before[name] === was[name] || !changesAlike;
    }).length;
  }

  private rate({ guess, differences }: Candidate): [isGuess: number, differences: number] {
    const isOpen = (name: string): boolean => !this.course.accepted.has(name);
    return [Number(guess !== undefined && isOpen(guess)), differences.filter(isOpen).length];
  }

  /** Lists what can take the place of the decision now, most alike first. */
  private candidates(run: Follower): Candidate[] {
    const { decision: recorded, facts } = this;
    // If the file has no facts, a kind that the peer still has tells its meaning.
    const family = familyOf(
      facts.means ?? (recorded.do === 'deliver' ? run.meaningOf(recorded) : null),
    );
    const kinship = (decision: Decision): Pick<Candidate, 'guess'> | null => {
      if (nameOf(decision) === nameOf(recorded)) return {};
      const other = familyOf(run.meaningOf(decision));
      if (family !== null && other !== null) return family === other ? {} : null;
      // The timers of a class that have no meaning are named by the order in which they are set.
      const isNameless =
        decision.do === 'timeout' && family === other && facts.changes !== undefined;
      return this.isNew(decision) || isNameless
        ? { guess: `${nameOf(recorded)} as ${nameOf(decision)}` }
        : null;
    };
    if (recorded.do === 'deliver') return this.arrivals(run, recorded, kinship);
    const same = run.isEnabled(recorded) ? [{ decision: recorded, differences: [] }] : [];
    if (recorded.do !== 'timeout') return same;
    const others = run.timeouts(this.node).flatMap((decision) => {
      const kin = decision.timer !== recorded.timer && kinship(decision);
      return kin ? [{ decision, ...kin, differences: [] }] : [];
    });
    return [...same, ...others.toSorted((a, b) => this.rate(a)[0] - this.rate(b)[0])];
  }

  private arrivals(
    run: Follower,
    recorded: Arrival,
    kinship: (decision: Decision) => Pick<Candidate, 'guess'> | null,
  ): Candidate[] {
    const { from, to, nth, again, says } = recorded;
    const { fields } = this.facts;
    const onLink = (each: Arrival): boolean =>
      each.from === from && each.to === to && kinship(each) !== null;
    const ranked = run.deliveries(onLink, recorded).map((decision) => {
      const current = { ...decision, fields: fields && storeValue(run.messageOf(decision)) };
      const likeness = compareMessages({ ...recorded, fields }, current);
      const differences = likeness.differences.map((path) => `${nameOf(recorded)} ${path}`);
      const candidate = { decision, ...kinship(decision), differences };
      const cost = [
        ...this.rate(candidate),
        differences.length,
        likeness.missing,
        Number(says !== undefined && decision.says !== says),
        Number(decision.again !== again),
        Math.abs(decision.nth - nth),
      ];
      return { candidate, cost };
    });
    return ranked
      .toSorted(byCost)
      .slice(0, MAX_CANDIDATES)
      .map(({ candidate }) => candidate);
  }

  /** Lists the further steps that the changed peer may need, before or after the decision. */
  private detours(run: Follower): Move[] {
    const { involved } = this;
    const work = involved.flatMap((node): Decision[] => [
      { do: 'persist', node },
      { do: 'apply', node },
    ]);
    const [a, b] = involved as [PeerId, PeerId?];
    const newest = b === undefined ? [] : [...run.newest(b, a), ...run.newest(a, b)];
    const timeouts = involved.flatMap((node) => run.timeouts(node));
    const trips: Move[] = newest.length > 0 ? [(it) => this.roundTrip(it, b!, a)] : [];
    const receivers = new Set(this.newMessages(run).map(({ to }) => to));
    // The answer of one server may spoil what that of another would bring about.
    const partners = receivers.size === 0 ? [] : [undefined, ...receivers];
    return [
      ...work.filter((each) => run.isEnabled(each)).map(single),
      ...partners.map(
        (partner): Move =>
          (it) =>
            this.exchange(it, partner),
      ),
      ...trips,
      ...timeouts.map(
        (each): Move =>
          (it) =>
            it.expire(each),
      ),
      ...newest.map(single),
    ];
  }

  private newMessages(run: Follower, partner?: PeerId): Arrival[] {
    return run.deliveries(
      (each) =>
        this.isNew(each) && (partner === undefined || each.from === partner || each.to === partner),
    );
  }

  /**
   * Delivers the kinds of message that the file lacks, until they have brought the server to its recorded state.
   * With a `partner`, it delivers only those that this server sends or receives.
   */
  private *exchange(run: Follower, partner?: PeerId): Script {
    const isReached = (): boolean =>
      isAlike(this.wanted[this.node], serverFacts(run.nodes[this.node]!));
    const wasReached = isReached();
    for (let left = MAX_REPEATS; left > 0; left--) {
      const [next] = this.newMessages(run, partner);
      if (next === undefined || (!wasReached && isReached())) return;
      yield next;
      yield* this.settle(run, next.to, false);
    }
  }

  /** A sender may wait for the answer to an added message before it sends the recorded one. */
  private *roundTrip(run: Follower, receiver: PeerId, sender: PeerId): Script {
    yield* run.newest(receiver, sender);
    yield* this.settle(run, sender, false);
    yield* run.newest(sender, receiver);
  }
}

/** A server that has had no recorded decision may be in any state. */
function isAlike(recorded: ServerFacts | undefined, now: ServerFacts | undefined): boolean {
  return recorded === undefined || RAFT_FACTS.every((name) => recorded[name] === now?.[name]);
}

/** Only these facts say whether a run has left the recorded one. The others depend on how the peer is built. */
const RAFT_FACTS = [
  'role',
  'term',
  'votedFor',
  'lastIndex',
  'lastTerm',
  'snapshotIndex',
  'commitIndex',
];
