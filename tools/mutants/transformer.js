/**
 * Gives Jest the instrumented source of each mutated file, for test-score.ts.
 *
 * This is JavaScript because Jest does not transpile a transformer.
 */
import swc from '@swc/jest';

/** @type {(source: string, path: string) => string} */
const sourceOf = (source, path) => globalThis.mutantTrial.sources.get(path) ?? source;

export default {
  /** @param {Parameters<typeof swc.createTransformer>[0]} options */
  createTransformer(options) {
    const inner = swc.createTransformer(options);
    return {
      getCacheKey: (source, path, more) => inner.getCacheKey(sourceOf(source, path), path, more),
      process: (source, path, more) => inner.process(sourceOf(source, path), path, more),
    };
  },
};
