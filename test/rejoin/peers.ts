/** Rafts that meet an emptied disk or a silent server: correct ones, and their faulty twins. */
import { readFileSync } from 'node:fs';
import type { Peer, PeerMessage } from '../../contract/index.ts';
import { ASYNC_CLASS, hostEdited, STORE_CLASS, type Edit } from '../../host/class/testing.ts';
import { processPeer } from '../../host/index.ts';
import { probing } from '../../raft/core/progress.ts';
import { guardedRaft, modernRaft } from '../../raft/index.ts';
import { VARIANTS } from '../../tools/mutants/second/variants.ts';
import { adding, hostVariant, type Edit as ProgramEdit } from '../http/programs.ts';
import { second } from '../recovery/peers.ts';
import { template } from '../same-run/peers.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeFiles } from '../write-files.ts';

/** The wrapper reads the states and messages of several Rafts. */
// oxlint-disable-next-line typescript/no-explicit-any
type Any = any;

export const declaring = (peer: Peer<Any, Any>): Peer => ({ ...peer, rejoinsEmpty: true });

const isOwn = (message: PeerMessage) => message.type === 'Emptied';

/**
 * Teaches a pure peer to rejoin. Each request carries the leader's match index, so a follower with a shorter log
 * knows that it has lost its disk, and says so. `restart` returns the leader's new progress for that follower.
 */
function rejoining(peer: Peer<Any, Any>, restart: (old: object, state: Any) => object): Peer {
  return declaring({
    ...peer,
    kinds: { ...peer.kinds, Emptied: null },
    kind: (message) => (isOwn(message) ? 'Emptied' : (peer.kind?.(message) ?? message.type)),
    claims: (message, ...ends) => (isOwn(message) ? null : peer.claims!(message, ...ends)),
    describe: (message) =>
      isOwn(message) ? 'Emptied' : (peer.describe?.(message) ?? message.type),
    digest: undefined as never,
    step(config, before, input: Any) {
      const { message, from } = input;
      if (message !== undefined && isOwn(message)) {
        const old =
          before.role === 'leader' && before.term === message.term && before.progress[from];
        const state = old
          ? { ...before, progress: before.progress.with(from, restart(old, before)) }
          : before;
        return { state, effects: [] };
      }
      const { state, effects } = peer.step(config, before, input);
      const { progress, term, log } = peer.view(state);
      const tagged = effects.map((effect) => {
        if (effect.type !== 'send') return effect;
        const matched = progress?.[effect.to]?.matchIndex;
        return matched ? { ...effect, message: { ...effect.message, matched } } : effect;
      });
      if (message?.term === term && message.matched > log.lastIndex)
        tagged.push({ type: 'send', to: from, message: { type: 'Emptied', term }, requires: 0 });
      return { state, effects: tagged };
    },
  });
}

const secondWith = (...names: string[]) =>
  rejoining(second(...names.map((name) => VARIANTS[name]!)), (old) => ({
    ...old,
    matchIndex: 0,
    nextIndex: 1,
  }));

/** All of these compact their logs and change their members. */
export const PURE = {
  'a plain Raft': () => secondWith(),
  'a Raft without a no-op': () => secondWith('noop-on-demand'),
  'a Raft with leases': () => rejoining(modernRaft, () => probing(0, 1)),
  'a Raft with leases on a clock': () => rejoining(guardedRaft, () => probing(0, 1)),
};

const BELIEVES_FOLLOWER: Edit[] = [
  ['const last = prevLogTerm', 'const known = this.matchIndex.get(to)!;\nconst last = prevLogTerm'],
  [
    'const match = Math.max(',
    'if (!success && lastIndex < known) this.matchIndex.set(to, 0);\nconst match = Math.max(',
  ],
];
const hostClass = (files: readonly string[], edits: Edit[], options = {}) =>
  hostEdited(temporaryFolder(), files, edits, {
    acknowledges: 'committed',
    showsLog: true,
    rejoinsEmpty: true,
    ...options,
  });
const IN_MEMORY: Edit[] = [
  [
    'load: async () => ({ ...storage, log: storage.entries() })',
    'load: async () => ({ term: 0, votedFor: null, snapshot: null, log: [] })',
  ],
  ...['saveState', 'append', 'saveSnapshot'].map((call): Edit => [
    `: storage.${call},`,
    ': async () => {},',
  ]),
  ['others, storage, call', 'others, call'],
];

export const CLASSES = {
  'a class': () => hostClass(ASYNC_CLASS, BELIEVES_FOLLOWER),
  'a store': () => hostClass(STORE_CLASS, BELIEVES_FOLLOWER),
  'a class that stores nothing': () =>
    hostClass(ASYNC_CLASS, [...BELIEVES_FOLLOWER, ...IN_MEMORY], { restarts: false }),
};

/** The example with the member `leader`. */
const hostProgram = (...edits: ProgramEdit[]) =>
  hostVariant({
    server: [
      adding('let leader = null;'),
      ["role = 'leader';", '$&\nleader = self;'],
      ['term = seen;', '$&\nleader = null;'],
      ['term++;', '$&\nleader = null;'],
      ['entries, commitIndex };', 'entries, commitIndex, leader };'],
      ['if (termAt(body.prevIndex) !==', 'leader = body.leader;\n$&'],
      ...edits,
    ],
    adapter: [[/role, term,/g, 'leader, $&']],
    options: { rejoinsEmpty: true },
  });

export const rejoiningProgram = () =>
  hostProgram([
    'if (!reply?.success || term',
    'if (reply?.success === false && term === request.term) matchIndex.set(peer, 0);\n$&',
  ]);

/** The example counts its votes once every request has ended, which takes `requestMs` at a silent server. */
export const awaitingAllVotes = (requestMs: number, options: object = {}) =>
  hostVariant({
    server: [
      ['function startElection', 'async $&'],
      [
        'for (const peer of peers) void requestVote(peer, voters);',
        "const asked = term;\nawait Promise.all(peers.map((peer) => requestVote(peer, voters)));\nif (role !== 'candidate' || term !== asked) return;",
      ],
      ['if (isMajority(voters.add(peer).size)) becomeLeader();', 'voters.add(peer);'],
      ['REQUEST_MS = 250', `REQUEST_MS = ${requestMs}`],
    ],
    options,
  });

/** This Raft believes every rejection, so a late one lowers its match index too. */
export function pythonRaft() {
  const text = readFileSync('examples/python/raft.py', 'utf8').replace(
    'elif self.match[src] <= body["index"] < self.next[src] - 1:',
    'elif body["index"] < self.next[src] - 1:\n            self.match[src] = min(self.match[src], body["index"])',
  );
  const directory = writeFiles(temporaryFolder(), { 'raft.py': text });
  return processPeer({
    command: ['python3', 'raft.py'],
    directory,
    protocol: 2,
    startsOver: true,
    ignores: ['applied', 'snapshot'],
    rejoinsEmpty: true,
  });
}

const GOES_BACK =
  'setProgress(state, from, { matchIndex, nextIndex: Math.max(reply.nextIndex, matchIndex + 1) });';
const ONLY_FOR_NEW_ENTRIES = `if (reply.nextIndex === 1 && matchIndex < state.log.length) setProgress(state, from, { matchIndex, nextIndex: 1 });
  else ${GOES_BACK}`;

/** The default scenario finds each. */
export const FAULTY = {
  'a leader that never goes below its match index': async () => declaring(await template()),
  'a leader that does so only for new entries': async () =>
    declaring(await template([GOES_BACK, ONLY_FOR_NEW_ENTRIES])),
  'a leader that sends it no snapshot': () =>
    rejoining(second(), (old, { snapshot }) => ({
      ...old,
      matchIndex: snapshot.index,
      nextIndex: snapshot.index + 1,
    })),
  'a class': () => hostClass(ASYNC_CLASS, []),
  'a class that stores nothing': () => hostClass(ASYNC_CLASS, IN_MEMORY, { restarts: false }),
  'a program': () => hostProgram(),
};
