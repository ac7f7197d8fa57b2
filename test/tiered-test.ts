/**
 * Tests of the CI tier in a file of the check tier. That tier does not declare them, so a skipped test is one that
 * this machine cannot run.
 */
import { describe, test } from '@jest/globals';
import { isCi } from './tier.ts';

const ignore = (): void => {};
const undeclared = Object.assign(() => {}, { each: () => ignore }) as never;

/** For a test that needs more than about half a second even with its smallest sample. */
export const ciTest: typeof test.skip = isCi() ? test : undeclared;

/** Jest rejects a block that has hooks but no test, so a block of the CI tier needs this. */
export const describeCi: typeof describe.skip = isCi() ? describe : undeclared;
