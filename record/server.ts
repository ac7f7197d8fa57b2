/**
 * A server at a position, with everything that surrounds it: the one shape in which servers are shown, compared and asked
 * about. Fields are named by paths, see paths.ts.
 */
import type { LogView, PeerId, PeerMessage, PeerView, Us } from '../contract/peer.ts';
import { sizeOf } from '../sim/node/blobs.ts';
import type { Node } from '../sim/node/node.ts';
import { textDiff, type TextDifference } from './diff.ts';
import { lacks, SURROUNDINGS, valueAt, type Path } from './paths.ts';
import type { Recording } from './recording.ts';
import type { Touch } from './recorder/run-event.ts';
import { argumentsOf } from '../lib/arguments.ts';

/** What a peer shows of itself. */
export const VIEW_FIELDS = [
  'role',
  'term',
  'votedFor',
  'leader',
  'commitIndex',
  'lastApplied',
  'log',
  'progress',
] as const satisfies readonly (keyof PeerView)[];

export type Shown = Pick<PeerView, (typeof VIEW_FIELDS)[number]>;

/** What the world keeps around a peer; it changes without the peer's doing. */
export interface Surroundings {
  /** Whether a fault has stopped the process for a while. */
  readonly paused: boolean;
  /** When each running timer is due. */
  readonly timers: Readonly<Record<string, Us>>;
  /** What would survive a crash, and how many writes would not for sure. */
  readonly disk: {
    readonly term: number;
    readonly votedFor: PeerId;
    readonly log: LogView;
    readonly unfinishedWrites: number;
    /** The sizes of the peer's own files, by key; absent if it has none. */
    readonly blobs?: Readonly<Record<string, number>>;
  };
  readonly service: { readonly appliedIndex: number; readonly busy: boolean };
  /** Messages that leave once a write is durable: `n2 RequestVoteReply t3 granted (w7)`. */
  readonly waiting: readonly string[];
}

/** What the peer shows is missing while it is down; what surrounds it, in a run that can only be read. */
export interface Server extends Partial<Surroundings>, Partial<Shown> {
  readonly up: boolean;
  /** Counts its starts, from 1. */
  readonly incarnation: number;
  /** What the peer keeps to itself. */
  readonly state?: Readonly<Record<string, unknown>>;
}

/** Server `node` at `position`. */
export function serverAt<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  node: PeerId,
  position: number,
): Server {
  argumentsOf('serverAt')
    .recording('recording', recording)
    .number('node', node)
    .number('position', position);
  const server = glimpseAt(recording, node, position);
  const { disk } = server;
  if (disk === undefined) return server;
  // The world's own is changed as the run goes on.
  return {
    ...server,
    disk: { ...disk, log: recording.worldAt(position).nodes[node]!.disk.log.clone() },
  };
}

/** The same, but valid only until somebody goes to another position. */
function glimpseAt<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  node: PeerId,
  position: number,
): Server {
  const { up, state, ...kept } = keptOf(recording, recording.touchAt(node, position));
  const hidden = state === undefined ? {} : { state };
  if (!recording.canResume) return { up, ...kept, ...hidden };
  const { paused, ...around } = surroundingsOf(recording, recording.worldAt(position).nodes[node]!);
  // In the order in which it is read.
  return { up, paused, ...kept, ...around, ...hidden };
}

/**
 * The value at `path` of server `node` at `position`, or undefined; valid only until somebody goes to another position.
 * The recording holds the peer's state, so reading it costs next to nothing; for what surrounds the peer, the run is executed
 * again.
 */
export function placeAt<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  node: PeerId,
  position: number,
  path: Path,
): unknown {
  argumentsOf('placeAt')
    .recording('recording', recording)
    .number('node', node)
    .number('position', position);
  const [first, ...rest] = path;
  if (first === undefined) return glimpseAt(recording, node, position);
  if (first === 'state' && rest.length === 0) {
    return keptOf(recording, recording.touchAt(node, position)).state;
  }
  return valueAt(partAt(recording, node, position, first), rest);
}

/** Whether a server like this one can never have a value at `path`. */
export function lacksAt<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  node: PeerId,
  position: number,
  [first = '', ...rest]: Path,
): boolean {
  return lacks(partAt(recording, node, position, first), rest);
}

/** The part of a server that has this name; of its own state all. */
function partAt<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  node: PeerId,
  position: number,
  name: string,
): unknown {
  if (SURROUNDINGS.includes(name)) {
    const around = surroundingsOf(recording, recording.worldAt(position).nodes[node]!);
    return around[name as keyof Surroundings];
  }
  const touch = recording.touchAt(node, position);
  if (name === 'state') return touch.up ? recording.ownStateIn(touch) : undefined;
  return valueAt(keptOf(recording, touch), [name]);
}

/** What a recording keeps of a server: all but its surroundings. */
function keptOf<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  touch: Touch<S>,
): Partial<Shown> & Pick<Server, 'up' | 'incarnation' | 'state'> {
  const { up, incarnation, view } = touch;
  if (!up) return { up, incarnation };
  const state = recording.ownStateIn(touch);
  return { up, incarnation, ...shownBy(view), state: hiddenIn({ state, view }) };
}

/** What event `number` changed, by server; servers that it did not change are left out. */
export function changesIn<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  number: number,
): { readonly node: PeerId; readonly changes: readonly TextDifference[] }[] {
  const ids = Array.from({ length: recording.size }, (_, i) => i + 1);
  const before = ids.map((id) => serverAt(recording, id, number));
  return ids
    .map((node, i) => ({
      node,
      changes: textDiff(before[i], glimpseAt(recording, node, number + 1), {
        skips: isServiceState,
      }),
    }))
    .filter(({ changes }) => changes.length > 0);
}

function surroundingsOf<S, M extends PeerMessage>(
  { peer }: Recording<S, M>,
  { paused, disk, service, held, timers }: Node<S, M>,
): Surroundings {
  const running: Record<string, Us> = {};
  timers.names.forEach((name, slot) => {
    const dueUs = timers.deadline(slot);
    if (dueUs !== undefined) running[name] = dueUs;
  });
  const { term, votedFor, log, pendingWrites, blobs } = disk;
  const sizes = [...blobs].map(([key, content]) => [key, sizeOf(content)] as const);
  return {
    paused,
    timers: running,
    disk: {
      term,
      votedFor,
      log,
      unfinishedWrites: pendingWrites,
      ...(sizes.length === 0 ? {} : { blobs: Object.fromEntries(sizes) }),
    },
    service: { appliedIndex: service.appliedIndex, busy: service.busy },
    waiting: held.map(({ to, message, requires }) => {
      return `n${to} ${peer.describe(message)} (w${requires})`;
    }),
  };
}

/** Without what else a peer's view may hold. */
export function shownBy(view: PeerView): Shown {
  const { role, term, votedFor, leader, commitIndex, lastApplied, log, progress } = view;
  return { role, term, votedFor, leader, commitIndex, lastApplied, log, progress };
}

/** Whether that is what a service keeps in a snapshot: the digest beside it tells whether it has changed. */
export function isServiceState(path: string): boolean {
  return path.endsWith('snapshot.data.state');
}

/** Whether the view tells the same of field `name` as the state does, so that it need not be told twice. */
export function isShown({ state, view }: StateShown, name: string): boolean {
  const fields = state as Readonly<Record<string, unknown>>;
  return (
    (VIEW_FIELDS as readonly string[]).includes(name) &&
    Object.is(fields[name], view[name as keyof Shown])
  );
}

/** A peer's own state, and what it shows of it. */
export interface StateShown {
  readonly state: unknown;
  readonly view: PeerView;
}

/** What a state has beyond its view. */
function hiddenIn(shown: StateShown): Readonly<Record<string, unknown>> {
  const { state } = shown;
  if (typeof state !== 'object' || state === null) return { value: state };
  return Object.fromEntries(Object.entries(state).filter(([name]) => !isShown(shown, name)));
}
