/** Peers in the lab's own style have an `env`: what they are told to use in place of the host's clock and chance is there. */
import { AmbientNondeterminismError } from '../../sim/peer/purity-guard.ts';

/** By the first name of what was called, or all of it; anything else reads a clock. */
const INSTEAD: Readonly<Record<string, string>> = {
  'Math.random': 'env.int',
  'crypto.getRandomValues': 'env.int',
  'crypto.randomUUID': 'env.int',
  'crypto.randomInt': 'env.int',
  'crypto.randomBytes': 'env.int',
  setTimeout: 'env.sleep',
  setInterval: 'env.sleep',
  setImmediate: 'env.go',
  queueMicrotask: 'env.go',
  'process.nextTick': 'env.go',
  fetch: 'a call to another server',
};

/** The same error, or one that names the part of `env` to use. The place where it was thrown stays. */
export function advised(error: unknown): unknown {
  if (!(error instanceof AmbientNondeterminismError)) return error;
  const { source } = error;
  error.message = `called ${source}; use ${INSTEAD[source] ?? 'env.nowMs'} instead, so that runs can be replayed`;
  return error;
}

/** Runs a peer's code; what it throws is {@link advised}. */
export function withAdvice<T>(code: () => T): T {
  try {
    return code();
  } catch (error) {
    throw advised(error);
  }
}
