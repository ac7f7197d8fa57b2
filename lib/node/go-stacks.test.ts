import { expect, test } from '@jest/globals';
import {
  belowPanic,
  describeFrames,
  goroutinesIn,
  namedFrames,
  printedFrames,
} from './go-stacks.ts';

const DUMP = `panic: goroutine 3 says [no]:

goroutine 17 [running]:
6.5840/raft.(*Raft).ticker.func1()
	/src/raft.go:118 +0x1d
panic({0x5a1f20?, 0xc000018150?})
	/go/src/runtime/panic.go:792 +0x132 fp=0xc00004e7a8 sp=0xc00004e6f8 pc=0x46a0b2
slices.Max[...](...)
	/go/src/slices/sort.go:97
github.com/a/raft.(*Raft).ticker(0xc0000a6000)
	/src/raft.go:120 +0x45
created by 6.5840/raft.Make in goroutine 1
	/src/raft.go:301 +0x1b6

goroutine 1 [chan receive]:
main.main()
	/src/main.go:9 +0x25`.split('\n');

test('a dump is split into goroutines and frames', () => {
  expect(goroutinesIn(DUMP).map((lines) => belowPanic(printedFrames(lines)))).toEqual([
    [
      { function: 'slices.Max[...]', place: '/go/src/slices/sort.go:97' },
      { function: 'github.com/a/raft.(*Raft).ticker', place: '/src/raft.go:120' },
    ],
    [{ function: 'main.main', place: '/src/main.go:9' }],
  ]);
});

test('the go statement is a frame only on request', () => {
  expect(printedFrames(goroutinesIn(DUMP)[0], true).at(-1).place).toBe('/src/raft.go:301');
});

test("the frames of the user's files get short names", () => {
  expect(namedFrames(printedFrames(DUMP), { '/src/raft.go': 'raft.go' })).toEqual([
    { function: '(*Raft).ticker.func1', place: 'raft.go:118', path: '/src/raft.go', line: 118 },
    { function: '(*Raft).ticker', place: 'raft.go:120', path: '/src/raft.go', line: 120 },
  ]);
});

test('a description names the four innermost frames', () => {
  const frames = [1, 2, 3, 4, 5].map((line) => ({ function: 'f', place: `a.go:${line}` }));
  expect(describeFrames(frames)).toBe(
    'a.go:1 in f, called from a.go:2 in f, called from a.go:3 in f, called from a.go:4 in f',
  );
});
