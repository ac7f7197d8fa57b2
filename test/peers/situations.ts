/**
 * Mistakes that fail only in a situation which one script or one stage of the recovery builds. Each comes with
 * a twin that does the same work correctly.
 */
import {
  changed,
  faultyPeer,
  isTimer,
  modelPeer,
  received,
  refused,
  rewritten,
  standardStep,
  stepWith,
  type OfStep,
} from './bug-model.ts';
import { modernRaft, NONE, type ModernRaftPeer, type RaftState } from '../../raft/index.ts';

/** The state of the built-in Raft, with one more field. */
type With<T> = RaftState & { readonly memory?: T };

/** A leader caches its newest entries, and sends none to a follower that needs an older one. */
const caching = (name: string, cached: number): ModernRaftPeer =>
  modelPeer(name, (config, before, input) => {
    const result = standardStep(config, before, input);
    const { lastIndex } = result.state.log;
    return rewritten(result, 'AppendEntries', (request) =>
      lastIndex - request.prevLogIndex > cached ? { ...request, entries: [] } : request,
    );
  });

const hastyStep = stepWith({ isReadable: () => true });

/** A leader waits for a commit of its own term before its first read, and remembers that it has. */
const waitingOnce = (name: string, forgets: boolean): ModernRaftPeer => ({
  ...modelPeer(name, (config, before: With<boolean>, input) => {
    const result = (before.memory === true ? hastyStep : standardStep)(config, before, input);
    const leads = result.state.role === 'leader';
    const reads = leads && result.effects.some(({ type }) => type === 'readReady');
    const memory = reads || (before.memory === true && (leads || !forgets));
    return changed<With<boolean>>(result, { memory });
  }),
  options: { ...modernRaft.options, leaseReads: { default: false } },
});

interface Write {
  readonly token: number;
  readonly term: number;
}

/** A follower answers its leader when a write of entries ends. It throws if `isLost` says that it no longer knows whom. */
const answering = (
  name: string,
  isLost: (state: RaftState, write: Write) => boolean,
): ModernRaftPeer =>
  modelPeer(name, (config, before: With<readonly Write[]>, input) => {
    const { memory: writes = [] } = before;
    const isDone = ({ token }: Write): boolean =>
      input.type === 'persisted' && token <= input.token;
    if (writes.some((write) => isDone(write) && isLost(before, write)))
      throw new Error('no leader');
    const result = standardStep(config, before, input);
    const { role, term } = result.state;
    const begun = result.effects.flatMap((effect) =>
      effect.type === 'appendEntries' && role === 'follower' ? { token: effect.token, term } : [],
    );
    const memory = [...writes.filter((write) => !isDone(write)), ...begun];
    return changed<With<readonly Write[]>>(result, { memory });
  });

const installingStep = stepWith({ isSnapshotStale: () => false });

const isBeforeApply: OfStep<boolean> = (_, { log, lastApplied, commitIndex }, input) => {
  const index = received(input, 'InstallSnapshot')?.message.snapshot.index ?? 0;
  return index > Math.max(lastApplied, log.snapshotIndex) && index < commitIndex;
};

const isNewerReply: OfStep<boolean> = (_, { role, term }, input) =>
  role === 'leader' && (received(input, 'AppendEntriesReply')?.message.term ?? 0) > term;

/** With PreVote, a candidate that is behind raises no term, so only a reply can show a leader the newer one. */
const ignoring = (name: string, isIgnored: OfStep<boolean>): ModernRaftPeer => ({
  ...faultyPeer(name, isIgnored, (_, state) => ({ state, effects: [] })),
  options: { ...modernRaft.options, preVote: { default: true }, checkQuorum: { default: true } },
});

/** A leader refuses every change until it has heard from the voter that it added last, or for `patience` heartbeats. */
const awaitingJoiner = (name: string, patience: number): ModernRaftPeer =>
  modelPeer(name, (config, before: With<{ id: number; beats: number } | null>, input) => {
    const { memory: joiner = null } = before;
    if (input.type === 'reconfigure' && joiner !== null) return refused(before, input.id, NONE);
    const result = standardStep(config, before, input);
    const { role, configuration } = result.state;
    const id = configuration.voters.find((each) => !before.configuration.voters.includes(each));
    const isHeard = input.type === 'message' && input.from === joiner?.id;
    const beats = (joiner?.beats ?? 0) + (isTimer(input, 'heartbeat') ? 1 : 0);
    const waiting = joiner === null || isHeard || beats > patience ? null : { ...joiner, beats };
    const memory = id === undefined || id === config.id ? waiting : { id, beats: 0 };
    return changed<typeof before>(result, { memory: role === 'leader' ? memory : null });
  });

const correctCache = caching('whole-cache', Infinity);
const correctWrites = answering('any-write', () => false);

export const SITUATIONS: readonly (readonly [faulty: ModernRaftPeer, twin: ModernRaftPeer])[] = [
  [caching('far-behind', 256), correctCache],
  [caching('small-cache', 100), correctCache],
  [waitingOnce('returning-reader', false), waitingOnce('forgetting-reader', true)],
  [
    answering(
      'write-in-new-term',
      ({ role, term, leader }, write) =>
        role === 'follower' && term > write.term && leader === NONE,
    ),
    correctWrites,
  ],
  [answering('write-as-candidate', ({ role }) => role === 'candidate'), correctWrites],
  [faultyPeer('late-snapshot', isBeforeApply, installingStep), modernRaft],
  [ignoring('newer-reply-ignored', isNewerReply), ignoring('any-reply', () => false)],
  [awaitingJoiner('failed-joiner', Infinity), awaitingJoiner('patient-joiner', 3)],
];
