import { setFlagsFromString } from 'node:v8';

/**
 * Prepares V8 for a recording, which keeps the early states of a long run and releases later ones.
 * V8 would conclude that all states last, and collect them so late that they take three times the memory.
 */
export function prepareHeapForRecording(): void {
  setFlagsFromString('--no-allocation-site-pretenuring');
}
