import { expect, test } from '@jest/globals';
import { withLocalRules } from '../../record/cause/conflict.ts';
import { Recording } from '../../record/recording.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { onConnections } from '../../scenarios/recipes/connections.ts';
import { recordingOfBug } from '../../test/marked-bugs.ts';
import { recordingOf, scheduleOf } from '../../test/recordings.ts';
import { blame } from './blame.ts';
import { ciTest } from '../../test/tiered-test.ts';

ciTest('blames the crash that triggers a faulty recovery', () => {
  const recording = withLocalRules(recordingOfBug('wiped-disk'));
  const { jump, points } = blame(recording, { horizon: 30, futures: 30 });
  expect(recording.events[jump!.event]!.name).toBe('crash');
  expect(points.at(-1)).toEqual({ position: recording.length, failing: 30 });
});

ciTest('blames the request after which a cluster never recovers', () => {
  const recording = recordingOfBug('transfer-without-end');
  const { jump } = blame(recording, { futures: 4, positions: 2 });
  expect(recording.events[jump!.event]!.what).toBe('transfer to n3');
});

ciTest('deterministically narrows a coarse grid down to one event', () => {
  const recording = recordingOf(['canary', 2, 5]);
  const curve = blame(recording, { positions: 4, futures: 20 });
  const { event } = curve.jump!;
  // The election of term 3.
  expect(event).toBeGreaterThan(160);
  expect(curve.points.map(({ position }) => position)).toEqual(
    expect.arrayContaining([event, event + 1]),
  );
  expect(blame(recording, { positions: 4, futures: 20 })).toEqual(curve);
});

ciTest('walks can also continue a run that uses connections', () => {
  const { peer } = scenarioNamed('canary')!;
  const runs = [1, 2, 3, 4, 5, 6].map((seed) => scheduleOf(['canary@uniform', seed, 3]));
  const failing = runs
    .map((each) => new Recording(peer, { ...each, ...onConnections(each) }))
    .find(({ violation }) => violation !== null)!;
  const { points } = blame(failing, { positions: 6, futures: 10, horizon: 40 });
  expect(points.slice(0, -1).some((point) => point.failing > 0)).toBe(true);
});

test('a run that passes has nothing to blame', () => {
  expect(() => blame(recordingOf(['portfolio', 1, 3]))).toThrow('violates no property');
});
