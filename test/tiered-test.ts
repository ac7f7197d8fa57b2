/**
 * Tests that start at a higher tier than their file. A lower tier does not declare them, so a skipped test is one
 * that this machine cannot run.
 */
import { describe, test } from '@jest/globals';
import { tierOf } from './tier.ts';

const ignore = (): void => {};
const undeclared = Object.assign(() => {}, { each: () => ignore }) as never;

/** For a test that needs more than about half a second even with its smallest sample. */
export const ciTest: typeof test.skip = tierOf() === 'check' ? undeclared : test;

/** For a statistical claim or an exhaustive sweep, which no small sample can support. */
export const nightlyTest: typeof test.skip = tierOf() === 'nightly' ? test : undeclared;

/** Jest rejects a block that has hooks but no test, so a block of a higher tier needs one of these. */
export const describeCi: typeof describe.skip = tierOf() === 'check' ? undeclared : describe;
export const describeNightly: typeof describe.skip = tierOf() === 'nightly' ? describe : undeclared;
