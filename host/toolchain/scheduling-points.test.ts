import { expect, test } from '@jest/globals';
import { schedulingEdits } from './scheduling-points.ts';
import { applyEdits, tokenise } from './tokens.ts';

/** Instruments a function body, with short names for what is inserted. */
function instrument(body: string): string {
  const source = `{\n${body}\n}`;
  return applyEdits(source, schedulingEdits(tokenise(source), 'a.go'))
    .slice(2, -2)
    .replaceAll('_raftsim.Point(); ', '•')
    .replaceAll(/_raftsim\.Count\("a\.go:(\d+)", \d+\);/g, 'COUNT$1')
    .replaceAll(' _loop := (_raftsim.Loop{});', ' LOOP;')
    .replaceAll(/_loop\.Turn\("a\.go:(\d+)"\);/g, 'TURN$1');
}

test.each([
  '•rf.mu.Lock()\ndefer rf.mu.Unlock()',
  '•rf.locks[f(i)].RLock() // why',
  'mu.Unlock(); •mu.Lock(); ch <- 1',
  'go func() { •rf.applyCh <- m }()',
  '•select {\ncase ch <- 1: •other <- 2\ncase <-done:\n}',
  'again:\nselect {}',
  'x := <-ch\n<-ch\nreturn <-ch',
  'type T struct {\nin <-chan int\n}',
  'type L interface {\nLock()\n}',
  'x := `\nmu.Lock()\n` /*\nfor {\n*/ + "for {"',
  'for i := range []int{1} {}',
])('points: %j', (expected) => {
  expect(instrument(expected.replaceAll('•', ''))).toBe(expected);
});

test.each([
  ['for {\n}', 'for LOOP; ;{TURN2\n}'],
  ['for{}', 'for LOOP;;{TURN2}'],
  ['/*\n*/ for !rf.killed() {}', '/*\n*/ for LOOP; !rf.killed() ;{TURN3}'],
  ['for func() bool { return a }() {}', 'for LOOP; func() bool { return a }() ;{TURN2}'],
  ['for i := 0; i < n; i++ {}', 'for i := 0; i < n; i++ {COUNT2}'],
  [
    'for s := []int{1}; len(s) > 0; s = []int{} {}',
    'for s := []int{1}; len(s) > 0; s = []int{} {COUNT2}',
  ],
  ['for s := []int{1}; ; {}', 'for s := []int{1}; ; {COUNT2}'],
])('loops: %j', (source, expected) => {
  expect(instrument(source)).toBe(expected);
});
