/** Tells a compiler that cannot start from a fault in the user's code. */
import { RaftSimError } from '../errors.ts';

let hasStarted = false;

/**
 * Compiles an empty program, once in each thread. It must come before the user's code, because a
 * compiler that has crashed on that code fails in the same way. Throws RaftSimError E_USAGE.
 */
export async function requireCompiler(
  transform: (code: string) => Promise<unknown>,
): Promise<void> {
  if (hasStarted) return;
  try {
    await transform('');
    hasStarted = true;
  } catch (error) {
    const found = (error instanceof Error ? error.message : String(error)).trim().split('\n')[0]!;
    throw new RaftSimError('E_USAGE', {
      source: 'esbuild',
      found,
      expected: 'a compiler that starts',
      message: `esbuild, which compiles your code, cannot start: ${found}`,
      hint: 'Install the dependencies again on this platform, and unset ESBUILD_BINARY_PATH if it is set.',
    });
  }
}
