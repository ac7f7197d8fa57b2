/**
 * Finds the crash points of a run. At a crash point, a server crashes at a given position and its
 * disk keeps a given part of the pending writes. Random crashes rarely hit most of these points,
 * but there are few enough to try them all.
 *
 * A decision is relevant if it changes the server's disk, pending writes or held messages. The
 * crash points are the crash before each such decision and every outcome of a crash after it.
 *
 * Only a server's own decisions change it, so all crashes between two of them are equivalent: they
 * commute with what other servers do meanwhile. Each outcome on disk therefore counts once per
 * interval between two decisions. If a server reacts to a connection that another's decision has
 * broken, that decision counts as its own.
 */
import type { PeerId, Durable, Peer, PeerMessage, PeerView } from '../../contract/peer.ts';
import { describeDecision } from '../../record/format/events.ts';
import type { Disk } from '../../sim/node/disk.ts';
import type { HeldSend, Node } from '../../sim/node/node.ts';
import {
  decisionNode,
  survivalOf,
  type Decision,
  type Survival,
} from '../../sim/schedule/decision.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { crashOutcomes, sameDurable } from '../../sim/scheduler/survivals.ts';
import { simulate } from '../../sim/simulate.ts';
import { countsEvents, runDecisions } from './position.ts';

/**
 * When the crash happens: before a write is issued; during a write, of which the disk keeps some or
 * all; after the write is durable but before the messages that waited for it are sent; or after
 * they are sent.
 */
export const CRASH_KINDS = ['before-write', 'in-write', 'before-send', 'after-write'] as const;

export type CrashKind = (typeof CRASH_KINDS)[number];

/** A position at which a server crashes, and what its disk keeps. Serializable as JSON. */
export interface CrashPoint {
  /** The number of decisions executed before the crash. */
  readonly position: number;
  readonly node: PeerId;
  readonly survival: Survival;
  readonly kind: CrashKind;
}

/** Returns the crash decision of a crash point. */
export function crashAt({ node, survival }: CrashPoint): Decision {
  return { do: 'crash', node, ...survivalOf(survival) };
}

/** Describes a crash point, for example as `after decision 12, n3 crashes`. */
export function describeCrashPoint(point: CrashPoint): string {
  const { position } = point;
  const place = position === 0 ? 'before the first decision' : `after decision ${position}`;
  return `${place}, ${describeDecision(crashAt(point))}`;
}

export interface CrashPoints {
  /** In order of position. */
  readonly points: readonly CrashPoint[];
  /** The number of points before equivalent ones were merged. */
  readonly ways: number;
}

/** The interval between two decisions of one server. */
interface Interval {
  /** The number of decisions executed when it began. */
  readonly since: number;
  /** Whether it began with the completion of a write. */
  readonly afterWrite: boolean;
  /** Whether that decision changed anything that matters to a crash. */
  readonly changed: boolean;
  /**
   * Outcomes on disk that are indistinguishable from those of a crash just before that decision.
   */
  readonly known: readonly Durable[];
  /** Its distinct outcomes, once computed. */
  outcomes: readonly Durable[] | null;
  ways: number;
}

/**
 * Finds the crash points of `schedule`, whose decisions must all be applicable (see `crashBase`).
 */
export function findCrashPoints(peer: Peer, schedule: Schedule): CrashPoints {
  const { decisions = [] } = schedule;
  const simulation = simulate({ peer, ...schedule, invariants: [] });
  const search = new Search();
  const intervals = simulation.nodes.map(() => startInterval(0, false, false));
  const servers = Array.from({ length: simulation.size }, (_, i) => i + 1);
  for (let i = 0; i < decisions.length; i++) {
    const decision = decisions[i]!;
    const own = decisionNode(decision);
    const ids = countsEvents(simulation) ? [own] : servers;
    const states = ids.map((id) => [id, captureCrashState(simulation.nodes[id]!)] as const);
    const { sent } = simulation.network;
    runDecisions(simulation, i + 1);
    if (simulation.violation !== null) break;
    for (const [id, before] of states) {
      const after = captureCrashState(simulation.nodes[id]!);
      const changed = before.up && after.up && hasChanged(before, after);
      if (id !== own && !changed) continue;
      const interval = intervals[id]!;
      if (changed) search.addPoints(id, interval, before, interval.changed ? interval.since : i);
      const silent = isSilent(decision, before, after) && simulation.network.sent === sent;
      const known = changed && silent ? (interval.outcomes ?? []) : [];
      // A restart can issue writes, which are then pending.
      const begun = changed || (decision.do === 'restart' && after.disk.pendingWrites > 0);
      const next = startInterval(i + 1, decision.do === 'persist', begun, known);
      intervals[id] = next;
      if (begun) search.addPoints(id, next, after, i + 1);
    }
  }
  search.points.sort((a, b) => a.position - b.position);
  return { points: search.points, ways: search.ways };
}

class Search {
  readonly points: CrashPoint[] = [];
  ways = 0;

  /** Adds the crash points of one interval, unless they were already added. */
  addPoints(node: PeerId, interval: Interval, state: CrashState, position: number): void {
    if (interval.outcomes === null) {
      const { different, ways } = crashOutcomes(state.disk);
      interval.outcomes = different.map(({ durable }) => durable);
      interval.ways = ways;
      for (const { survival, durable } of different) {
        if (interval.known.some((each) => sameDurable(each, durable))) continue;
        const kind = kindOf(state, survival.torn === null ? survival.writes : -1, interval);
        this.points.push({ position, node, survival, kind });
      }
    }
    this.ways += interval.ways;
  }
}

function kindOf({ disk, held }: CrashState, kept: number, { afterWrite }: Interval): CrashKind {
  if (disk.pendingWrites === 0) return afterWrite ? 'after-write' : 'before-write';
  return kept === disk.pendingWrites && held.length > 0 ? 'before-send' : 'in-write';
}

function startInterval(
  since: number,
  afterWrite: boolean,
  changed: boolean,
  known: readonly Durable[] = [],
): Interval {
  return { since, afterWrite, changed, known, outcomes: null, ways: 0 };
}

/** The part of a server's state that matters to a crash. */
interface CrashState {
  readonly up: boolean;
  readonly disk: Disk;
  readonly held: readonly HeldSend<PeerMessage>[];
  readonly view: PeerView;
}

function captureCrashState({ up, disk, held, view }: Node): CrashState {
  return { up, disk: disk.clone(), held: held.slice(), view };
}

function hasChanged(before: CrashState, after: CrashState): boolean {
  return (
    before.disk.writes !== after.disk.writes ||
    before.disk.files !== after.disk.files ||
    before.disk.pendingWrites !== after.disk.pendingWrites ||
    before.held.length !== after.held.length ||
    before.held.some((each, i) => each !== after.held[i])
  );
}

/** Whether the decision made a write durable without any effect that other servers can see. */
function isSilent(decision: Decision, { held, view }: CrashState, after: CrashState): boolean {
  return (
    decision.do === 'persist' &&
    held.length === after.held.length &&
    view.term === after.view.term &&
    view.role === after.view.role &&
    view.commitIndex === after.view.commitIndex
  );
}

/** Returns at most `count` evenly spaced items, in their original order. */
export function sampleEvenly<T>(items: readonly T[], count: number): readonly T[] {
  if (items.length <= count) return items;
  return Array.from({ length: count }, (_, i) => items[Math.floor((i * items.length) / count)]!);
}
