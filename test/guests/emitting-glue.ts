/** The adapter in the style of older packages, using Node's built-in modules and timer handles. */
import assert from 'node:assert';
import { EventEmitter } from 'node:events';
import { clearTimeout, setTimeout } from 'node:timers';
import { inherits } from 'node:util';
import type { Guest, Json, Runtime } from '../../host/realm/runtime.ts';
import glue from './glue.ts';

interface Inbox extends EventEmitter {
  readonly guest: Guest;
}

const Inbox = function (this: { guest: Guest }, guest: Guest): void {
  EventEmitter.call(this as never);
  this.guest = guest;
} as unknown as new (guest: Guest) => Inbox;
inherits(Inbox, EventEmitter);

export default function boot(runtime: Runtime): Guest {
  const inbox = new Inbox(glue(runtime));
  assert.equal(inbox.guest.show().role, 'follower');
  assert(inbox instanceof EventEmitter);
  inbox.once('message', (from: number, message: Json) => {
    clearTimeout(setTimeout(() => assert(false), 1_000).unref());
    inbox.guest.receive(from, message);
    inbox.on('message', (next: number, more: Json) => inbox.guest.receive(next, more));
  });
  return { ...inbox.guest, receive: (...message) => inbox.emit('message', ...message) };
}
