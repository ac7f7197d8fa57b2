/**
 * Time and chance that a peer imports, where the tripwires on global names do not reach. `import { setTimeout } from
 * 'node:timers/promises'` is what many take for Go's `time.Sleep`: with that the servers would sleep through a whole test, which
 * takes a few milliseconds of the host's time.
 */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers';
import promises from 'node:timers/promises';
import { AmbientNondeterminismError, codeUnderWay } from '../../sim/peer/purity-guard.ts';

type Holder = Record<string, unknown>;

const WATCHED: readonly (readonly [holder: object, keys: readonly string[], prefix: string])[] = [
  [timers, ['setTimeout', 'setInterval', 'setImmediate'], ''],
  [promises, ['setTimeout', 'setInterval', 'setImmediate'], ''],
  [crypto, ['randomInt', 'randomBytes', 'randomUUID'], 'crypto.'],
];

let users = 0;
let originals: (() => void)[] = [];

/** They throw in the code of peers until the returned function is called. Calls nest. */
export function watchModules(): () => void {
  if (users++ === 0) {
    originals = WATCHED.flatMap(([holder, keys, prefix]) =>
      keys.map((key) => replace(holder as Holder, key, `${prefix}${key}`)),
    );
    syncBuiltinESMExports();
  }
  return () => {
    if (--users > 0) return;
    for (const restore of originals) restore();
    syncBuiltinESMExports();
  };
}

/** Returns what puts the original back. */
function replace(holder: Holder, key: string, name: string): () => void {
  const original = holder[key] as (...args: unknown[]) => unknown;
  const watched = function (this: unknown, ...args: unknown[]): unknown {
    const code = codeUnderWay();
    if (code === null) return Reflect.apply(original, this, args);
    throw new AmbientNondeterminismError(`n${code.peer} called ${name}`, name);
  };
  holder[key] = Object.assign(watched, original);
  return () => {
    holder[key] = original;
  };
}
