/**
 * Realms for a browser, whose workers cannot create contexts. Each start evaluates the scripts in a
 * `with` statement, whose object stands for their global object. The built-in objects are those of the
 * worker, so a class that changes one cannot run.
 */
import type { Incarnation } from '../../host/realm/incarnation.ts';
import type { Inside } from '../../host/realm/inside.ts';
import type { Realms } from '../../host/realm/realm.ts';
import type { Shown } from '../../host/realm/runtime.ts';
import { isMethod, watchObjects } from '../../host/realm/shared-objects.ts';
import { deferredChecks } from '../../lib/deferred-checks.ts';

/** Runs the runtime and the guest with `scope` as their global object. */
export type Evaluator = (scope: object) => void;

/** The globals of the language, except those that the runtime changes or removes. */
const SHARED =
  `AggregateError Array ArrayBuffer BigInt BigInt64Array BigUint64Array Boolean DataView
  Error EvalError Float32Array Float64Array Function Infinity Int16Array Int32Array Int8Array Intl JSON Map
  NaN Number Object Promise Proxy RangeError ReferenceError Reflect RegExp Set String Symbol SyntaxError
  TypeError URIError Uint16Array Uint32Array Uint8Array Uint8ClampedArray WeakMap WeakSet decodeURI
  decodeURIComponent encodeURI encodeURIComponent escape isFinite isNaN parseFloat parseInt
  unescape AsyncDisposableStack DisposableStack SuppressedError Temporal Float16Array Iterator`.split(
    /\s+/,
  );

export function scopedRealms(evaluate: Evaluator): Realms {
  const shared = Object.fromEntries(SHARED.map((name) => [name, Reflect.get(globalThis, name)]));
  // The purity guard replaces these during a run.
  const [date, math] = [Date, Object.getOwnPropertyDescriptors(Math)];
  // The runtime of a program defines this member, which must not count as a change.
  Reflect.set(Error, 'prepareStackTrace', undefined);
  const findChange = watchObjects(shared, isMethod);
  const requireUnchanged = (): void => {
    const change = findChange();
    if (change !== null)
      throw new Error(`the class changes ${change}, which a page cannot isolate`);
  };
  return {
    create(port) {
      const globals: Record<string, unknown> = {
        ...shared,
        Date: date,
        Math: Object.defineProperties({}, math),
      };
      globals['globalThis'] = globals;
      // Claiming every name hides the worker's globals, and catches undeclared variables.
      evaluate(new Proxy(globals, { has: () => true }));
      const inside = globals['raftSim'] as Inside;
      // The runtime has replaced some methods of the shared objects, which only its own steps may see.
      inside.toggleBuiltIns();
      const inRealm = <T>(run: () => T): T => {
        inside.toggleBuiltIns();
        try {
          return run();
        } finally {
          inside.toggleBuiltIns();
        }
      };
      let server: Incarnation;
      return {
        ask(input) {
          deferredChecks.add(requireUnchanged);
          if (input.kind === 'start') server = inside.create(port, input);
          return inRealm(() => inside.act(server, input));
        },
        show: () => inRealm(() => inside.show(server)) as Shown | null,
      };
    },
  };
}
