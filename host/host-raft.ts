/**
 * Hosts a Raft as it is, a class on timers, promises and emitters, as a peer: each server gets a JavaScript realm of its own, in
 * which time, chance and disk are the world's. To go back, the world gives a new realm the same inputs again.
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
import { bundleGuest } from './bundle.ts';
import { quickJsRealms } from './quickjs/quickjs-realm.ts';
import { nodeRealms } from './realm/node-realm.ts';
import type { Realm, Realms } from './realm/realm.ts';
import type { Answer, Ask, Taken } from './realm/texts.ts';
import type { Stubs } from './stand-ins.ts';
import type { Json, Shown } from './realm/runtime.ts';
import { argumentsOf } from '../lib/arguments.ts';

export interface HostOptions {
  /** The glue module, whose default export is a {@link Boot}: `new URL('./glue.ts', import.meta.url)`, or a path. */
  readonly entry: string | URL;
  /** For reports and files. Default: the name of the entry. */
  readonly name?: string;
  /** What stands in for modules that a realm does not have, such as `fs`, by name: files and packages, seen from the entry; false: nothing. */
  readonly stubs?: Stubs;
  /**
   * What runs the guest. Default: `node`, the engine of the simulator itself. `quickjs` (npm quickjs-wasi) is slower, but copies
   * states, so that going back costs the same however long a server has run, and ends steps that never end.
   */
  readonly engine?: 'node' | 'quickjs';
}

/** What the guest sent, if that says its `type`; otherwise of type `message`, with all of it in `body`. */
export interface HostedMessage extends PeerMessage {
  readonly body?: Json;
}

/** A server: its realm, and what the world needs to know of it. */
export interface Hosted {
  readonly realm: Realm;
  shown: Shown;
  /** What it has applied. */
  readonly log: LogEntry[];
  /** Commands that clients wait for. */
  readonly open: Map<string, RequestId>;
  /** Writes so far. */
  token: number;
}

type Images = NonNullable<Realms['images']>;
type Result = StepResult<Hosted, HostedMessage>;

/**
 * Throws RaftSimError E_SYNTAX if the glue, or what it imports, cannot be bundled, and E_USAGE if the engine is not installed.
 *
 * @example
 * // peer.ts, for `raft-sim fuzz --peer peer.ts`
 * export default await hostRaft({ entry: new URL('./glue.ts', import.meta.url) });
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
      const state: Hosted = { realm, shown: NOBODY, log: [], open: new Map(), token: 0 };
      const { id, peers } = config;
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- what it finds is what it stored
      const disk = blobs as Readonly<Record<string, Json>>;
      return run(config, state, { start: { id, peers, disk } });
    },
    step(config, state, input) {
      switch (input.type) {
        case 'message':
          return run(config, state, { from: input.from, message: bodyOf(input.message) });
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
    view: viewOf,
    ...(images === undefined ? {} : pastOf(images)),
  };
}

/** How states are copied. What is outside the realm is plain data. */
function pastOf({ save, restore }: Images): Pick<Peer<Hosted, HostedMessage>, 'save' | 'restore'> {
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

const NOBODY: Shown = { role: 'follower', term: 0 };

function run(config: PeerConfig, state: Hosted, ask: Ask): Result {
  const { answers, shown }: Taken = state.realm.ask(ask);
  if (shown !== null) state.shown = shown;
  return { state, effects: answers.flatMap((answer) => effectsOf(config, state, answer)) };
}

function effectsOf(
  { peers, id: own }: PeerConfig,
  state: Hosted,
  answer: Answer,
): Effect<HostedMessage>[] {
  if ('failed' in answer) throw Object.assign(new Error(answer.failed.message), answer.failed);
  if ('to' in answer) {
    const { to, message } = answer;
    if (to === own || !peers.includes(to)) return [];
    return [{ type: 'send', to, message: messageOf(message), requires: state.token }];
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
  if ('refuses' in answer) return refuse(state, answer.refuses);
  return apply(state, answer.apply, answer.command);
}

/** Reports name a message by its `type`, and list its fields. */
function messageOf(body: Json): HostedMessage {
  const type = typeof body === 'object' && body !== null && 'type' in body ? body['type'] : '';
  const isNamed = typeof type === 'string' && type !== '' && type !== 'message';
  return isNamed ? (body as unknown as HostedMessage) : { type: 'message', body };
}

function bodyOf(message: HostedMessage): Json {
  return message.type === 'message' ? message.body! : (message as unknown as Json);
}

function refuse({ open, shown }: Hosted, id: RequestId): Effect<HostedMessage>[] {
  for (const [command, request] of open) if (request === id) open.delete(command);
  return [{ type: 'requestDropped', id, leader: shown.leader ?? NONE }];
}

/** A command is applied; if a client waits for it here, this is the answer. */
function apply({ log, open }: Hosted, index: number, command: Json): Effect<HostedMessage>[] {
  // The terms of a guest's entries are its own business.
  const entry: LogEntry = { term: 0, command };
  log[index - 1] = entry;
  const key = JSON.stringify(command);
  const id = open.get(key);
  open.delete(key);
  const applied: Effect<HostedMessage> = { type: 'apply', first: index, entries: [entry] };
  return id === undefined ? [applied] : [{ type: 'proposalAccepted', id, index, term: 0 }, applied];
}

/** Its log is what it has applied: more is not known of it. */
function viewOf({ shown, log }: Hosted): PeerView {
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
  };
}
