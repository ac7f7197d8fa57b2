/**
 * The history of a peer that runs its own store. The simulator cannot tell where an operation takes
 * effect in the log, so only the calls and their answers count, as in a test of a real cluster.
 */
import {
  NONE,
  type Operation,
  type PeerId,
  type RequestId,
  type Service,
  type StoreCall,
} from '../../contract/index.ts';
import { smallest } from '../../linearizability/smallest.ts';
import { describeCommand } from '../node/clients.ts';
import { sameCommand } from '../node/commands.ts';
import { History, MAX_OPERATIONS, type OperationId } from './history.ts';

/** Up to this many operations, every answer is checked at once. Longer histories wait for a batch. */
const SHORT_HISTORY = 256;
/** The search steps for a whole run. Each operation without an answer may double a search. */
const MAX_STEPS = 2_000_000;

/** An operation. The record is replaced when it changes, so that copies of a history can share it. */
export interface Attempted extends Operation {
  readonly call: StoreCall;
  readonly isRead: boolean;
  readonly retries: number;
  /** The calls that were not refused. The operation has no effect if there are none. */
  readonly attempts: number;
  /** The events in which it was first called, and in which its last call returned. */
  readonly from: number;
  readonly to: number;
  /** The server that answered, or NONE. */
  readonly server: PeerId;
}

type Session = StoreCall['session'];

/**
 * Whether an answered operation has written something that must be in the log. A deletion has no value
 * to look for, and needs no entry if its key had none.
 */
export function leavesValue(service: Service, input: unknown, output: unknown): boolean {
  const isDeletion = service.values?.(input, output)?.at(-1) === null;
  return service.changes?.(input, output) !== false && !isDeletion;
}

export class StoreHistory extends History {
  /** The server whose call returned last. */
  lastServer: PeerId = NONE;
  /** The records are indexed by the `number` of their calls. */
  private records: Attempted[] = [];
  /** The number of the latest operation for each request. */
  private latest = new Map<OperationId, number>();
  /** The sessions whose last operation was answered. Reads have their own, and leave no gaps. */
  private idle: { reads: Session[]; writes: Session[] } = { reads: [], writes: [] };
  private sessions = 0;
  private clock = 0;
  /** The partitions that have changed since they were checked, and how many answers changed them. */
  private changed = new Set<string>();
  private answers = 0;
  /** The partitions whose search has exceeded its budget. They are not checked again. */
  private abandoned = new Set<string>();
  private steps = 0;

  override get isUndecided(): boolean {
    return this.abandoned.size > 0;
  }

  /**
   * Records a call in the event with this number. Only a write to a store with sessions continues an
   * earlier operation, and only until that has an answer, because its session may then move on.
   */
  invoke(asked: OperationId, event: number): StoreCall {
    const isRead = typeof asked !== 'number';
    const known = this.records[this.latest.get(asked) ?? -1];
    const isOpen = known !== undefined && known.output === undefined;
    if (isOpen && !isRead && this.service.sessions === true) {
      const began = known.attempts === 0 ? this.clock++ : known.began;
      this.records[known.call.number] = { ...known, began, attempts: known.attempts + 1 };
      return known.call;
    }
    const retries = known === undefined ? 0 : known.retries + 1;
    const process: RequestId = isRead ? asked : describeCommand(asked);
    const input = this.callers.choose(asked, retries);
    const last = this.idle[isRead ? 'reads' : 'writes'].pop();
    const call = {
      number: this.records.length,
      operation: input,
      // A walk may give a read and a write the same id, which a store must not take for a retry.
      name: isRead ? `${process}read${retries}` : retries === 0 ? process : `${process}r${retries}`,
      session: { client: last?.client ?? ++this.sessions, sequence: (last?.sequence ?? 0) + 1 },
    };
    const began = this.clock++;
    const open = {
      process,
      input,
      output: undefined,
      began,
      ended: Infinity,
      times: this.callers.called(asked),
    };
    this.latest.set(asked, call.number);
    const place = { from: event, to: event, server: NONE };
    this.records.push({ ...open, ...place, call, isRead, retries, attempts: 1 });
    return call;
  }

  /** Every operation, also the refused ones, by the `number` of its calls. */
  get all(): readonly Attempted[] {
    return this.records;
  }

  /** Records an answer. Returns false if the operation had one, after which its client left. */
  complete(number: number, output: unknown, event: number): boolean {
    const record = this.records[number]!;
    if (record.output !== undefined) return false;
    this.records[number] = {
      ...record,
      output,
      ended: this.clock++,
      times: record.times && this.callers.answered(record.times),
      to: event,
      server: this.lastServer,
    };
    this.callers.remember(record.process, record.input, output);
    this.touch(record);
    return true;
  }

  /** Lets the session of an answered operation begin its next one. */
  releaseSession(number: number): void {
    const { isRead, call } = this.records[number]!;
    this.idle[isRead ? 'reads' : 'writes'].push(call.session);
  }

  /** Records a definite refusal. Returns whether an earlier answer may have depended on the call. */
  withdraw(number: number, event: number): boolean {
    const record = this.records[number]!;
    const to = record.output === undefined ? event : record.to;
    this.records[number] = { ...record, attempts: record.attempts - 1, to };
    const matters = record.attempts === 1 && !record.isRead && this.clock > record.began + 1;
    if (matters) this.touch(record);
    return matters;
  }

  private touch({ input }: Operation): void {
    this.changed.add(this.partOf(input));
    this.answers++;
  }

  private partOf(input: unknown): string {
    return this.service.part?.(input) ?? '';
  }

  /** Makes the next check cover every answer. Returns whether any is unchecked. */
  flush(): boolean {
    this.answers = Infinity;
    return this.changed.size > 0;
  }

  /** The log says nothing about the answers of the peer's own store. */
  override apply(): void {}

  override get operations(): readonly Operation[] {
    return this.select(() => true);
  }

  private select(isWanted: (input: unknown) => boolean): Operation[] {
    return this.records
      .filter(({ attempts, input }) => attempts > 0 && isWanted(input))
      .map(({ process, input, output, began, ended, times }) => {
        const operation = { process, input, output, began, ended };
        return times === undefined ? operation : { ...operation, times };
      })
      .sort((a, b) => a.began - b.began);
  }

  override unexplained(): readonly Operation[] | null {
    const { service, changed, abandoned } = this;
    const { length } = this.records;
    if (length > SHORT_HISTORY && this.answers < length / 16) return null;
    this.answers = 0;
    for (const part of changed) {
      if (length > MAX_OPERATIONS || this.steps > MAX_STEPS) abandoned.add(part);
      if (!abandoned.has(part)) {
        const operations = this.select((input) => this.partOf(input) === part);
        const result = this.search(operations);
        this.steps += result.steps;
        if (result.verdict === 'not-linearizable') return smallest(service, result.part);
        if (result.verdict === 'unknown') abandoned.add(part);
      }
      changed.delete(part);
    }
    return null;
  }

  override refusedBehind(operations: readonly Operation[]): Operation | undefined {
    const { service } = this;
    const valuesOf = ({ input, output }: Operation): readonly unknown[] =>
      service.values?.(input, output) ?? [];
    const seen = operations.flatMap(valuesOf);
    const isSeen = (value: unknown): boolean =>
      value !== null &&
      seen.some((each) => sameCommand(each, value) || service.contains?.(each, value) === true);
    return this.records.find(
      (each) =>
        each.attempts === 0 &&
        this.partOf(each.input) === this.partOf(operations[0]!.input) &&
        valuesOf(each).slice(-1).some(isSeen),
    );
  }

  override clone(): StoreHistory {
    const copy = new StoreHistory(this.service, this.callers.clone());
    copy.lastServer = this.lastServer;
    copy.records = this.records.slice();
    copy.latest = new Map(this.latest);
    copy.idle = { reads: this.idle.reads.slice(), writes: this.idle.writes.slice() };
    copy.sessions = this.sessions;
    copy.unread = this.unread;
    copy.clock = this.clock;
    copy.changed = new Set(this.changed);
    copy.answers = this.answers;
    copy.abandoned = new Set(this.abandoned);
    copy.steps = this.steps;
    return copy;
  }
}
