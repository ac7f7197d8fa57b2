/**
 * What a run that fails a liveness check waits for, which servers that concerns, and their final states.
 *
 * A stall has no cause, because a broken rule does not prove why progress stopped. The exception is one
 * that the adapter of etcd/raft or hashicorp/raft recognises as a bug of that library.
 */
import { NONE, type PeerId, type PeerView } from '../../contract/peer.ts';
import { membersOf } from '../../sim/check/quorum.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { describeConfiguration } from '../../sim/node/clients.ts';
import type { Recording } from '../recording.ts';
import { surroundingsAt, type Server } from '../server.ts';
import { infersVote } from '../hidden-fields.ts';
import { fieldsIn } from './own-state.ts';
import { isAboutReplies } from './replies.ts';
import { namesOf, roleOf, snapshotIndexOf, type Request, type Steps } from './steps.ts';
import { formatPosition } from '../../sim/node/values.ts';

/** The state in which a run has stalled, as text for people to read. */
export interface Stall {
  /** What did not happen, such as `a lasting leader among n1, n2`. Null if only the violation can say. */
  readonly awaited: string | null;
  /** A table of the final states. Its first row has the titles, and each other row is a server. */
  readonly servers: readonly (readonly string[])[];
}

/** The part of a run that the report of a stall describes. */
export interface StallScope {
  /** The first event of the time for which the check waited. */
  readonly since: number;
  /** The leader, or else the voter with the newest log. */
  readonly main: PeerId;
  /** The server that the violation names, or else the member that lags most. */
  readonly partner: PeerId | undefined;
  /** Those two, followed by all other running servers if no leader lasts. */
  readonly servers: readonly PeerId[];
  readonly lacksLeader: boolean;
  /** Whether only the partner is awaited, while the others may go on committing. */
  readonly awaitsPartner: boolean;
  /** The kind of request that the check waited for, and the server that should have completed it. */
  readonly request: Request['type'] | undefined;
  readonly asked: PeerId;
}

/** The facts that the built-in liveness checks have in common. */
interface StallFacts {
  readonly leader?: PeerId;
  readonly server?: PeerId;
  readonly follower?: PeerId;
  readonly from?: PeerId;
  readonly to?: PeerId;
  readonly behind?: readonly PeerId[];
  readonly quorum?: readonly PeerId[];
  readonly operation?: string;
  readonly sinceUs?: number;
  readonly afterMs?: number;
  readonly forMs?: number;
}

/** The request that an operation or a code is about. */
const REQUESTS: Readonly<Record<string, Request['type']>> = {
  proposal: 'propose',
  'not-committed': 'propose',
  read: 'read',
  'not-read': 'read',
  'not-handed-over': 'transfer',
  'not-taken-over': 'transfer',
  'not-transferred': 'transfer',
  'extra-election': 'transfer',
  'membership change': 'reconfigure',
  'not-reconfigured': 'reconfigure',
};

const REQUEST_NAMES = {
  propose: 'proposal',
  read: 'read',
  transfer: 'transfer',
  reconfigure: 'membership change',
};

const RECENT_STEPS = 500;

/** With these codes, a leader at the end of the run is only the latest of several. */
const WITHOUT_LASTING_LEADER = new Set(['no-leader', 'leaders-change', 'deposed', 'term-raised']);

/** A call that hangs is no stall, because its cluster has recovered. */
export function isStall(violation: Violation): boolean {
  return violation.kind === 'liveness' && !isAboutReplies(violation);
}

export function scopeOf(steps: Steps): StallScope {
  const { recording } = steps;
  const { code } = recording.violation!;
  const facts: StallFacts = recording.violation!.facts;
  const view = (id: PeerId): PeerView => recording.touchAt(id, steps.end).view;
  const running = (facts.quorum ?? steps.ids).filter((id) => steps.finalView(id) !== null);
  const votes = (id: PeerId): number =>
    Number(steps.configurationOf(view(id))?.voters.includes(id) ?? true);
  const byLog = (a: PeerId, b: PeerId): number =>
    view(a).log.lastTerm - view(b).log.lastTerm || view(a).log.lastIndex - view(b).log.lastIndex;
  const [leader] = running
    .filter((id) => view(id).role === 'leader')
    .toSorted((a, b) => view(b).term - view(a).term);
  const [fittest = 1] = running.toSorted((a, b) => votes(b) - votes(a) || byLog(b, a));
  const main = facts.leader || leader || fittest;
  const used = steps.configurationOf(view(main));
  const match = (id: PeerId): number => view(main).progress?.[id]?.matchIndex ?? 0;
  const lagging = running
    .filter((id) => used === null || membersOf(used).includes(id))
    .toSorted(
      (a, b) => match(a) - match(b) || byLog(a, b) || view(a).commitIndex - view(b).commitIndex,
    );
  const named = [facts.server, facts.follower, facts.from, facts.to, ...(facts.behind ?? [])];
  // A lab test may have disconnected a server on purpose.
  const recent = recording.violation!.peer === NONE ? steps.all.slice(-RECENT_STEPS) : [];
  const reached = lagging.filter((id) =>
    recent.some((it) => it.node === id && it.arrived?.from === main),
  );
  const partner = [...named, ...reached, ...lagging].find((id) => id !== undefined && id !== main);
  const lacksLeader = leader === undefined || WITHOUT_LASTING_LEADER.has(code);
  return {
    since: startOfWait(steps, facts),
    main,
    partner,
    servers: [...new Set([main, partner ?? main, ...(lacksLeader ? running : [])])],
    lacksLeader,
    awaitsPartner: facts.behind?.includes(main) === false && facts.behind.length > 0,
    request: REQUESTS[facts.operation ?? code],
    asked: facts.server ?? main,
  };
}

function startOfWait({ recording: { events }, end }: Steps, facts: StallFacts): number {
  // The facts have rounded their durations.
  const waitedUs = 1000 * ((facts.afterMs ?? facts.forMs ?? Infinity) + 1);
  const sinceUs = facts.sinceUs ?? (events[end - 1]?.timeUs ?? 0) - waitedUs;
  return Math.max(
    0,
    events.findIndex(({ name }) => name === 'heal'),
    events.findIndex(({ timeUs }) => timeUs >= sinceUs),
  );
}

const finalServers = new WeakMap<Recording, readonly Partial<Server>[]>();

/** A server with its timers. It is kept, because a recording that has been rewound would have to run again. */
export function finalServer({ recording, ids, end }: Steps, id: PeerId): Partial<Server> {
  const read = (each: PeerId): Partial<Server> => ({
    up: recording.touchAt(each, end).up,
    ...surroundingsAt(recording, each, end),
  });
  return finalServers.getOrInsertComputed(recording, () => ids.map(read))[id - 1]!;
}

export function stallOf(steps: Steps): Stall {
  const scope = scopeOf(steps);
  const states = steps.ids.map((id) => stateOf(steps, id, scope.main));
  const titles = [...new Set(states.flatMap((state) => Object.keys(state)))].filter((title) =>
    states.some((state) => state[title] !== undefined),
  );
  const rows = states.map((state) => titles.map((title) => String(state[title] ?? '')));
  return { awaited: describeAwaited(steps, scope), servers: [titles, ...rows] };
}

function describeAwaited({ recording }: Steps, scope: StallScope): string | null {
  const { main, servers, lacksLeader, request, asked } = scope;
  const { code, facts, peer } = recording.violation!;
  const { behind = [], to }: StallFacts = facts;
  // Nothing is known about what a lab test expects.
  if (peer === NONE) return null;
  if (request === 'transfer') return `the transfer of the leadership to n${to}`;
  if (lacksLeader) return `a lasting leader among ${namesOf(servers.toSorted((a, b) => a - b))}`;
  if (request !== undefined) return `the completion of a ${REQUEST_NAMES[request]} at n${asked}`;
  if (behind.length > 0) return `the committed entries to be applied at ${namesOf(behind)}`;
  if (code === 'not-stepped-down') return `the end of the leadership of n${main}`;
  if (code === 'livelock') return `progress of ${namesOf(servers)}`;
  return code === 'still-joint' ? `the end of the joint configuration at n${main}` : null;
}

type Cells = Readonly<Record<string, string | number | undefined>>;

/** A cell is undefined if the peer does not show its value. The match and next indices are those at `main`. */
function stateOf(steps: Steps, id: PeerId, main: PeerId): Cells {
  const { recording } = steps;
  const view = steps.finalView(id);
  if (view === null) return { server: `n${id}`, role: 'down' };
  const { term, votedFor, log, commitIndex, lastApplied, configuration } = view;
  const { timers, service, disk } = finalServer(steps, id);
  const { hidden } = recording.peer.adapterTraits ?? {};
  const leader = steps.finalView(main);
  const progress = leader?.role === 'leader' ? leader.progress?.[id] : undefined;
  const indices = {
    last: formatPosition(log.lastIndex, log.lastTerm),
    // The simulator cannot read the log in the files of a class.
    durable:
      disk?.files === undefined && disk?.blobs === undefined ? disk?.log.lastIndex : undefined,
    snapshot: snapshotIndexOf(view) || undefined,
    commit: hidden?.['commit index'] === undefined ? commitIndex : undefined,
    match: progress?.matchIndex,
    next: id === main || hidden?.['next index'] !== undefined ? undefined : progress?.nextIndex,
  };
  return {
    server: `n${id}`,
    role: roleOf(view),
    term,
    vote: votedFor === NONE || infersVote(recording.peer) ? undefined : `n${votedFor}`,
    ...(steps.showsLog ? indices : ownIndices(view)),
    applied: service?.appliedIndex ?? lastApplied,
    timers: timers && ([...new Set(Object.keys(timers).map(timerFamily))].join(', ') || 'none'),
    members: hasOtherMembers(steps)
      ? configuration && describeConfiguration(configuration)
      : undefined,
  };
}

/** Whether any server uses a configuration in which not simply all servers vote. */
function hasOtherMembers(steps: Steps): boolean {
  return steps.ids.some((id) => {
    const { voters = steps.ids, outgoing = [] } = steps.finalView(id)?.configuration ?? {};
    return voters.length < steps.ids.length || outgoing.length > 0;
  });
}

/** The indices of a program whose log is hidden, under its own names. An array takes one cell. */
function ownIndices({ state, role }: PeerView): Cells {
  const cells: Record<string, string> = {};
  for (const { action, name, value } of fieldsIn(state)) {
    if (action !== 'commitIndex' && (action !== 'progress' || role !== 'leader')) continue;
    const title = name.replace(/\[.*\]/, '');
    cells[title] = title in cells ? `${cells[title]} ${value}` : value;
  }
  return cells;
}

/** A host numbers the timers that have one purpose. */
export function timerFamily(name: string): string {
  return name.replace(/[ #]*\d+$/, '') || 'unnamed';
}

/** Lists the configuration that each running server uses in the end. Null if the members never change. */
export function describeConfigurations(steps: Steps): string | null {
  if (!steps.recording.peer.inputs.includes('reconfigure')) return null;
  const users = new Map<string, PeerId[]>();
  for (const id of steps.ids) {
    const view = steps.finalView(id);
    const used =
      view && (view.configuration ?? steps.configurationAt(id, steps.end, view.log.lastIndex));
    if (used === null) continue;
    users.getOrInsert(describeConfiguration(used), []).push(id);
  }
  const parts = [...users].map(
    ([name, ids]) => `${namesOf(ids)} ${ids.length === 1 ? 'uses' : 'use'} ${name}`,
  );
  return parts.join('; ') || null;
}
