/** Removes the output of build-program.ts after all tests. */
import { rmSync } from 'node:fs';

export default function removeProgram(): void {
  for (const name of ['TEST_PROGRAM', 'TEST_SCRATCH'])
    rmSync(process.env[name]!, { recursive: true, force: true });
}
