/** Peers with bugs that need a rare part of a run, or that an excuse hides. */
import { readFileSync } from 'node:fs';
import { transformSync } from 'esbuild';
import { nondeterministic } from '../../linearizability/model/nondeterministic.ts';
import { replicaOf } from '../../sim/clients/sessions.ts';
import type { Peer } from '../../contract/index.ts';
import { modernRaft, raft } from '../../raft/index.ts';
import { all, redefine, replace, type Edit } from '../../tools/mutants/edits.ts';
import { VARIANTS } from '../../tools/mutants/second/variants.ts';

/** Returns the second Raft with `edits`. */
export function second(...edits: readonly Edit[]): Peer {
  const source = all(
    ...edits,
    replace('export const', 'const'),
  )(readFileSync('tools/mutants/second/raft.ts', 'utf8'));
  // oxlint-disable-next-line no-implied-eval -- The source imports only types.
  return new Function(`${transformSync(source, { loader: 'ts' }).code}; return second;`)() as Peer;
}

const UNACKNOWLEDGED = VARIANTS['no-acknowledgements']!;

export const BUGS = {
  'counts a vote after a restart': () =>
    second(
      redefine(
        'countVote(server, from)',
        `const { state, config: { id } } = server;
        if (from !== id && state.token === 0 && state.votedFor === id && state.role === 'follower')
          Object.assign(state, { role: 'candidate', votes: [id] });
        original(server, from);`,
      ),
    ),
  'handles a rejection after a restart': () =>
    second(
      redefine(
        'onReply(server, from, reply)',
        `const isWrong = reply.type === 'Rejected' && server.state.progress.length === 0;
        (isWrong ? onRejection(server, from, reply) : original(server, from, reply));`,
      ),
    ),
  'appends no no-op': () =>
    second(UNACKNOWLEDGED, VARIANTS['noop-on-demand']!, redefine('ensureOwnEntry()', '')),
  'ignores an append below its snapshot': () =>
    second(
      redefine(
        'onAppend(server, from, request)',
        `if (request.prevIndex < server.state.snapshot.index) followLeader(server, from);
        else original(server, from, request);`,
      ),
    ),
  'ignores a proposal while it is busy': () =>
    second(
      UNACKNOWLEDGED,
      redefine(
        'onPropose(server, id, command)',
        "if (server.state.role !== 'leader' || server.state.unsynced.length < 4) original(server, id, command);",
      ),
    ),
  'follows a hint from its earlier, longer log': () =>
    second(
      replace('{ type }: Message', '{ type, prevIndex }'),
      replace("{ type: 'Outdated', term }", "{ type: 'Outdated', term, prevIndex }"),
      replace(
        "case 'Outdated':",
        `case 'Outdated':
          if (state.role === 'leader' && message.prevIndex > lastIndex(state) + 1)
            throw new RangeError('The hint is beyond the log.');`,
      ),
    ),
  'steps down at its second quorum check': () =>
    second(replace('{ active: true, round', '{ round')),
  'postpones its election with each read': () =>
    second(
      redefine(
        'onRead(server, id)',
        "original(server, id); if (server.state.role === 'follower') resetElectionTimer(server);",
      ),
    ),
  'stores old data in its second snapshot': () =>
    second(
      redefine(
        'compact(server, index, data)',
        `const { snapshot } = server.state;
        if (index >= snapshot.index + 500) original(server, index, snapshot.data ?? data);`,
      ),
    ),
  'postpones its quorum check with each proposal': () => busyLeader as Peer,
  'never ends a lease of a minute': () => leasing(Infinity),
};

export const forgetsReads = (): Peer =>
  second(UNACKNOWLEDGED, replace('for (const { id } of state.reads) refuse(server, id);', ''));

const busyLeader: typeof modernRaft = {
  ...modernRaft,
  step(config, before, input) {
    const { state, effects } = modernRaft.step(config, before, input);
    const postpones =
      input.type === 'propose' &&
      state.role === 'leader' &&
      config.options?.['checkQuorum'] === true;
    const us = config.electionTimeoutMinUs;
    const timer = { type: 'setTimer', timer: 'quorum', minUs: us, maxUs: us } as const;
    return { state, effects: postpones ? [...effects, timer] : effects };
  },
};

export const LEASE_MS = 60_000;

/** A Raft whose service grants a lease for `lastsMs`. Its model expects {@link LEASE_MS}. */
export function leasing(lastsMs: number): Peer {
  const service = nondeterministic<number, number, boolean>({
    name: 'lease',
    initial: 0,
    request: ({ nowMs = 0 }) => nowMs,
    nextStates: (endMs, nowMs, isGranted) =>
      isGranted === nowMs < endMs ? [] : [nowMs < endMs ? endMs : nowMs + LEASE_MS],
    replica: replicaOf({
      initial: 0,
      apply: (endMs: number, nowMs: number) =>
        nowMs < endMs ? [endMs, false] : [nowMs + lastsMs, true],
    }),
  });
  return { ...raft, service };
}
