/** Node's `timers` for guests. Each function forwards to the realm's current global. */
import * as all from './timers-promises.ts';

type Start = (run: () => unknown, ...rest: unknown[]) => unknown;
type Stop = (handle: unknown) => void;

const own = globalThis as unknown as Record<string, Start & Stop>;

export const setTimeout: Start = (...args) => own['setTimeout']!(...args);
export const setInterval: Start = (...args) => own['setInterval']!(...args);
export const setImmediate: Start = (...args) => own['setImmediate']!(...args);
export const clearTimeout: Stop = (handle) => own['clearTimeout']!(handle as () => unknown);
export const clearInterval: Stop = (handle) => own['clearInterval']!(handle as () => unknown);
export const clearImmediate: Stop = (handle) => own['clearImmediate']!(handle as () => unknown);
export const promises: object = { ...all };
