/**
 * Finds the crash points of a run on decisions. Relevant are a server's decisions that change its disk, its pending writes or
 * its held messages: the crash before each of them, and every outcome of a crash after it.
 *
 * Only its own decisions change a server. So all crashes between two of them are equivalent: they commute with whatever other
 * servers do meanwhile. The interval from one decision to the next is a *stay*, and each outcome on disk counts once per stay.
 */
import type { Durable, Peer, PeerId, PeerMessage, PeerView } from '../../contract/peer.ts';
import { placeOfDecision, type Decision } from '../../sim/schedule/decision.ts';
import type { Disk } from '../../sim/node/disk.ts';
import type { HeldSend, Node } from '../../sim/node/node.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import type { CrashKind, CrashPoint } from './crash-point.ts';
import { outcomesOf, sameDurable } from '../../sim/scheduler/survivals.ts';

export interface CrashPoints {
  /** In order of position. */
  readonly points: readonly CrashPoint[];
  /** The number of points before equivalent ones were merged. */
  readonly ways: number;
}

/** A server between two of its decisions. */
interface Stay {
  /** The number of decisions carried out when it began. */
  readonly since: number;
  /** Whether it began with the completion of a write. */
  readonly afterWrite: boolean;
  /** Whether that decision changed anything that matters to a crash. */
  readonly changed: boolean;
  /** Outcomes on disk that are indistinguishable from those of a crash just before that decision. */
  readonly known: readonly Durable[];
  /** Its distinct outcomes, once computed. */
  outcomes: readonly Durable[] | null;
  ways: number;
}

/** `schedule` runs on decisions each of which can be carried out (see {@link crashBase}). */
export function findCrashPoints<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  schedule: Schedule,
): CrashPoints {
  const { decisions = [] } = schedule;
  const simulation = simulate<S, M>({ peer, ...schedule, invariants: [] });
  const search = new Search();
  const stays = simulation.nodes.map(() => stayFrom(0, false, false));
  for (let i = 0; i < decisions.length; i++) {
    const decision = decisions[i]!;
    const id = placeOfDecision(decision);
    const before = stillOf(simulation.nodes[id]!);
    const { sent } = simulation.network;
    simulation.runTo(i + 1);
    if (simulation.violation !== null) break;
    const after = stillOf(simulation.nodes[id]!);
    const changed = before.up && after.up && hasChanged(before, after);
    const stay = stays[id]!;
    if (changed) search.look(id, stay, before, stay.changed ? stay.since : i);
    const silent = isSilent(decision, before, after) && simulation.network.sent === sent;
    const known = changed && silent ? (stay.outcomes ?? []) : [];
    // The writes that a server issues at start are pending from then on.
    const begun = changed || (decision.do === 'restart' && after.disk.pendingWrites > 0);
    const next = stayFrom(i + 1, decision.do === 'persist', begun, known);
    stays[id] = next;
    if (begun) search.look(id, next, after, i + 1);
  }
  search.points.sort((a, b) => a.position - b.position);
  return { points: search.points, ways: search.ways };
}

class Search {
  readonly points: CrashPoint[] = [];
  ways = 0;

  /** Adds a server's crashes during one of its stays, unless they were added before. */
  look(node: PeerId, stay: Stay, still: Still, position: number): void {
    if (stay.outcomes === null) {
      const { different, ways } = outcomesOf(still.disk);
      stay.outcomes = different.map(({ durable }) => durable);
      stay.ways = ways;
      for (const { survival, durable } of different) {
        if (stay.known.some((each) => sameDurable(each, durable))) continue;
        const kind = kindOf(still, survival.torn === null ? survival.writes : -1, stay);
        this.points.push({ position, node, survival, kind });
      }
    }
    this.ways += stay.ways;
  }
}

function kindOf({ disk, held }: Still, kept: number, { afterWrite }: Stay): CrashKind {
  if (disk.pendingWrites === 0) return afterWrite ? 'after-write' : 'before-write';
  return kept === disk.pendingWrites && held.length > 0 ? 'before-send' : 'in-write';
}

function stayFrom(
  since: number,
  afterWrite: boolean,
  changed: boolean,
  known: readonly Durable[] = [],
): Stay {
  return { since, afterWrite, changed, known, outcomes: null, ways: 0 };
}

/** The part of a server's state that matters to a crash. */
interface Still {
  readonly up: boolean;
  readonly disk: Disk;
  readonly held: readonly HeldSend<PeerMessage>[];
  readonly view: PeerView;
}

function stillOf<S, M extends PeerMessage>({ up, disk, held, view }: Node<S, M>): Still {
  return { up, disk: disk.clone(), held: held.slice(), view };
}

function hasChanged(before: Still, after: Still): boolean {
  return (
    before.disk.writes !== after.disk.writes ||
    before.disk.pendingWrites !== after.disk.pendingWrites ||
    before.held.length !== after.held.length ||
    before.held.some((each, i) => each !== after.held[i])
  );
}

/** Whether a write is durable and only the server itself knows. */
function isSilent(decision: Decision, { held, view }: Still, after: Still): boolean {
  return (
    decision.do === 'persist' &&
    held.length === after.held.length &&
    view.term === after.view.term &&
    view.role === after.view.role &&
    view.commitIndex === after.view.commitIndex
  );
}
