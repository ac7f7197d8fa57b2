import { expect, test } from '@jest/globals';
import { Service } from './service.ts';

test('a late snapshot holds the state at which it began', () => {
  const service = new Service();
  service.appliedIndex = 1;
  service.beginSnapshot();
  service.appliedIndex = 2;
  expect(service.snapshotSource.appliedIndex).toBe(1);
});

test('neither a service nor its copy offers the state of its last snapshot again', () => {
  const service = new Service();
  service.appliedIndex = 1;
  service.endSnapshot();
  for (const each of [service, service.clone()]) {
    each.beginSnapshot();
    each.appliedIndex = 2;
    expect(each.snapshotSource.appliedIndex).toBe(2);
  }
});
