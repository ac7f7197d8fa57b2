import { expect, test } from '@jest/globals';
import { watchObjects } from './shared-objects.ts';

test('freezing an object is a change', () => {
  const shared = { frozen: Object.freeze({}), open: {} };
  const findChange = watchObjects({ shared });
  expect(findChange()).toBeNull();
  Object.freeze(shared.open);
  expect(findChange()).toBe('shared.open.[[Extensible]]');
});
