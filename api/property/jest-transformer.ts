/**
 * The transformer of the Jest preset. It is `@swc/jest`, which produces CommonJS. That has no `await`
 * at the top level, so a peer module's `await hostRaft(...)` becomes `hostRaft.sync(...)`.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';

interface Options {
  readonly config: { readonly rootDir: string };
}

type Transform<T> = (source: string, path: string, options: Options) => T;

interface Transformer {
  readonly process: Transform<unknown>;
  readonly getCacheKey: Transform<string>;
}

/** A statement at the top level starts in the first column. */
const TOP_LEVEL =
  /^((?:export default|(?:export )?(?:const|let|var) [^=\n]+=)\s*\(?)await hostRaft\(/gm;

/** swc recognises TypeScript by the extension `.ts`, but not by `.mts`. */
const MTS = { jsc: { parser: { syntax: 'typescript', decorators: true } } };

let swc: Readonly<Record<'usual' | 'mts', Transformer>> | undefined;

function delegate<K extends keyof Transformer>(name: K): Transformer[K] {
  const transform: Transform<unknown> = (source, path, options) => {
    if (swc === undefined) {
      const load = createRequire(join(options.config.rootDir, 'package.json'));
      const { createTransformer } = load('@swc/jest') as {
        readonly createTransformer: (options: object) => Transformer;
      };
      const module = { type: 'commonjs' };
      swc = { usual: createTransformer({ module }), mts: createTransformer({ module, ...MTS }) };
    }
    const chosen = path.endsWith('.mts') ? swc.mts : swc.usual;
    return chosen[name](source.replaceAll(TOP_LEVEL, '$1hostRaft.sync('), path, options);
  };
  return transform as Transformer[K];
}

const transformer: Transformer = {
  process: delegate('process'),
  getCacheKey: delegate('getCacheKey'),
};

export default transformer;
