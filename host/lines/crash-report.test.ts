import { expect, test } from '@jest/globals';
import { findCrash, splitLines } from './crash-report.ts';

test.each([
  [
    'Go, through a logger and a deferred function that panics again',
    `panic: tocommit(9) is out of range [recovered, repanicked]

goroutine 1 [running]:
main.main.func1()
\t/src/main.go:6 +0x1d
panic({0x4b0a40?, 0xc000014090?})
\t/go/src/runtime/panic.go:860 +0x13a
log.Panicf({0x4d5e1c?, 0x0?}, {0xc000070f10?, 0x0?, 0x0?})
\t/go/src/log/log.go:460 +0x74
main.(*L).Panicf(...)
\t/src/main.go:4
main.commitTo(...)
\t/src/log.go:5
main.main()
\t/src/main.go:6 +0x65

goroutine 2 [idle]:
panic({0x0, 0x0})
\t/go/src/runtime/panic.go:860 +0x13a`,
    'panic: tocommit(9) is out of range [recovered, repanicked]',
    '/src/log.go:5',
  ],
  [
    'Rust',
    `thread 'main' (21103) panicked at src/log.rs:1:81:
index out of bounds: the len is 0 but the index is 1
note: run with \`RUST_BACKTRACE=1\` environment variable to display a backtrace`,
    'panicked: index out of bounds: the len is 0 but the index is 1',
    'src/log.rs:1:81',
  ],
  [
    'Java',
    `Exception in thread "main" java.lang.IndexOutOfBoundsException: Index 1
\tat java.base/java.util.ArrayList.get(ArrayList.java:427)
\tat raft.Log.entry(Log.java:31)`,
    'Exception in thread "main" java.lang.IndexOutOfBoundsException: Index 1',
    'Log.java:31',
  ],
  [
    'Python',
    `Traceback (most recent call last):
  File "/src/raft.py", line 3, in <module>
    f("term")
  File "/src/raft.py", line 2, in f
    return {}[x]
           ~~^^^
KeyError: 'term'`,
    "KeyError: 'term'",
    '/src/raft.py:2',
  ],
  [
    'glibc',
    "raft: log.c:2: main: Assertion `n > 1' failed.",
    "Assertion `n > 1' failed",
    'log.c:2',
  ],
  ['musl', 'Assertion failed: f(n) (log.c: main: 2)', 'Assertion failed: f(n)', 'log.c:2'],
  [
    'Node',
    `file:///src/raft.mjs:1
TypeError: Cannot read properties of null (reading 'x')
    at f (file:///src/raft.mjs:1:19)
    at ModuleJob.run (node:internal/modules/esm/module_job:325:25)

Node.js v20.20.2`,
    "TypeError: Cannot read properties of null (reading 'x')",
    '/src/raft.mjs:1:19',
  ],
  [
    'Node, in a folder with a special name',
    `Error: no
    at f (file:///r%C3%A9plica%20(old)/raft.mjs:1:19) {
Node.js v20.20.2`,
    'Error: no',
    '/réplica (old)/raft.mjs:1:19',
  ],
])('reads a crash report of %s', (_, report, reason, source) => {
  expect(findCrash(splitLines(`became leader\n${report}`))).toMatchObject({ reason, source });
});

test('finds none in ordinary output', () => {
  expect(findCrash(['Error: no leader', 'no need to panic: retrying'])).toBeNull();
});
