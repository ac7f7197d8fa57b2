import { dirname, resolve } from 'node:path';
import { configUnderTest, currentSetup } from '../../project/config/under-test.ts';

/** Returns the folder in which a command without `--failures` looks for failures. */
export function failuresFolder(): string {
  const { failures } = configUnderTest();
  return failures === undefined
    ? 'failures'
    : resolve(dirname(currentSetup().config!.path), failures);
}
