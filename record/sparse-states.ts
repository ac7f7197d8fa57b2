/**
 * Bounds the memory that the recorded states of a pure peer take. Each state may have its own copy of
 * the log, so once a log is long, only the first state of each block of events is kept. The others
 * are computed again when they are read, and their views share one copy of the log.
 */
import type { AnyInput, PeerConfig, PeerMessage, PeerView, StepResult } from '../contract/peer.ts';
import { DecoratedPeer } from '../sim/peer/decorated-peer.ts';
import { captureView, type CapturedView } from '../sim/peer/mutable/captured-view.ts';
import { unobserved } from '../sim/peer/printing.ts';
import { enterStep, leaveStep } from '../sim/peer/purity-guard.ts';
import { suppliedBy, supplyAgain, type Supplied } from '../sim/random/step-sources.ts';
import { diff } from './diff.ts';
import type { Touch } from './recorder/run-event.ts';

/** Every state whose log has at most this many entries is kept. */
const SHORT_LOG = 512;
/** Blocks grow with the log, so that the kept states cost this many entries for each event. */
const ENTRIES_PER_EVENT = 64;

interface Block<S, M extends PeerMessage> {
  readonly first: Touch<S>;
  readonly calls: { config: PeerConfig; input: AnyInput<M>; supplied: Supplied }[];
  /** Its later touches, and the number of calls before each. */
  readonly touches: { touch: Touch<S>; calls: number }[];
  /** While the block is cached, this holds its known states by their number of calls. */
  states?: (S | undefined)[] | undefined;
}

/** Run this in place of the peer, and {@link add} each touch. */
export class SparseStates<S, M extends PeerMessage> extends DecoratedPeer<S, M> {
  // These lists are indexed by server.
  readonly #open: (Block<S, M> | undefined)[] = [];
  readonly #views: (CapturedView | null)[] = [];
  readonly #cached: Block<S, M>[][] = [];

  override step(config: PeerConfig, state: S, input: AnyInput<M>): StepResult<S, M> {
    const result = this.peer.step(config, state, input);
    this.#open[config.id]?.calls.push({ config, input, supplied: suppliedBy(config) });
    return result;
  }

  /** Releases the server's previous state at once, because V8 is slow to collect older garbage. */
  add(touch: Touch<S>): void {
    const { node, incarnation, up, view } = touch;
    // A view that violates the contract may lack its log.
    const entries = up ? view?.log?.lastIndex - view?.log?.snapshotIndex : 0;
    const block = this.#open[node];
    if (
      block?.first.incarnation === incarnation &&
      block.touches.length < entries / ENTRIES_PER_EVENT
    ) {
      if (block.touches.length > 0) this.release(block);
      block.touches.push({ touch, calls: block.calls.length });
      return;
    }
    if (block !== undefined) this.close(block);
    this.#open[node] = entries > SHORT_LOG ? { first: touch, calls: [], touches: [] } : undefined;
  }

  /** Ends the recording. The last block of each server, which may hold a violation, gets its own logs. */
  finish(): void {
    for (const block of this.#open.splice(0)) if (block !== undefined) this.restoreLogs(block, -1);
  }

  /** The copies of a log assume Log Matching, so this checks that the peer has not broken it. */
  private close(block: Block<S, M>): void {
    const touch = block.touches.at(-1)?.touch;
    if (touch === undefined) return;
    const { log } = touch.view;
    this.release(block);
    if (diff(log, touch.view.log).leaves.length > 0) this.restoreLogs(block);
  }

  private restoreLogs({ first, touches }: Block<S, M>, end?: number): void {
    this.#views[first.node] = null;
    for (const { touch } of touches.slice(0, end))
      Object.assign(touch.view, { log: this.peer.view(touch.state).log });
  }

  /** Removes the references of the block's newest touch to its state. */
  private release(block: Block<S, M>): void {
    const { touch, calls } = block.touches.at(-1)!;
    const { node, view: own, state } = touch;
    const shown = own === state ? undefined : own.state;
    this.#views[node] = captureView(own, this.#views[node] ?? null, shown);
    const { progress, hiddenCommit } = own;
    const view: PeerView = Object.assign({ hiddenCommit }, this.#views[node], { progress });
    // A member that the view shares with the state must stay identical; see `isShown`.
    for (const name of ['log', 'progress'] as const) {
      let kept = view[name];
      if (own[name] !== (state as Partial<PeerView>)[name]) continue;
      const get = (): unknown => (block.states?.[calls] as PeerView | undefined)?.[name] ?? kept;
      const set = (value: typeof kept): void => void (kept = value);
      Object.defineProperty(view, name, { get, set });
    }
    Object.defineProperties(touch, {
      view: { value: view },
      state: { get: () => this.stateAfter(block, calls) },
    });
  }

  /** Two blocks of each server are cached, because debuggers compare two of its states. */
  private stateAfter(block: Block<S, M>, calls: number): S {
    const cached = (this.#cached[block.first.node] ??= []);
    if (block.states === undefined && cached.push(block) > 2) cached.shift()!.states = undefined;
    const states = (block.states ??= [block.first.state]);
    let known = states.findLastIndex((state, i) => i <= calls && state !== undefined);
    const replay = (): void => {
      // A reader that moves forwards no longer needs the earlier states.
      states.fill(undefined, 1, known);
      for (const { config, input, supplied } of block.calls.slice(known, calls)) {
        supplyAgain(config, supplied);
        enterStep(config.id, input.type);
        const { state } = this.peer.step(config, states[known]!, input);
        leaveStep();
        states[++known] = state;
      }
    };
    if (known < calls) unobserved(replay);
    return states[calls]!;
  }
}
