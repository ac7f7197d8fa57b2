import { expect, test } from '@jest/globals';
import type { Violation } from '../../sim/check/violation.ts';
import { knownSignature } from './known.ts';

function stuck(code: string, afterMs: number): string {
  const violation = { property: 'Liveness After Heal', kind: 'liveness', code, facts: { afterMs } };
  return knownSignature(violation as unknown as Violation);
}

test('a known liveness failure matches only those with its code', () => {
  expect(stuck('no-leader', 1)).toBe(stuck('no-leader', 2));
  expect(stuck('no-leader', 1)).not.toBe(stuck('not-committed', 1));
});
