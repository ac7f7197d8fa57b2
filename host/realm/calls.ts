/** Request-reply calls for Rafts that use RPCs. On the network they are ordinary messages. */
import type { Json } from './runtime.ts';

/** A request and its reply share a number that no other incarnation of the server uses. */
interface Request {
  readonly type: string;
  readonly call: number;
  readonly request: Json;
}

interface Reply {
  readonly type: string;
  readonly replyTo: number;
  readonly reply: Json;
}

interface Caller {
  readonly done: (reply: Json) => void;
  readonly timer: unknown;
}

const TIMEOUT_MS = 1_000;

export class Calls {
  private readonly send: (to: number, message: Json) => void;
  private readonly word: () => number;
  private readonly open = new Map<number, Caller>();
  private next: number | null = null;

  /** `word` supplies random numbers from 0 to 2^32 - 1. */
  constructor(send: (to: number, message: Json) => void, word: () => number) {
    this.send = send;
    this.word = word;
  }

  /** Resolves to the reply, or rejects on timeout. */
  readonly call = (to: number, request: Json, timeoutMs = TIMEOUT_MS): Promise<Json> => {
    this.next ??= this.word() * 2 ** 20;
    const call = this.next++;
    const type = typeOf(request);
    return new Promise((done, failed) => {
      const timer = setTimeout(() => {
        this.open.delete(call);
        failed(new Error(`no answer to ${type} from server ${to} within ${timeoutMs} ms`));
      }, timeoutMs);
      this.open.set(call, { done, timer });
      this.send(to, { type, call, request } satisfies Request);
    });
  };

  /** Handles a request or reply, and returns false for other messages. `answer` serves requests. */
  take(
    from: number,
    message: Json,
    answer: ((from: number, request: Json) => unknown) | undefined,
  ): boolean {
    if (typeof message !== 'object' || message === null) return false;
    if ('replyTo' in message) {
      const { replyTo, reply } = message as unknown as Reply;
      const caller = this.open.get(replyTo);
      this.open.delete(replyTo);
      if (caller !== undefined) clearTimeout(caller.timer as number);
      caller?.done(reply);
      return true;
    }
    if (answer === undefined || !('call' in message) || !('request' in message)) return false;
    const { type, call, request } = message as unknown as Request;
    // A throw or rejection is reported as a failure of this server, like any other.
    void Promise.resolve(answer(from, request)).then((reply) => {
      const response: Reply = {
        type: `${type} reply`,
        replyTo: call,
        reply: (reply ?? null) as Json,
      };
      this.send(from, response as unknown as Json);
    });
    return true;
  }
}

function typeOf(request: Json): string {
  const type =
    typeof request === 'object' && request !== null && 'type' in request ? request['type'] : '';
  return typeof type === 'string' && type !== '' ? type : 'call';
}
