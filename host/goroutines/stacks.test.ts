import { expect, test } from '@jest/globals';
import { describeWaits } from './stacks.ts';

const NAMES = { 'lab/p0/raft.go': 'raft.go' };

function dumpOf(state, ...frames) {
  const lines = frames.map(([name, place]) => `${name}()\n\t${place} +0x1\n`);
  return `goroutine 7 [${state}]:\n${lines.join('')}`;
}

test("a wait in a lock's helper belongs to the caller", () => {
  const frames = [
    ['lab/p0.enter', 'lab/p0/raft.go:3'],
    ['lab/p0.tick', 'lab/p0/raft.go:9'],
  ];
  const dump = dumpOf('sync.Mutex.Lock', ...frames);
  expect(describeWaits(dump, NAMES, ({ line }) => line === 3)).toEqual([
    '1 goroutine in sync.Mutex.Lock at raft.go:9 in tick',
  ]);
});

test('a goroutine that the simulator has paused is not said to receive from a channel', () => {
  const frames = [
    ['lab/raftsim/host.Point', 'lab/raftsim/host/points.go:46'],
    ['lab/p0.tick', 'lab/p0/raft.go:9'],
  ];
  expect(describeWaits(dumpOf('chan receive', ...frames), NAMES)).toEqual([
    '1 goroutine in a pause at raft.go:9 in tick',
  ]);
});
