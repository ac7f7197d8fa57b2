/**
 * Tracks the requests that a program has yet to answer. Libraries forget a read without notice when
 * a message is lost, and confirm one twice when a message is duplicated, whereas the simulator wants
 * exactly one answer.
 */
import type { AnyInput, Effect, PeerConfig, PeerId, RequestId } from '../../contract/index.ts';
import { isTick, tickSettings } from './ticks.ts';

/** A read times out after this many election timeouts, counted in ticks. */
const READ_TIMEOUT_ELECTIONS = 3;

/** On a busy server this comes first, because the simulator demands an answer within 200 steps. */
const READ_TIMEOUT_STEPS = 150;

interface Request {
  readonly id: RequestId;
  readonly isRead: boolean;
  /** The server's counts when the request first arrived. */
  readonly steps: number;
  readonly ticks: number;
}

/** A mirror saves it with a shallow copy of its fields. */
export class OpenRequests {
  /** Oldest first. The list is replaced, never modified. */
  private open: readonly Request[] = [];
  /** Counts inputs. Each entry for the service counts in place of the `applied` inputs. */
  private steps = 0;
  private ticks = 0;

  /** Notes an input. Returns false if it repeats an open proposal or change, and is not to be sent. */
  admit(input: AnyInput): boolean {
    if (!('id' in input)) return true;
    const { id } = input;
    const isRead = input.type === 'read';
    // A library that has forgotten a read needs the retry.
    if (this.open.some((each) => each.id === id && each.isRead === isRead)) return isRead;
    this.open = [...this.open, { id, isRead, steps: this.steps, ticks: this.ticks }];
    return true;
  }

  /**
   * Returns the effects of a step without the answers to requests that are not open, followed by
   * rejections of the reads that have timed out. `input` is null for `init`.
   */
  settle(
    config: PeerConfig,
    input: AnyInput | null,
    effects: readonly Effect[],
    leader: PeerId,
  ): readonly Effect[] {
    let hasAnswers = false;
    for (const effect of effects) {
      if (effect.type === 'apply') this.steps += effect.entries.length;
      else hasAnswers ||= 'id' in effect;
    }
    const kept = hasAnswers ? effects.filter((each) => this.#close(each, input)) : effects;
    if (input === null || input.type === 'applied') return kept;
    this.steps++;
    if (isTick(input)) this.ticks++;
    if (this.open.length === 0) return kept;
    const timeoutTicks = READ_TIMEOUT_ELECTIONS * tickSettings(config).electionTicks;
    const expired = this.open.filter(
      ({ isRead, steps, ticks }) =>
        isRead && (this.steps - steps >= READ_TIMEOUT_STEPS || this.ticks - ticks >= timeoutTicks),
    );
    if (expired.length === 0) return kept;
    this.open = this.open.filter((each) => !expired.includes(each));
    const rejection = {
      type: 'requestDropped',
      leader,
      isTimedOut: true,
      isInferred: true,
    } as const;
    return [...kept, ...expired.map(({ id }): Effect => ({ ...rejection, id }))];
  }

  /** Closes the request that `effect` answers. Returns false if it is an answer to no open one. */
  #close(effect: Effect, input: AnyInput | null): boolean {
    if (!('id' in effect) || effect.type === 'callReturned') return true;
    // A read and a proposal may be open under one id. The simulator reports an answer of the wrong type.
    const named = this.open.filter(({ id }) => id === effect.id);
    const isRead =
      effect.type === 'requestDropped' ? input?.type === 'read' : effect.type === 'readReady';
    const request = named.find((each) => each.isRead === isRead) ?? named[0];
    this.open = this.open.filter((each) => each !== request);
    return request !== undefined;
  }
}
