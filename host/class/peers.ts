/** Builds the peer for a hosted class, and lists the checks that cannot fail for it. */
import type { MessageMeaning, Peer, TimerMeaning } from '../../contract/index.ts';
import { plainMeaning } from '../../contract/index.ts';
import type { Realms } from '../realm/realm.ts';
import { CALL_TIMEOUT_MS, type Calibration } from './calibration.ts';
import { ClassServer } from './class-server.ts';
import { describeMessage, digestMessage, KINDS, type ClassMessage, type Kind } from './messages.ts';
import {
  describeOpaque,
  OpaqueServer,
  type HostedMessage,
  type OpaqueImage,
} from './opaque-server.ts';

function because(reason: string, ...checks: readonly string[]): Record<string, string> {
  return Object.fromEntries(checks.map((check) => [check, reason]));
}

const COMMIT_CHECKS = ['Commit Before Apply', 'Commit Within Log', 'Monotone Commit'];
const SIMULATED_SERVICE = because('the simulator keeps the applied index', 'Monotone Applied');

/** Builds the peer for the adapter at the path `entry`, which names it by default. */
export function hostedPeer(
  entry: string,
  name: string | undefined,
  realms: Realms,
  calibration: Calibration,
): Peer<object, HostedMessage> {
  const create = calibration.usesStorage ? classPeer : opaquePeer;
  const peer = create(name ?? entry.replaceAll(/^.*[/\\]|\.[^./\\]*$/g, ''), realms, calibration);
  return peer as unknown as Peer<object, HostedMessage>;
}

/** The peer for an adapter that uses typed storage. */
function classPeer(
  name: string,
  { create }: Realms,
  calibration: Calibration,
): Peer<ClassServer, ClassMessage> {
  const { conventions, methods, kinds, notes, obstacle, longestElectionMs, callTimeoutMs } =
    calibration;
  const { usPerMs } = conventions;
  // A declared meaning tells searches and the conformance suite that the class has the feature.
  const meaningOf = (kind: Kind): MessageMeaning | null => (kinds.has(kind) ? KINDS[kind] : null);
  const unread = 'pass `claims` to hostRaft, because the replies could not be read';
  return {
    name,
    states: 'mutable',
    storage: 'log',
    needs: ['chance'],
    design: ['blocking-writes'],
    inputs: methods.filter((method) => method !== 'propose'),
    kinds: Object.fromEntries(
      (Object.keys(KINDS) as Kind[]).map((kind) => [kind, meaningOf(kind)]),
    ),
    adapterNotes: notes,
    obstacle,
    initialMembers: calibration.initialMembers,
    longestElectionUs: longestElectionMs * usPerMs,
    unchecked: {
      ...SIMULATED_SERVICE,
      ...(!calibration.readsVotes && because(unread, 'Vote Once', 'Election Restriction')),
      ...(!calibration.readsAcknowledgements && because(unread, 'Acknowledged Kept')),
      ...(!calibration.showsCommit &&
        because('`show` must return `commitIndex`', ...COMMIT_CHECKS, 'Commit Own Term')),
      ...(!calibration.showsMatch &&
        because('`show` must return `matchIndex`', 'Match Truth', 'Monotone Match')),
      ...(!calibration.showsLeader && because('`show` must return `leader`', 'Leader Heeded')),
      ...because('the simulator reads the configuration from the log', 'Configuration Truth'),
    },
    init(config, durable) {
      const state = new ClassServer(config, durable, conventions);
      state.realm = create(state, config.sources);
      return { state, effects: state.start(durable, { isTyped: true, callTimeoutMs }) };
    },
    step: (config, state, input) => ({ state, effects: state.step(config, input) }),
    view: (state) => state.view(),
    timer: (timer): TimerMeaning | null => plainMeaning(timer.replace(/ \d+$/, '')),
    claims: ({ claims }) => claims,
    describe: describeMessage,
    digest: digestMessage,
  };
}

const NEEDS_STORAGE = because(
  'the adapter must use `storage` or `syncStorage` in place of `store`',
  ...COMMIT_CHECKS,
  'Acknowledged Kept',
  'Commit Durability',
  'Commit Own Term',
  'Committed Never Truncated',
  'Effect Ordering',
  'Elected By Majority',
  'Election Restriction',
  'Leader Append-Only',
  'Leader Completeness',
  'Leader Heeded',
  'Log Matching',
  'Match Truth',
  'Monotone Match',
  'Restart Truth',
  'Snapshot Truth',
  'Vote Once',
);

/** The peer for an adapter that uses `store`. */
function opaquePeer(
  name: string,
  { create, images }: Realms,
  { longestElectionMs, obstacle }: Calibration,
): Peer<OpaqueServer, HostedMessage> {
  const peer: Peer<OpaqueServer, HostedMessage> = {
    name,
    states: 'mutable',
    storage: 'hidden',
    needs: ['chance'],
    adapterNotes: [
      'without `storage` or `syncStorage`, the log, votes and durability are not checked, and a missing `await` cannot be found',
    ],
    obstacle,
    longestElectionUs: longestElectionMs * 1_000,
    unchecked: { ...SIMULATED_SERVICE, ...NEEDS_STORAGE },
    init(config, durable) {
      const state = new OpaqueServer(config);
      state.realm = create(state, config.sources);
      const settings = { isTyped: false, callTimeoutMs: CALL_TIMEOUT_MS };
      return { state, effects: state.start(durable, settings) };
    },
    step: (config, state, input) => ({ state, effects: state.step(config, input) }),
    view: (state) => state.view(),
    describe: describeOpaque,
  };
  if (images === undefined) return peer;
  return {
    ...peer,
    save: (state) => ({ image: images.save(state.realm), outside: state.save() }),
    restore(config, saved) {
      const { image, outside } = saved as { image: unknown; outside: OpaqueImage };
      const state = new OpaqueServer(config);
      state.load(outside);
      state.realm = images.restore(state, image);
      return state;
    },
  };
}
