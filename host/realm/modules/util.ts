/** Node's `util` for guests. A member that needs a package loads it when it is first used. */
import type { InspectOptions } from 'node:util';
import { invalidType, requireFunction } from '../node-errors.ts';
import * as timers from './timers-promises.ts';

type Callable = (this: unknown, ...args: unknown[]) => unknown;

/** The package `util` replaces the child's prototype, where Node keeps its methods. */
function inherits(child: Callable, parent: Callable): void {
  if (child == null || parent?.prototype === undefined) throw invalidType('superCtor', 'a class');
  Object.defineProperty(child, 'super_', { value: parent, writable: true, configurable: true });
  Object.setPrototypeOf(child.prototype, parent.prototype);
}

const CUSTOM = Symbol.for('nodejs.util.promisify.custom');

/** A function may provide its own promise form. Timers need one, because their callback comes first. */
export function promisify(run: Callable): Callable {
  requireFunction('original', run);
  const own = Reflect.get(run, CUSTOM) as Callable | undefined;
  if (own !== undefined) {
    requireFunction('util.promisify.custom', own);
    return own;
  }
  if (run === (setTimeout as unknown)) return timers.setTimeout as Callable;
  if (run === (setImmediate as unknown)) return timers.setImmediate as Callable;
  function promised(this: unknown, ...args: unknown[]): Promise<unknown> {
    return new Promise((done, fail) => {
      run.call(this, ...args, (error: unknown, value: unknown) =>
        error ? fail(error) : done(value),
      );
    });
  }
  Object.defineProperty(promised, CUSTOM, { value: promised, configurable: true });
  return Object.defineProperties(promised, Object.getOwnPropertyDescriptors(run));
}
promisify.custom = CUSTOM;

const inspection = () => raftSim.library().inspection();

/** The package is shared, so each server keeps its own default options. */
const inspect = Object.assign(
  (value: unknown, options?: InspectOptions | boolean, depth?: number | null): string =>
    inspection().inspect(value, {
      ...inspect.defaultOptions,
      ...(typeof options === 'object' ? options : { showHidden: options === true }),
      ...(depth !== undefined && { depth }),
    }),
  { custom: Symbol.for('nodejs.util.inspect.custom'), defaultOptions: {} },
);

const formatWithOptions = (options: InspectOptions, ...values: unknown[]): string =>
  inspection().formatWithOptions({ ...inspect.defaultOptions, ...options }, ...values);

/** No section is enabled, as without `NODE_DEBUG`. */
const debuglog = (): (() => void) => Object.assign(() => undefined, { enabled: false });

let types: object | undefined;

export default {
  callbackify(run: () => Promise<unknown>): unknown {
    requireFunction('original', run);
    return raftSim.library().utilities().callbackify(run);
  },
  debug: debuglog,
  debuglog,
  /** Omits the warning, which every start of a server would repeat. */
  deprecate: <T>(run: T): T => run,
  format: (...values: unknown[]): string => formatWithOptions({}, ...values),
  formatWithOptions,
  inherits,
  inspect,
  isArray: Array.isArray,
  isDeepStrictEqual: (a: unknown, b: unknown, skipsPrototype?: unknown): boolean =>
    skipsPrototype
      ? raftSim.unsupported('util.isDeepStrictEqual(a, b, skipPrototype)')
      : raftSim.library().assertions().isDeepStrictEqual(a, b),
  promisify,
  stripVTControlCharacters: (text: string): string => inspection().stripVTControlCharacters(text),
  get TextDecoder(): unknown {
    return raftSim.library().encoding().TextDecoder;
  },
  get TextEncoder(): unknown {
    return raftSim.library().encoding().TextEncoder;
  },
  get types(): object {
    return (types ??= raftSim.watch({ ...raftSim.library().utilities().types }, 'util.types'));
  },
};
