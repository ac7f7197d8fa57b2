/** The service's end of a guest's `applyCh`, which deals with one message at a time. */
import type { ApplyMsg } from './api.ts';
import type { GuestInput, GuestOutput } from './guest.ts';

/** Gives the service a message. `agrees` is false if the guest has refused its snapshot. */
type Deliver = (message: ApplyMsg, agrees: boolean) => GuestInput | null | void;

export class ApplyChannel {
  readonly #send: (input: GuestInput) => void;
  readonly #deliver: Deliver;
  /** The message that the service is dealing with, or that waits for `Snapshot` to return. */
  #message: ApplyMsg | null = null;
  /** While `Snapshot` runs: whether `deliver` asked for it, or the service on its own. */
  #capture: 'delivery' | 'service' | null = null;

  /** `deliver` may return a `snapshot` input. The next message is then read after it. */
  constructor(send: (input: GuestInput) => void, deliver: Deliver) {
    this.#send = send;
    this.#deliver = deliver;
  }

  get isBusy(): boolean {
    return this.#message !== null || this.#capture !== null;
  }

  /** Calls `Snapshot` between two messages. */
  capture(input: GuestInput): void {
    this.#capture = 'service';
    this.#send(input);
  }

  handle(output: Extract<GuestOutput, { kind: 'apply' | 'installed' | 'captured' }>): void {
    if (output.kind === 'installed') return this.#finish(output.agrees);
    if (output.kind === 'apply') this.#message = output.message;
    else if (this.#capture === 'delivery') return this.#readNext();
    else this.#capture = null;
    if (this.#message === null || this.#capture !== null) return;
    const {
      snapshotValid,
      snapshotTerm: term = 0,
      snapshotIndex: index = 0,
      snapshot,
    } = this.#message;
    if (!snapshotValid) this.#finish(true);
    else this.#send({ kind: 'condInstall', term, index, data: snapshot ?? new Uint8Array() });
  }

  #finish(agrees: boolean): void {
    const input = this.#deliver(this.#message!, agrees);
    if (!input) return this.#readNext();
    this.#capture = 'delivery';
    this.#send(input);
  }

  #readNext(): void {
    this.#message = this.#capture = null;
    this.#send({ kind: 'taken' });
  }
}
