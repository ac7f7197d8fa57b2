/**
 * Lets code be bundled for a browser although it imports modules of Node, as a configuration with its own reporter does.
 * Whoever calls into one ends the engine. To throw would not be enough: the simulator would blame the peer.
 */
import { createRequire, isBuiltin } from 'node:module';
import type { Plugin } from 'esbuild';

const NAMESPACE = 'node';

export const withoutNode: Plugin = {
  name: 'without-node',
  setup(build) {
    build.onResolve({ filter: /^[a-z]/ }, ({ path }) =>
      isBuiltin(path) ? { path, namespace: NAMESPACE } : undefined,
    );
    build.onLoad({ filter: /./, namespace: NAMESPACE }, ({ path }) => ({
      contents: standIn(path),
    }));
  },
};

function standIn(module: string): string {
  const names = Object.keys(createRequire(import.meta.url)(module) as object);
  return `function absent() {
      const fatal = ${JSON.stringify(`it uses ${module}`)};
      postMessage({ fatal });
      throw new Error(fatal);
    }
    for (const name of ${JSON.stringify(names)}) {
      Object.defineProperty(absent, name, { value: absent, enumerable: true });
    }
    module.exports = absent;`;
}
