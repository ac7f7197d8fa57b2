/**
 * Adapts an unmodified JavaScript Raft, built on timers, promises and event emitters, to the peer
 * interface. Each server runs in a separate realm whose time, randomness and disk are simulated. To
 * rewind, the simulator replays the server's inputs into a new realm.
 */
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  NONE,
  type Effect,
  type LogEntry,
  type Peer,
  type PeerConfig,
  type PeerMessage,
  type PeerView,
  type RequestId,
  type StepResult,
} from '../contract/index.ts';
import { partText } from '../sim/node/values.ts';
import { bundleGuest, type Stubs } from './bundle.ts';
import { quickJsRealms } from './realm/quickjs-realm.ts';
import { nodeRealms } from './realm/node-realm.ts';
import type { Realm, Realms, GuestOutput, GuestInput, TurnResult } from './realm/realm.ts';
import type { Json, Shown } from './realm/runtime.ts';
import { argumentsOf } from '../lib/arguments.ts';

export interface HostOptions {
  /**
   * The adapter module, whose default export is a {@link Boot}: `new URL('./adapter.ts',
   * import.meta.url)`, or a path.
   */
  readonly entry: string | URL;
  /** The peer's name in reports and files. Default: the name of the entry. */
  readonly name?: string;
  /**
   * Substitutes for modules that a realm lacks, such as `fs`, by module name. Each is a file or
   * package resolved from the entry, or false for an empty module.
   */
  readonly stubs?: Stubs;
  /**
   * The JavaScript engine of the guest. Default: `node`. `quickjs` (npm quickjs-wasi) is slower,
   * but it copies states, so that rewinding takes the same time however long a server has run, and
   * it interrupts endless loops.
   */
  readonly engine?: 'node' | 'quickjs';
}

/** The guest's message if it has a `type`. Otherwise the type is `message` and `body` holds it. */
export interface HostedMessage extends PeerMessage {
  readonly body?: Json;
}

/** A hosted server: its realm, and the state that the simulator keeps outside it. */
export interface Hosted {
  readonly realm: Realm;
  shown: Shown;
  /** A copy of the guest's own fields, if the run is recorded and they can be found. */
  fields?: unknown;
  /** The applied entries. */
  readonly log: LogEntry[];
  /** Commands that clients wait for. */
  readonly open: Map<string, RequestId>;
  /** The number of writes so far. */
  token: number;
}

type Images = NonNullable<Realms['images']>;
type Result = StepResult<Hosted, HostedMessage>;

/**
 * Creates a peer from an adapter module. Throws RaftSimError E_SYNTAX if the adapter or its
 * imports cannot be bundled, and E_USAGE if the engine is not installed.
 *
 * @example
 * // peer.ts, for `raft-sim fuzz --peer peer.ts`
 * export default await hostRaft({ entry: new URL('./adapter.ts', import.meta.url) });
 */
export async function hostRaft(options: HostOptions): Promise<Peer<Hosted, HostedMessage>> {
  argumentsOf('hostRaft').object('options', options);
  const { entry, stubs = {}, engine = 'node' } = options;
  const path = entry instanceof URL ? fileURLToPath(entry) : entry;
  const name = options.name ?? basename(path).replace(/\.[^.]*$/, '');
  const script = await bundleGuest(path, stubs);
  const { create, images } = await (engine === 'node' ? nodeRealms : quickJsRealms)(script);
  return {
    name,
    states: 'mutable',
    storage: 'hidden',
    needs: ['chance'],
    init(config, { blobs = {} }) {
      const realm = create(() => config.chance!.word());
      const state: Hosted = { realm, shown: INITIAL_VIEW, log: [], open: new Map(), token: 0 };
      const { id, peers } = config;
      // The blobs hold only the JSON values that the guest stored.
      const disk = blobs as Readonly<Record<string, Json>>;
      return run(config, state, { start: { id, peers, disk } });
    },
    step(config, state, input) {
      switch (input.type) {
        case 'message':
          return run(config, state, { from: input.from, message: unwrapMessage(input.message) });
        case 'timer':
          return run(config, state, { timer: Number(input.timer) });
        case 'propose': {
          const propose = input.command as Json;
          state.open.set(JSON.stringify(propose), input.id);
          return run(config, state, { propose, id: input.id });
        }
        case 'persisted':
          return run(config, state, { durable: input.token });
        case 'applied':
        case 'snapshot':
          return { state, effects: [] };
      }
    },
    view: toView,
    describe: describeMessage,
    ...(images === undefined ? {} : saveAndRestore(images)),
  };
}

/** Implements `save` and `restore`. The state outside the realm is plain data. */
function saveAndRestore({
  save,
  restore,
}: Images): Pick<Peer<Hosted, HostedMessage>, 'save' | 'restore'> {
  return {
    save: ({ realm, shown, log, open, token }) => ({
      image: save(realm),
      outside: structuredClone({ shown, log, open, token }),
    }),
    restore(config, saved) {
      const { image, outside } = saved as { image: unknown; outside: Omit<Hosted, 'realm'> };
      const realm = restore(() => config.chance!.word(), image);
      return { realm, ...structuredClone(outside) };
    },
  };
}

const INITIAL_VIEW: Shown = { role: 'follower', term: 0 };

function run(config: PeerConfig, state: Hosted, ask: GuestInput): Result {
  const { answers, shown }: TurnResult = state.realm.ask(ask);
  if (shown !== null) state.shown = shown;
  if (config.diagnostics === true) state.fields = state.realm.copyState?.();
  return { state, effects: answers.flatMap((answer) => toEffects(config, state, answer)) };
}

function toEffects(
  { peers, id: own }: PeerConfig,
  state: Hosted,
  answer: GuestOutput,
): Effect<HostedMessage>[] {
  if ('failed' in answer) throw Object.assign(new Error(answer.failed.message), answer.failed);
  if ('to' in answer) {
    const { to, message } = answer;
    if (to === own || !peers.includes(to)) return [];
    return [{ type: 'send', to, message: wrapMessage(message), requires: state.token }];
  }
  if ('store' in answer) {
    state.token++;
    return [{ type: 'saveBlob', token: state.token, key: answer.store, data: answer.value }];
  }
  if ('timer' in answer) {
    const timer = String(answer.timer);
    if (answer.ms === null) return [{ type: 'cancelTimer', timer }];
    const us = answer.ms * 1_000;
    return [{ type: 'setTimer', timer, minUs: us, maxUs: us }];
  }
  if ('refuses' in answer) return dropRequest(state, answer.refuses);
  return apply(state, answer.apply, answer.command);
}

/** Wraps a message unless it has a `type`, by which reports name it. */
function wrapMessage(body: Json): HostedMessage {
  const type = typeof body === 'object' && body !== null && 'type' in body ? body['type'] : '';
  const isNamed = typeof type === 'string' && type !== '' && type !== 'message';
  return isNamed ? (body as unknown as HostedMessage) : { type: 'message', body };
}

function unwrapMessage(message: HostedMessage): Json {
  return message.type === 'message' ? message.body! : (message as unknown as Json);
}

const MAX_VALUE_LENGTH = 60;

/** Lists a message's fields. Those of a call or its reply stand for the envelope and its number. */
function describeMessage(message: HostedMessage): string {
  const { type, ...fields } = message as HostedMessage & Readonly<Record<string, Json>>;
  const names = Object.keys(fields).join(',');
  const isWrapped = names === 'call,request' || names === 'replyTo,reply' || type === 'message';
  const body = isWrapped ? Object.values(fields).at(-1) : fields;
  const parts =
    typeof body !== 'object' || body === null || Array.isArray(body)
      ? [partText(body, MAX_VALUE_LENGTH)]
      : Object.entries(body)
          .filter(([name, value]) => name !== 'type' || value !== type)
          .map(([name, value]) => `${name} ${partText(value, MAX_VALUE_LENGTH)}`);
  return `${type} ${parts.join(', ')}`.trim();
}

function dropRequest({ open, shown }: Hosted, id: RequestId): Effect<HostedMessage>[] {
  for (const [command, request] of open) if (request === id) open.delete(command);
  return [{ type: 'requestDropped', id, leader: shown.leader ?? NONE }];
}

/** Records an applied command, and answers the client that waits for it on this server. */
function apply({ log, open }: Hosted, index: number, command: Json): Effect<HostedMessage>[] {
  // The guest does not expose the terms of its entries.
  const entry: LogEntry = { term: 0, command };
  log[index - 1] = entry;
  const key = JSON.stringify(command);
  const id = open.get(key);
  open.delete(key);
  const applied: Effect<HostedMessage> = { type: 'apply', first: index, entries: [entry] };
  return id === undefined ? [applied] : [{ type: 'proposalAccepted', id, index, term: 0 }, applied];
}

/** The view's log holds only the applied entries, because the rest is not exposed. */
function toView({ shown, log, fields }: Hosted): PeerView {
  const { role, term, votedFor = NONE, leader = NONE } = shown;
  const lastIndex = log.length;
  return {
    role,
    term,
    votedFor,
    leader,
    commitIndex: lastIndex,
    lastApplied: lastIndex,
    log: {
      snapshotIndex: 0,
      snapshotTerm: 0,
      lastIndex,
      lastTerm: 0,
      entryAt: (index) => log[index - 1],
    },
    progress: null,
    state: fields,
  };
}
