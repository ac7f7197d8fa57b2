import { expect, test } from '@jest/globals';
import { functionsIn, parseGo } from '../toolchain/syntax.ts';
import { applyEdits } from '../toolchain/tokens.ts';
import { traceEdits } from './trace-points.ts';

/** Instruments a function body that begins on line 1, with short names for what is inserted. */
function instrument(body: string): string {
  const [head, tail] = ['package p; var _ API = &Raft{}; func f() {', '\n}'];
  const source = head + body + tail;
  return applyEdits(source, traceEdits(parseGo([source])[0]))
    .slice(head.length, -tail.length)
    .replaceAll(/;?if _raftsim\.Tracing \{_raftsim\.(.*?\))\};?/g, '«$1»')
    .replaceAll(/_raftsim\.Made\((.*?)\)\.\(\*Raft\)/gs, '‹$1›');
}

test.each([
  'rf.term++«Wrote(1)»\nrf.log[i], x = e, 1«Wrote(2)» // why',
  'x := rf.term\nx += f(a.b == c)\nrf.persist()\nvar y, z = 1, 2',
  '*reply = Reply{\nTerm: 1,\n}«Wrote(1)»',
  'd.Decode(&rf.log)«Wrote(1)»\nrf.term.Store(2)«Wrote(2)»',
  'if d.Decode(&rf.log) != nil {«Wrote(1)»\n} else if ok {«Wrote(1)»} else {«Wrote(1)»}',
  'for ; a < b; rf.commit++ {«Wrote(1)»\n}',
  'for _, x := range []int{1} { rf.x = x«Wrote(1)» }',
  'if s := []T{1}; ok { rf.x = s«Wrote(1)» }',
  'go func() { rf.ch <- m«Sent(rf.ch, 1)» }()',
  'select {\ncase ch <- 1: «Sent(ch, 2)»«Returns()»return\ncase ch <- 2:«Sent(ch, 3)» // why\ncase x := <-ch:\ndefault:\n}',
  'switch x := v.(type) {\ncase a, b: rf.x = x«Wrote(2)»\n}',
  'again:\nfor {\ncontinue again\n}',
  'chans[next()] <- 1\nreturn rf.x\npanic(f(&rf.x))',
  'var g func(int) struct{ a int }\nhs := []func(){g}\nm := map[int]T{1: {a: 2}}',
  'rf := ‹&Raft{me: 1}›«Wrote(1)»\nother := ‹new(Raft)›',
])('marks: %j', (expected) => {
  expect(instrument(expected.replaceAll(/«.*?»|[‹›]/g, ''))).toBe(expected);
});

test('a write in the header of an if is noticed when its body is skipped', () => {
  expect(instrument('if r.Term = 1; old {\n}')).toBe(
    'if r.Term = 1; old {«Wrote(1)»\n} else {«Wrote(1)»}',
  );
});

test('functions have their receivers and parameters', () => {
  const source = `package p
    type F func()
    func Make() interface{ M() } { return nil }
    func (rf *Raft) Start(f func()) {}
    func (Log) last() int { return 0 }`;
  expect(functionsIn(parseGo([source])[0])).toMatchObject([
    { name: 'Make', receiver: '', node: { line: 3 } },
    { name: 'Start', receiver: '*Raft', self: 'rf', parameters: [{ name: 'f', type: 'func()' }] },
    { name: 'last', receiver: 'Log', self: '_' },
  ]);
});

test('unfinished code is accepted', () => {
  const source =
    'package p\nfunc f() { if a.b = 1; c { } else { rf := &Raft{ x: func() { case ch <-';
  for (const nodes of parseGo(Array.from(source, (_, end) => source.slice(0, end))))
    expect(() => traceEdits(nodes, { isApplication: true })).not.toThrow();
});

test('results are marked, except those of accessors and of helpers that lock or print', () => {
  const source = `package p
    func term() int { return rf.term }
    func isFit() bool { return a > b }
    func backUp() int { if a { return 1 }; return 2 }
    func request() *Args { return &Args{rf.term} }
    func guard() func() { rf.mu.Lock(); return rf.mu.Unlock }
    func name() string { a(); return "" }; func say() (n int, err error) { a(); return 0, nil }`;
  const edited = applyEdits(source, traceEdits(parseGo([source])[0], { marksResults: true }));
  expect(edited.split('\n').map((line) => line.split('Yields()').length - 1)).toEqual([
    0, 0, 1, 2, 1, 0, 0,
  ]);
});
