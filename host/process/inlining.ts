/**
 * Limits inlining in V8's optimising compiler while a program runs. A step then spends most of its
 * time in the kernel, in the program and in JSON, so inlining gains little, but compiling the inlined
 * code costs more CPU time than 100,000 steps do. No run depends on the setting.
 */
import { setFlagsFromString } from 'node:v8';
import { BINDING, bindingState } from '../../lib/node/program-waits.ts';

/** In bytes of bytecode. This still admits accessors. V8's default is 460. */
const MAX_INLINED_SIZE = 30;

let isLimited = false;

/**
 * The setting holds for the whole process, so this has no effect unless the calling thread does
 * nothing but simulate, which also permits binding it to a CPU.
 */
export function limitInlining(): void {
  if (isLimited || Atomics.load(bindingState, 0) === BINDING.forbidden) return;
  isLimited = true;
  if ('bun' in process.versions || 'deno' in process.versions) return;
  setFlagsFromString(`--max-inlined-bytecode-size=${MAX_INLINED_SIZE}`);
}
