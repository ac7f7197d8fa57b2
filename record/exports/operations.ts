/**
 * Derives the client operations of a run: the cluster as seen from outside. An operation is one
 * command or read. It begins when it is first submitted to a running server, and includes all
 * retries.
 */
import { NONE, type Command, type PeerId, type RequestId } from '../../contract/peer.ts';
import { StoreHistory } from '../../sim/check/store-history.ts';
import { describeCommand, ownerOf } from '../../sim/node/clients.ts';
import { EventKind } from '../../sim/node/events.ts';
import type { AnyRecording } from './format/options.ts';
import { plainOf } from './format/plain.ts';

/**
 * `ok`: a server that accepted the operation has applied it and responded. `fail`: no server
 * accepted it, so it did not happen. `info`: the outcome cannot be known from outside.
 */
export type OperationEnd = 'ok' | 'fail' | 'info';

export interface Operation {
  /** The 0-based rank of its invocation. */
  readonly number: number;
  /**
   * A sequential process: the client, or a fresh number if that client already has an operation
   * pending.
   */
  readonly process: number;
  readonly does: 'propose' | 'read';
  /** The command, or the name of the read: `c1.7`. */
  readonly text: string;
  /** The event in which it began. */
  readonly from: number;
  readonly end: OperationEnd;
  /** The event in which it ended; the length of the run if it did not. */
  readonly to: number;
  /** The server that responded, or NONE. */
  readonly server: PeerId;
  /**
   * For a command, the lowest index at which any server passed it to its service, or 0 if none did.
   * For a read, the last index that its result reflects.
   */
  readonly index: number;
  /** For a peer with its own store, the input and the answer. Its `index` is unknown, and 0. */
  readonly call?: { readonly input: unknown; readonly output: unknown };
}

interface OpenOperation extends Pick<Operation, 'number' | 'process' | 'does' | 'text' | 'from'> {
  /** Where a server last appended it, if the operation completes when that entry is applied. */
  accepted: {
    readonly node: PeerId;
    readonly index: number;
    readonly term: number;
    readonly incarnation: number;
  } | null;
  /** Whether any server ever accepted it. */
  mayHappen: boolean;
  lastAsked: number;
}

/** A client request. */
interface ClientRequest extends Pick<Operation, 'does' | 'text'> {
  /** Identifies the operation. */
  readonly key: string;
  readonly client: number;
}

/** Returns the operations of a run, in order of invocation. */
export function operationsOf(recording: AnyRecording): Operation[] {
  const { events, length, schedule } = recording;
  const store = recording.canResume ? recording.worldAt(length).ledger.history : null;
  if (store instanceof StoreHistory) return storeOperations(store, length);
  // Decisions and walks propose commands without a client. The first client is the heal phase's
  // probe.
  const hasClients = schedule.decisions === undefined && schedule.walk === undefined;
  const log = new OperationLog(committedIndices(recording));
  for (const event of events) {
    const { number, name, node, effects, answers, asides } = event;
    const asked = requestInEvent(event);
    if (asked !== null && !log.isAnswered(asked)) {
      const operation = log.ask(asked, number);
      operation.accepted = null;
      for (const effect of effects) {
        if (effect.type !== 'proposalAccepted') continue;
        operation.mayHappen = true;
        if (hasClients || number >= recording.healAt) continue;
        const { incarnation } = recording.touchAt(node, number + 1);
        operation.accepted = { node, index: effect.index, term: effect.term, incarnation };
      }
    }
    for (const { node: server, command } of answers) {
      log.finish(keyOf(command), 'ok', number, server);
    }
    for (const aside of asides) {
      if (aside.kind === 'read')
        log.finish(readKey(aside.id), 'ok', number, aside.node, aside.index);
    }
    if (name !== 'applied') continue;
    for (const [key, { accepted }] of log.open) {
      if (accepted !== null && isApplied(recording, number, accepted)) {
        log.finish(key, 'ok', number, node);
      }
    }
  }
  for (const [key, { mayHappen, lastAsked }] of log.open) {
    log.finish(key, mayHappen ? 'info' : 'fail', mayHappen ? length : lastAsked, NONE);
  }
  return log.done.sort((a, b) => a.number - b.number);
}

/** The operations of a peer with its own store, of which only the calls and answers are known. */
function storeOperations(store: StoreHistory, length: number): Operation[] {
  return store.all.map((each, number) => {
    const { call, input, output, from, server } = each;
    const end = output !== undefined ? 'ok' : each.attempts === 0 ? 'fail' : 'info';
    return {
      number,
      process: call.session.client,
      does: each.isRead ? 'read' : 'propose',
      text: call.name,
      from,
      end,
      to: end === 'info' ? length : each.to,
      server,
      index: 0,
      call: { input, output },
    };
  });
}

/**
 * Returns the operations that took effect, in log order, with each read after the entries that it
 * reflects.
 */
export function inLogOrder<T extends Pick<Operation, 'end' | 'index' | 'does' | 'call'>>(
  operations: readonly T[],
): T[] {
  const rank = ({ does }: T): number => (does === 'read' ? 1 : 0);
  return operations
    .filter(({ call }) => call === undefined)
    .filter(({ end, index, does }) => end === 'ok' && (index > 0 || does === 'read'))
    .sort((a, b) => a.index - b.index || rank(a) - rank(b));
}

/** Returns the client request in an event, or null. */
function requestInEvent({
  name,
  asides,
  happened,
}: AnyRecording['events'][number]): ClientRequest | null {
  for (const aside of asides) {
    if (aside.kind === 'offer' && name === 'propose') {
      const { command } = aside;
      const text = describeCommand(command);
      return { key: keyOf(command), does: 'propose', text, client: ownerOf(command) + 1 };
    }
    if (aside.kind === 'ask' && aside.request.type === 'read') {
      const { id } = aside.request;
      const client = happened.kind === EventKind.Client ? happened.ordinal + 1 : 1;
      return { key: readKey(id), does: 'read', text: id, client };
    }
  }
  return null;
}

/** Tracks operations as they begin and end. */
class OperationLog {
  readonly open = new Map<string, OpenOperation>();
  readonly done: Operation[] = [];
  private readonly indices: ReadonlyMap<string, number>;
  private readonly busy = new Set<number>();
  private readonly answered = new Set<string>();
  private began = 0;

  /** `indices` maps each command to its index in the committed log. */
  constructor(indices: ReadonlyMap<string, number>) {
    this.indices = indices;
  }

  /**
   * A client's command takes effect once. A copy that arrives after the response is not a new
   * operation.
   */
  isAnswered({ key, does, client }: ClientRequest): boolean {
    return does === 'propose' && client > 0 && this.answered.has(key);
  }

  /** Records a request in event `at`, which begins an operation or retries an open one. */
  ask({ key, does, text, client }: ClientRequest, at: number): OpenOperation {
    const known = this.open.get(key);
    if (known !== undefined) {
      known.lastAsked = at;
      return known;
    }
    const process = freeProcess(client, this.busy);
    this.busy.add(process);
    const operation: OpenOperation = {
      number: this.began++,
      process,
      does,
      text,
      from: at,
      accepted: null,
      mayHappen: false,
      lastAsked: at,
    };
    this.open.set(key, operation);
    return operation;
  }

  /**
   * Ends an operation, if it is open. For a read, `shown` is the last index that its result
   * reflects.
   */
  finish(key: string, end: OperationEnd, to: number, server: PeerId, shown = 0): void {
    const operation = this.open.get(key);
    if (operation === undefined) return;
    this.open.delete(key);
    const { number, process, does, text, from } = operation;
    if (end === 'ok') {
      this.busy.delete(process);
      this.answered.add(key);
    }
    // A command that is rejected now may have been accepted when it was first submitted.
    const place = end === 'fail' ? 0 : (this.indices.get(key) ?? 0);
    const index = does === 'read' ? shown : place;
    this.done.push({ number, process, does, text, from, end, to, server, index });
  }
}

/** Returns the client's own process, or a fresh one if it is still waiting for a response. */
function freeProcess(client: number, busy: ReadonlySet<number>): number {
  if (!busy.has(client)) return client;
  return Math.max(...busy) + 1;
}

/** Whether the accepting server's service applied that same entry in this event. */
function isApplied(
  recording: AnyRecording,
  number: number,
  { node, index, term, incarnation }: NonNullable<OpenOperation['accepted']>,
): boolean {
  if (recording.events[number]!.node !== node) return false;
  const after = recording.touchAt(node, number + 1);
  if (!after.up || after.incarnation !== incarnation) return false;
  const before = recording.viewAt(node, number);
  const view = recording.viewAt(node, number + 1);
  if (before === null || view === null) return false;
  if (before.lastApplied >= index || view.lastApplied < index) return false;
  return view.log.entryAt(index)?.term === term;
}

/** Maps each command to the lowest index at which any server passed it to its service. */
function committedIndices({ events }: AnyRecording): ReadonlyMap<string, number> {
  const indices = new Map<string, number>();
  for (const { effects } of events) {
    for (const effect of effects) {
      if (effect.type !== 'apply') continue;
      effect.entries.forEach(({ command }, i) => {
        const key = keyOf(command);
        const index = effect.first + i;
        if (index < (indices.get(key) ?? Infinity)) indices.set(key, index);
      });
    }
  }
  return indices;
}

function keyOf(command: Command): string {
  return typeof command === 'number' ? String(command) : JSON.stringify(plainOf(command));
}

function readKey(id: RequestId): string {
  return `read ${id}`;
}
