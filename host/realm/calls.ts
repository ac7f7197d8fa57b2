/** Request-reply calls for Rafts that use RPCs. On the network they are ordinary messages. */
import type { EventLoop } from './event-loop.ts';
import type { Port } from './realm.ts';
import type { Json } from './runtime.ts';

interface Caller {
  readonly done: (reply: Json) => void;
  readonly timer: object;
}

export class Calls {
  private readonly port: Port;
  private readonly loop: EventLoop;
  private readonly open = new Map<number, Caller>();
  /** A request and its reply share a number that no other incarnation of the server uses. */
  private next: number | null = null;

  constructor(port: Port, loop: EventLoop) {
    this.port = port;
    this.loop = loop;
  }

  /** Resolves to the reply, or rejects on timeout. */
  call(to: unknown, request: unknown, timeoutMs: number): Promise<Json> {
    const { port, loop, open } = this;
    this.next ??= port.word() * 2 ** 20;
    const call = this.next++;
    const type = typeOf(request);
    return new Promise((done, failed) => {
      const expire = (): void => {
        open.delete(call);
        failed(new Error(`no answer to ${type} from server ${String(to)} within ${timeoutMs} ms`));
      };
      open.set(call, { done, timer: loop.setTimer(expire, timeoutMs, 'call', []) });
      port.call(to, request, call, type);
    });
  }

  /** Ignores a reply that is late or repeated. */
  settle(call: number, reply: Json): void {
    const caller = this.open.get(call);
    if (caller === undefined) return;
    this.open.delete(call);
    this.loop.clearTimer(caller.timer);
    caller.done(reply);
  }
}

function typeOf(request: unknown): string {
  const type =
    typeof request === 'object' && request !== null && 'type' in request ? request.type : '';
  return typeof type === 'string' && type !== '' ? type : 'call';
}
