/** The members of the package `util` that agree with Node's. */
import util from 'util/util.js';

// The package `assert` prints values with this member, which is far older than Node's.
util.inspect = Object.assign(
  (...args: unknown[]): string => require('./inspection.ts').inspect(...args),
  { custom: Symbol.for('nodejs.util.inspect.custom') },
) as never;

export const { callbackify } = util;

/** A realm cannot answer these. Its async functions are transpiled to ordinary ones. */
const UNKNOWABLE = ['isAsyncFunction', 'isExternal', 'isModuleNamespaceObject', 'isProxy'];
const REMOVED = 'isWebAssemblyCompiledModule';

export const types = Object.fromEntries(
  Object.entries(util.types).filter(([name]) => !UNKNOWABLE.includes(name) && name !== REMOVED),
);
