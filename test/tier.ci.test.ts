import { expect, test } from '@jest/globals';
import { tierOf } from './tier.ts';

test('a file never sees a lower tier than its own', () => expect(tierOf()).not.toBe('check'));
