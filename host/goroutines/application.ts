/**
 * The calls to an application that runs its own store, and the states that it shows.
 * guest/sim/application.go is the other side.
 */
import type { Effect, RequestId, Service, StoreCall } from '../../contract/index.ts';
import type { Stack } from './symbols.ts';
import type { Reader, Writer } from './wire.ts';

/** The kinds of call to the state machine, and the ends of a client's call, in the guest's order. */
export const USES = ['apply', 'snapshot', 'restore'] as const;
const ENDS = ['nothing', 'text', 'json', 'unknown', 'refused'] as const;
const FIELDS = ['f', 'key', 'value', 'from', 'to'] as const;

export class Application {
  /** The last return statement of each traced Apply, by index. A client may take its result in a later step. */
  readonly results = new Map<number, Stack | undefined>();
  private readonly service: Service;
  /** The calls of this incarnation, by handle. */
  private readonly calls: { readonly id: RequestId; readonly call: StoreCall }[] = [];

  constructor(service: Service) {
    this.service = service;
  }

  /** Writes the operation of a new call, and returns its handle. */
  begin(id: RequestId, call: StoreCall, writer: Writer): number {
    const { operation, name, session } = call;
    for (const field of FIELDS) {
      const value = (operation as Readonly<Record<string, unknown>> | null)?.[field];
      writer.bytes(typeof value === 'string' ? value : '', 'utf8');
    }
    writer.bytes(JSON.stringify(operation), 'utf8').bytes(name, 'utf8');
    writer.number(session.client).number(session.sequence);
    return this.calls.push({ id, call }) - 1;
  }

  requestOf(handle: number): RequestId {
    return this.calls[handle]!.id;
  }

  /** Reads the end of a call. Throws TypeError if the answer does not suit the operation. */
  returned(handle: number, kind: number, reader: Reader): Effect<never> {
    const { id, call } = this.calls[handle]!;
    const [end, text] = [ENDS[kind]!, reader.bytes('utf8')];
    const returned = { type: 'callReturned', id, call: call.number } as const;
    if (end === 'unknown' || end === 'refused') return { ...returned, outcome: end, reason: text };
    const result: unknown = end === 'text' ? text : end === 'json' ? JSON.parse(text) : null;
    const { service } = this;
    const output = service.outputOf ? service.outputOf(call.operation, result) : result;
    return { ...returned, outcome: 'acknowledged', output };
  }
}

/** Reads a state. The adapter passes each entry to the service too, which checks their order. */
export function shownState(index: number, use: number, reader: Reader): Effect<never> {
  const state = reader.number();
  return { type: 'storeApplied', index, previous: index - 1, state, after: USES[use] };
}

/** The length at which the error of a snapshot is cut, in characters. */
const MAX_ERROR = 300;

/** Reads the end of an attempt to take a snapshot. */
export function snapshotEnd(hasFailed: boolean, reader: Reader): Effect<never> {
  const error = reader.bytes('utf8').slice(0, MAX_ERROR) || 'no message';
  return hasFailed
    ? { type: 'log', text: `the application's snapshot failed: ${error}`, snapshotError: error }
    : { type: 'log', text: "the application's snapshot succeeded", snapshotError: null };
}
