import { expect, test } from '@jest/globals';
import { describeWithGo } from '../../lab/go/testing/go.ts';
import { findGo } from './go.ts';
import { Locks } from './locks.ts';
import { analyseGo, helperPlaces, schedulingEdits } from './scheduling-points.ts';
import { parseGo } from './syntax.ts';
import { applyEdits } from './tokens.ts';

/** In the examples, these stand for the three kinds of point. */
const SIGNS = { wait: '•', release: '°', helper: '›' };

function edit(source, file) {
  return applyEdits(
    source,
    schedulingEdits(file, 'a.go', (kind) => SIGNS[kind]),
  )
    .replaceAll('_raftsim.', '')
    .replaceAll(/(?<!defer )([•›]); /g, '$1')
    .replaceAll('; °', '°')
    .replaceAll(/Count\("a\.go:(\d+)", (\d+)\);/g, 'COUNT$1*$2')
    .replaceAll(' _loop := (Loop{});', ' LOOP;')
    .replaceAll(/_loop\.Turn\("a\.go:(\d+)"\);/g, 'TURN$1');
}

const analyse = (source, goRoot = '') => analyseGo([['a.go', source]], goRoot).get(source);

const HELPERS = `package raft
func (rf *Raft) acquire(why string) { log.Print(why); rf.mu.Lock() }
func (rf *Raft) release() { rf.mu.Unlock() }
func (rf *Raft) enter() { rf.acquire(""); rf.entries++ }
func (rf *Raft) guard() func() { rf.mu.Lock(); return rf.mu.Unlock }
func (rf *Raft) with(f func()) { rf.enter(); defer rf.release(); f() }
func (rf *Raft) do(f func()) { rf.with(f) }
func locked[T any](f func() T) T { mu.Lock(); defer func() { mu.Unlock() }(); return f() }
func (rf *Raft) nap() { rf.release(); sleep(); rf.enter() }
func (rf *Raft) ifLeader() bool { rf.enter(); if rf.leads { return true }; rf.release(); return false }
func (rf *Raft) take() { rf.tokens <- 1 }
func (s *spin) grab() { for !s.held.CompareAndSwap(false, true) {} }
func (rf *Raft) term() int { rf.enter(); defer rf.release(); return rf.now }
func (rf *Raft) leads() bool { if !rf.ifLeader() { return false }; rf.release(); return true }
func (rf *Raft) early() { rf.enter(); if rf.dead { rf.release(); return }; rf.release(); return }
func (rf *Raft) spawn() { go func() { rf.mu.Lock() }(); go rf.enter() }
func (rf *Raft) start() { rf.with(func() {}) }
func ping() { pong() }
func pong() { ping() }
var server = Raft{hold: mu.Lock}
`;

/** The body of a function with its points, and without them if that takes more than removing the signs. */
const BODIES = [
  ['•rf.mu.Lock()\ndefer °; defer rf.mu.Unlock()', 'rf.mu.Lock()\ndefer rf.mu.Unlock()'],
  ['•rf.locks[f(i)].RLock() /* why */\nrf.RUnlock()° // done'],
  ['mu.Unlock()°; •mu.Lock(); •ch <- 1'],
  ['defer mu.Lock(); defer •', 'defer mu.Lock()'],
  ['go func() { •mu.Lock() }(); go func() { •rf.applyCh <- m }()'],
  ['•(*sync.Mutex).Lock(&mu); •(mu.Lock)(); •(*p).Lock(); file.Lock(name)'],
  ['•if a {} else if mu.TryLock() {}; •return mu.TryRLock()'],
  ['if func() { •mu.Lock() }(); a {}', 'if mu.Lock(); a {}'],
  ['switch func() { mu.Unlock()° }(); a {}', 'switch mu.Unlock(); a {}'],
  ['for ; a; func() { •ch <- 1 }() {COUNT2*1}', 'for ; a; ch <- 1 {}'],
  ['•select {\ncase ch <- 1: •other <- 2\ncase <-done:\n•select {}\n}'],
  ['•v.(chan int) <- 1; •*p <- 1; •(ch) <- 1'],
  ['again:\n•select { default: goto again }'],
  ['•done:\nselect { default: break done }'],
  ['x := <-ch\n<-ch\nreturn <-ch'],
  ['type T struct {\nin <-chan int\n}; type L interface {\nLock()\n}'],
  ['x := `é😀\nmu.Lock()\n` /*\nfor {\n*/ + "for {"; •mu.Lock()'],
  ['p := new(uint64(1)); •mu.Lock(); q := new([]int{1})\n•mu.Lock()'],
  ['in, out := mu.Lock, mu.Unlock; •in(); out()°; •rf.hold()'],
  ['›rf.acquire("vote"); ›rf.release(); ›rf.enter(); ›rf.nap(); ›rf.take(); ›s.grab()'],
  ['defer rf.release(); defer ›', 'defer rf.release()'],
  ['defer °; ›defer rf.guard()()', 'defer rf.guard()()'],
  ['›leave := rf.guard(); leave()°'],
  ['›rf.with(func() {}); ›rf.do(f); ›n := locked(f); ›n = locked[int](f)'],
  ['›if rf.ifLeader() {}'],
  ['seize := func() { •mu.Lock() }; ›seize()'],
  ['rf.term(); rf.leads(); rf.early(); rf.spawn(); rf.start(); ping(); go rf.enter()'],
  ['for i := range []int{1} {}; for range ch {}'],
  ['for LOOP; ;{TURN2\n}', 'for {\n}'],
  ['for LOOP;;{TURN2}', 'for{}'],
  ['/*\n*/ for LOOP; !rf.killed() ;{TURN3}', '/*\n*/ for !rf.killed() {}'],
  ['for LOOP; func() bool { return a }() ;{TURN2}', 'for func() bool { return a }() {}'],
  ['for s := []int{1}; ; {COUNT2*64}', 'for s := []int{1}; ; {}'],
].map(([expected, plain = expected.replaceAll(/[•°›]/g, '')]) => ({ expected, plain }));

const inFunction = (body) => `package raft; func example() {\n${body}\n}`;
const [helpers, ...trees] = parseGo([HELPERS, ...BODIES.map(({ plain }) => inFunction(plain))]);

test.each(BODIES.map((each, i) => [each.expected, each.plain, trees[i]]))(
  'points: %j',
  (expected, plain, nodes) => {
    const locks = new Locks([...helpers, ...nodes]);
    expect(edit(inFunction(plain), { nodes, locks })).toBe(inFunction(expected));
  },
);

test('a byte order mark and CRLF move no point', () => {
  const expected = '\uFEFFpackage a\r\nfunc f() {\r\n\t•mu.Lock()\r\n\tmu.Unlock()°\r\n}\r\n';
  const source = expected.replaceAll(/[•°]/g, '');
  expect(edit(source, analyse(source))).toBe(expected);
});

test.each([
  'func (rf *Raft) locked[T any](f func() T) T { •rf.mu.Lock(); return f() }',
  'func (c *Cache[K]) each[\nA any,\nB ~[]A,\n](f func(A) B) { •c.mu.Lock() }',
  'func g() { a, b := new([]int{1}), new(map[int]bool{}); c := new(struct{}{}); d := new(<-c) }',
  'func g() { a := new(new([]byte("s"))); b := new( []int ); c := new(func() {}); d := new(func()) }',
  'func g(make func(int) int) { make(1 + 2) }',
])('the newest syntax hides no point: %j', (declaration) => {
  const expected = `package a\n${declaration}\nfunc (rf *Raft) f() { •rf.mu.Lock(); rf.mu.Unlock()° }`;
  const source = expected.replaceAll(/[•°]/g, '');
  expect(edit(source, analyse(source))).toBe(expected);
});

describeWithGo('a syntax error of the parser', () => {
  const root = () => findGo({ source: 'a.go', directory: '.', env: {} }).root;

  test('is refused if the file is valid', () => {
    expect(() => analyse('package a\nfunc f() { switch ; {} }', root())).toThrow(
      expect.objectContaining({ code: 'E_USAGE', source: 'a.go:2' }),
    );
  });

  test.each(['func f( {', 'var a = (1'])('is left to the compiler in %j', (text) => {
    expect(analyse(`package a\n${text}`, root()).nodes.map(({ type }) => type)).toContain('ERROR');
  });
});

test('a type that wraps a mutex adds no point to those of its callers', () => {
  const expected = `package a
func (m *Mutex) Lock() { m.inner.Lock(); m.since = now() }
func (m *Mutex) Unlock() { m.inner.Unlock() }
func (f *Fair) Lock() { •f.mu.Lock(); f.wait(); f.mu.Unlock()° }`;
  const source = expected.replaceAll(/[•°]/g, '');
  expect(edit(source, analyse(source))).toBe(expected);
});

test('reports skip the lines of helpers, but not those of critical sections', () => {
  const places = helperPlaces({ nodes: helpers, locks: new Locks(helpers) }, '');
  const names = places.map(
    (place) => /(\w+)[([]\S/.exec(HELPERS.split('\n')[place.slice(1) - 1])[1],
  );
  expect([...new Set(names)].join(' ')).toBe(
    'acquire release enter guard with do locked ifLeader take grab',
  );
});

test('text that is not Go is left to the compiler', () => {
  const texts = Array.from({ length: 60 }, (_, i) => [
    HELPERS.slice(0, 19 * i),
    HELPERS.slice(0, 19 * i) + HELPERS.slice(19 * i + 3),
  ]).flat();
  for (const [i, nodes] of parseGo(texts).entries()) {
    const [text, file] = [texts[i], { nodes, locks: new Locks(nodes) }];
    expect(edit(text, file).split('\n')).toHaveLength(text.split('\n').length);
    helperPlaces(file, '');
  }
});
