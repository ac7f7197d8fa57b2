import { fileURLToPath } from 'node:url';

const TRANSFORMER = fileURLToPath(new URL('jest-transformer.js', import.meta.url));

/** The Jest configuration that `"preset": "raft-sim"` selects. It needs `@swc/jest` and `@swc/core`. */
const preset: Readonly<Record<string, unknown>> = {
  testEnvironment: 'node',
  testTimeout: 120_000,
  // raft-sim consists of ES modules, which Jest must transpile like the tests.
  transform: { '\\.(?:js|m?ts)$': TRANSFORMER },
  transformIgnorePatterns: ['/node_modules/(?!raft-sim/)'],
  // The simulator looks these up on every event, which is slow in Jest's sandbox.
  sandboxInjectedGlobals: [
    'Math',
    'Object',
    'Array',
    'Number',
    'Map',
    'Set',
    'JSON',
    'ArrayBuffer',
    'Infinity',
  ],
};

export default preset;
