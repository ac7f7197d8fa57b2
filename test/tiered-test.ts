/** Tests that start at a higher tier than their file. Lower tiers report them as skipped. */
import { test } from '@jest/globals';
import { tierOf } from './tier.ts';

/** For a test that needs more than about half a second even with its smallest sample. */
export const ciTest: typeof test.skip = tierOf() === 'check' ? test.skip : test;

/** For a statistical claim or an exhaustive sweep, which no small sample can support. */
export const nightlyTest: typeof test.skip = tierOf() === 'nightly' ? test : test.skip;
