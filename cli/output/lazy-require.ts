import { createRequire } from 'node:module';

/**
 * Loads a CommonJS package when it is first needed, from code that cannot wait for `import()`. Most
 * commands never need some large packages, and would spend longer loading them than running.
 */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names the type
export function lazyRequire<T>(name: string): () => T {
  let loaded: T | undefined;
  return () => (loaded ??= createRequire(import.meta.url)(name) as T);
}
