/** Wrappers that change what a peer writes, and when. */
import type { Effect } from '../../contract/index.ts';
import type { RaftState } from '../../raft/index.ts';
import {
  type AnyPeer,
  isTimer,
  isWrite,
  layered,
  rulesWithout,
  setTimer,
  type Turn,
} from './layer.ts';

interface Queue {
  /** Writes that are not issued yet, and the messages that wait for them. */
  queued: readonly Effect[];
  issued: number;
}

function needsQueue({ issued }: Queue, effect: Effect): boolean {
  return isWrite(effect) || (effect.type === 'send' && effect.requires > issued);
}

function issueQueued({ own, effects }: Turn<Queue>): void {
  effects.push(...own.queued);
  own.issued = own.queued.findLast(isWrite)?.token ?? own.issued;
  own.queued = [];
}

/** Issues all writes of an instant together, at its end. */
export function withBatchedWrites(peer: AnyPeer): AnyPeer {
  return layered<Queue>(peer, {
    initial: { queued: [], issued: 0 },
    members: { rules: rulesWithout(peer, 'Log As Written') },
    timers: { sync: 'flush' },
    onEffect({ own, effects }, effect) {
      if (!needsQueue(own, effect)) return void effects.push(effect);
      if (own.queued.length === 0) effects.push(setTimer('sync', 0));
      own.queued = [...own.queued, effect];
    },
    onInput: (turn, input) => (isTimer(input, 'sync') ? issueQueued(turn) : turn.step(input)),
  });
}

/** Keeps one batch of writes in flight, and delays the next until that one is durable. */
export function withDelayedWrites(peer: AnyPeer): AnyPeer {
  return layered<Queue & { durable: number }>(peer, {
    initial: { queued: [], issued: 0, durable: 0 },
    members: { rules: rulesWithout(peer, 'Log As Written') },
    onEffect({ own, effects }, effect) {
      if (needsQueue(own, effect)) own.queued = [...own.queued, effect];
      else effects.push(effect);
    },
    afterStart: issueQueued,
    onInput(turn, input) {
      if (input.type === 'persisted') turn.own.durable = input.token;
      turn.step(input);
      if (turn.own.durable === turn.own.issued) issueQueued(turn);
    },
  });
}

/** Leaves room for the entries of one append between two tokens of the inner peer. */
const TOKEN_STRIDE = 1_024;

/** Writes each entry with an effect of its own. */
export function withOneWritePerEntry(peer: AnyPeer): AnyPeer {
  return layered(peer, {
    initial: {},
    onInput: (turn, input) =>
      turn.step(
        input.type === 'persisted' ? { ...input, token: input.token / TOKEN_STRIDE } : input,
      ),
    onEffect({ effects }, effect) {
      if (effect.type === 'send') {
        return void effects.push({ ...effect, requires: effect.requires * TOKEN_STRIDE });
      }
      if (!isWrite(effect)) return void effects.push(effect);
      const token = effect.token * TOKEN_STRIDE;
      if (effect.type !== 'appendEntries' || effect.entries.length === 0) {
        return void effects.push({ ...effect, token });
      }
      const first = token - effect.entries.length + 1;
      effect.entries.forEach((entry, i) => {
        effects.push({ ...effect, token: first + i, after: effect.after + i, entries: [entry] });
      });
    },
  });
}

interface Retries {
  /** Writes that are not durable yet, and the messages that wait for them. */
  pending: readonly Effect[];
  durable: number;
  /** The disk knows the inner peer's write `token` as `token + shift`. */
  shift: number;
  isFailing: boolean;
}

const tokenOf = (effect: Effect): number =>
  isWrite(effect) ? effect.token : effect.type === 'send' ? effect.requires : 0;
const shifted = (effect: Effect, shift: number): Effect =>
  effect.type === 'send'
    ? { ...effect, requires: effect.requires + shift }
    : ({ ...effect, token: tokenOf(effect) + shift } as Effect);

/** After a disk error it holds all writes back for a while, and then issues them again. */
export function withWriteRetries(peer: AnyPeer): AnyPeer {
  return layered<Retries>(peer, {
    initial: { pending: [], durable: 0, shift: 0, isFailing: false },
    members: {
      inputs: [...(peer.inputs ?? []), 'writeFailed'],
      rules: rulesWithout(peer, 'Log As Written'),
    },
    timers: { retry: null },
    onEffect({ own, effects }, effect) {
      if (tokenOf(effect) <= own.durable) {
        return void effects.push(effect.type === 'send' ? { ...effect, requires: 0 } : effect);
      }
      own.pending = [...own.pending, effect];
      if (!own.isFailing) effects.push(shifted(effect, own.shift));
    },
    onInput(turn, input) {
      const { own, effects } = turn;
      if (input.type === 'writeFailed') {
        own.isFailing = true;
        own.shift += own.pending.findLast(isWrite)!.token - own.durable;
        effects.push(setTimer('retry', 5_000, 20_000));
      } else if (isTimer(input, 'retry')) {
        own.isFailing = false;
        effects.push(...own.pending.map((effect) => shifted(effect, own.shift)));
      } else if (input.type === 'persisted') {
        own.durable = input.token - own.shift;
        own.pending = own.pending.filter((effect) => tokenOf(effect) > own.durable);
        turn.step({ type: 'persisted', token: own.durable });
      } else turn.step(input);
    },
  });
}

/** Stores its commit index with its other writes, and starts from it. It needs our Raft's state. */
export function withStoredCommit(peer: AnyPeer): AnyPeer {
  const restoring: AnyPeer = {
    ...peer,
    init(config, durable) {
      const started = peer.init(config, durable);
      const state = started.state as RaftState;
      if (peer.view(state) !== state) return started;
      const stored = Math.min(Number(durable.blobs?.['commit'] ?? 0), state.log.lastIndex);
      const first = state.commitIndex + 1;
      if (stored < first) return started;
      const apply: Effect = { type: 'apply', first, entries: state.log.slice(first, stored + 1) };
      return { state: { ...state, commitIndex: stored }, effects: [...started.effects, apply] };
    },
  };
  // The inner peer's tokens are doubled, which leaves the odd ones for the commit index.
  return layered(restoring, {
    initial: { known: 0, stored: 0 },
    members: { storage: 'log' },
    onInput(turn, input) {
      // Only the entries committed before this step are sure to have been written.
      turn.own.known = turn.view().commitIndex;
      turn.step(input.type === 'persisted' ? { ...input, token: input.token >> 1 } : input);
    },
    onEffect({ own, effects }, effect) {
      if (effect.type === 'send')
        return void effects.push({ ...effect, requires: 2 * effect.requires });
      if (!isWrite(effect)) return void effects.push(effect);
      const token = 2 * effect.token;
      if (own.known > own.stored) {
        effects.push({ type: 'saveBlob', token: token - 1, key: 'commit', data: own.known });
        own.stored = own.known;
      }
      effects.push({ ...effect, token });
    },
  });
}
