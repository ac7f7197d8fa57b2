/** The globals that Node takes from web standards and that need no I/O, for a realm. */

type Listener = ((event: Event) => unknown) | { handleEvent(event: Event): unknown };

interface Loop {
  /** Calls `run` after `ms`, as the deadline of a request. */
  readonly setDeadline: (run: () => void, ms: number) => void;
  /** Calls `run`, and treats its exception as an uncaught one. */
  readonly attempt: (run: () => unknown) => void;
}

class DOMException extends Error {
  constructor(message = '', name = 'Error') {
    super(message);
    this.name = name;
  }
}

class Event {
  readonly type: string;
  target: unknown = null;

  constructor(type: string) {
    this.type = type;
  }
}

class TextEncoder {
  encode(text = ''): Uint8Array {
    const bytes = encodeURIComponent(text.replaceAll(/\p{Cs}/gu, '\uFFFD')).match(/%..|./g) ?? [];
    return Uint8Array.from(bytes, (byte) =>
      byte.length === 1 ? byte.charCodeAt(0) : parseInt(byte.slice(1), 16),
    );
  }
}

/** Decodes whole texts in UTF-8, and throws on invalid bytes. */
class TextDecoder {
  constructor(encoding = 'utf-8') {
    if (!/^utf-?8$/i.test(encoding)) throw new RangeError('a realm decodes only UTF-8');
  }

  decode(data: ArrayBufferView | ArrayBuffer = new Uint8Array()): string {
    const bytes = ArrayBuffer.isView(data)
      ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
      : new Uint8Array(data);
    const escapes = Array.from(bytes, (byte) => `%${byte.toString(16).padStart(2, '0')}`);
    return decodeURIComponent(escapes.join(''));
  }
}

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** Reads `digits` as numbers of `from` bits, and returns the same bits as whole numbers of `to` bits. */
function regroup(digits: readonly number[], from: number, to: number): number[] {
  if (digits.some((digit) => digit >>> from !== 0)) {
    throw new DOMException('Invalid character', 'InvalidCharacterError');
  }
  const bits = digits.map((digit) => digit.toString(2).padStart(from, '0')).join('');
  return (bits.match(new RegExp(`.{${to}}`, 'g')) ?? []).map((group) => parseInt(group, 2));
}

function atob(text: string): string {
  const digits = Array.from(text.replaceAll(/\s|=+\s*$/g, ''), (each) => BASE64.indexOf(each));
  return regroup(digits, 6, 8)
    .map((byte) => String.fromCharCode(byte))
    .join('');
}

function btoa(text: string): string {
  const bytes = Array.from(text, (each) => each.charCodeAt(0));
  const digits = regroup([...bytes, 0], 8, 6).slice(0, Math.ceil((bytes.length * 8) / 6));
  return digits
    .map((digit) => BASE64[digit])
    .join('')
    .padEnd(Math.ceil(bytes.length / 3) * 4, '=');
}

function clone(value: unknown, copies: Map<unknown, unknown>): unknown {
  if (typeof value === 'function' || typeof value === 'symbol') {
    throw new DOMException(`a ${typeof value} could not be cloned`, 'DataCloneError');
  }
  if (typeof value !== 'object' || value === null) return value;
  if (copies.has(value)) return copies.get(value);
  const copy = emptyLike(value);
  copies.set(value, copy);
  if (value instanceof Map && copy instanceof Map) {
    for (const [key, item] of value) copy.set(clone(key, copies), clone(item, copies));
  } else if (value instanceof Set && copy instanceof Set) {
    for (const item of value) copy.add(clone(item, copies));
  } else if (!ArrayBuffer.isView(value)) {
    for (const [key, item] of Object.entries(value)) Reflect.set(copy, key, clone(item, copies));
  }
  return copy;
}

/** Copies a value without its members. */
function emptyLike(value: object): object {
  if (Array.isArray(value)) return Object.assign([], { length: value.length });
  if (value instanceof Map) return new Map();
  if (value instanceof Set) return new Set();
  if (value instanceof Date) return new Date(value.getTime());
  if (value instanceof RegExp) return new RegExp(value);
  if (value instanceof Error) return new Error(value.message);
  if (value instanceof ArrayBuffer) return value.slice(0);
  if (!ArrayBuffer.isView(value)) return {};
  const { buffer, byteOffset, byteLength } = value;
  const type = (value as Uint8Array)[Symbol.toStringTag];
  const View = Reflect.get(globalThis, type);
  return new View(buffer.slice(byteOffset, byteOffset + byteLength));
}

export function createWebGlobals(loop: Loop): Record<string, unknown> {
  class EventTarget {
    #listeners: { readonly type: string; readonly run: Listener; readonly once: boolean }[] = [];

    addEventListener(type: string, run: Listener, options?: { once?: boolean }): void {
      if (this.#listeners.some((each) => each.type === type && each.run === run)) return;
      this.#listeners = [...this.#listeners, { type, run, once: options?.once === true }];
    }

    removeEventListener(type: string, run: Listener): void {
      this.#listeners = this.#listeners.filter((each) => each.type !== type || each.run !== run);
    }

    dispatchEvent(event: Event): boolean {
      event.target = this;
      for (const each of this.#listeners) {
        const { type, run, once } = each;
        if (type !== event.type || !this.#listeners.includes(each)) continue;
        if (once) this.removeEventListener(type, run);
        loop.attempt(() =>
          typeof run === 'function' ? run.call(this, event) : run.handleEvent(event),
        );
      }
      return true;
    }
  }

  class AbortSignal extends EventTarget {
    aborted = false;
    reason: unknown;
    onabort: ((event: Event) => unknown) | null = null;

    static abort(reason?: unknown): AbortSignal {
      return abort(new AbortSignal(), reason);
    }

    static timeout(ms: number): AbortSignal {
      const signal = new AbortSignal();
      loop.setDeadline(() => abort(signal, new DOMException('timed out', 'TimeoutError')), ms);
      return signal;
    }

    static any(signals: Iterable<AbortSignal>): AbortSignal {
      const signal = new AbortSignal();
      for (const each of signals) {
        if (each.aborted) return abort(signal, each.reason);
        each.addEventListener('abort', () => abort(signal, each.reason));
      }
      return signal;
    }

    throwIfAborted(): void {
      if (this.aborted) throw this.reason;
    }
  }

  function abort(signal: AbortSignal, reason: unknown): AbortSignal {
    if (signal.aborted) return signal;
    signal.aborted = true;
    signal.reason = reason === undefined ? new DOMException('aborted', 'AbortError') : reason;
    const event = new Event('abort');
    loop.attempt(() => signal.onabort?.(event));
    signal.dispatchEvent(event);
    return signal;
  }

  class AbortController {
    readonly signal = new AbortSignal();

    abort(reason?: unknown): void {
      abort(this.signal, reason);
    }
  }

  return {
    AbortController,
    AbortSignal,
    DOMException,
    Event,
    EventTarget,
    TextDecoder,
    TextEncoder,
    atob,
    btoa,
    structuredClone: (value: unknown) => clone(value, new Map()),
  };
}
