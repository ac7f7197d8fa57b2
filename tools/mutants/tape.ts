/**
 * Records the inputs of the peers in one run, with a hash of each result. A mutant with the same
 * results has the same run, so it need not be simulated. If the hash misses a difference, the
 * mutant survives, so the score can only be too low.
 */
import type { Durable, Input, PeerConfig, StepResult } from '../../contract/index.ts';
import type { RaftState } from '../../raft/core/state.ts';
import type { RaftMessage } from '../../raft/messages/messages.ts';
import type { RaftPeer } from '../../raft/peer.ts';
import type { Rafts } from './switchboard.ts';

type Result = StepResult<RaftState, RaftMessage>;

interface Call {
  readonly raft: keyof Rafts;
  readonly config: PeerConfig;
  /** The argument of `init`, or null for a step. */
  readonly durable: Durable | null;
  readonly input: Input<RaftMessage> | null;
  readonly answer: number;
}

export class Tape {
  private readonly calls: Call[] = [];
  /** The declared inputs, needs, rules and kinds of each peer that was called. */
  private readonly traits = new Map<keyof Rafts, string>();

  /** Wraps `peer` so that its calls are recorded on this tape. */
  recording(peer: RaftPeer, raft: keyof Rafts): RaftPeer {
    const keep = (
      given: PeerConfig,
      durable: Call['durable'],
      input: Call['input'],
      result: Result,
    ): Result => {
      // A clock is valid for one step only.
      const clock = given.clock && {
        earliestUs: given.clock.earliestUs,
        latestUs: given.clock.latestUs,
      };
      const config = clock === undefined ? given : { ...given, clock };
      if (input === null) this.traits.set(raft, traitsOf(peer));
      this.calls.push({ raft, config, durable, input, answer: hashOf(peer, config, result) });
      return result;
    };
    return {
      ...peer,
      init: (config, durable) => keep(config, durable, null, peer.init(config, durable)),
      step: (config, state, input) => keep(config, null, input, peer.step(config, state, input)),
    };
  }

  /** Whether these Rafts produce the recorded effects and views at every step. */
  fits(rafts: Rafts): boolean {
    for (const [raft, traits] of this.traits) if (traitsOf(rafts[raft]) !== traits) return false;
    const states: RaftState[] = [];
    try {
      for (const { raft, config, durable, input, answer } of this.calls) {
        const peer = rafts[raft];
        const result =
          input === null
            ? peer.init(config, durable!)
            : peer.step(config, states[config.id]!, input);
        if (hashOf(peer, config, result) !== answer) return false;
        states[config.id] = result.state;
      }
      return true;
    } catch {
      return false;
    }
  }
}

function traitsOf({ inputs, needs, rules, kinds }: RaftPeer): string {
  return JSON.stringify([inputs, needs, rules, kinds]);
}

function hashOf(peer: RaftPeer, { id }: PeerConfig, { state, effects }: Result): number {
  const { role, term, votedFor, leader, commitIndex, lastApplied, log, progress, configuration } =
    peer.view(state);
  let hash = mix(mix(mix(role.length, term), votedFor), leader);
  hash = mix(mix(mix(hash, commitIndex), lastApplied), log.snapshotIndex);
  hash = fold(mix(mix(hash, log.lastIndex), log.lastTerm), configuration);
  for (const known of progress ?? []) {
    hash = mix(mix(hash, known?.matchIndex ?? -1), known?.nextIndex ?? -1);
  }
  for (const effect of effects) {
    hash = fold(hash, effect);
    if (effect.type === 'setTimer') hash = fold(hash, peer.timer?.(effect.timer));
    if (effect.type !== 'send') continue;
    hash = fold(fold(hash, peer.kind(effect.message)), peer.claims(effect.message, id, effect.to));
  }
  return hash;
}

function mix(hash: number, value: number): number {
  return (Math.imul(hash ^ (hash >>> 15) ^ value, 0x2c1b3c6d) + 1) | 0;
}

function fold(start: number, value: unknown): number {
  if (typeof value === 'number') return mix(start, value);
  if (typeof value === 'string')
    return mix(mix(start, value.length), value.charCodeAt(value.length - 1));
  if (typeof value === 'boolean') return mix(start, value ? -2 : -3);
  let hash = mix(start, -4);
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) hash = fold(hash, value[i]);
  } else {
    const fields = value as Record<string, unknown>;
    // Snapshot data belongs to the service and is large.
    for (const name in fields) if (name !== 'data') hash = fold(hash, fields[name]);
  }
  return hash;
}
