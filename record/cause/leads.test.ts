import { expect, test } from '@jest/globals';
import { withActs } from './leads.ts';

const stackOf = (names) =>
  names.split('<').map((name) => ({ file: 'raft.go', line: 1, function: name }));

/** Each act of n1 reads `goroutine event function<caller`, with `=` for a result and `>` for a call. The last one fails. */
function lookAt(message, texts, last = {}, code = '') {
  const deeds = texts.map((text) => {
    const [goroutine, event, names, mark] = text.split(' ');
    const isResult = mark === '=' || undefined;
    return {
      node: 1,
      goroutine,
      event: +event,
      action: 'send',
      to: mark === '>' ? 2 : undefined,
      stack: stackOf(names),
      isResult,
    };
  });
  const { event, stack } = Object.assign(deeds.at(-1), last);
  const recording = {
    peer: { messageKinds: [] },
    messages: [],
    events: [],
    size: 3,
    violationAt: event,
    violation: { code, peer: 1, kind: 'local', message, facts: {} },
  };
  const suspects = [{ event, source: message === '' ? { ...stack[0], callers: [] } : undefined }];
  const conflict = withActs(recording, { suspects }, { deeds, quote: () => undefined });
  return conflict.lookAt.map((it) => it.function);
}

test('the helper that built a request is named, even if a pause has followed it', () => {
  const acts = ['1 1 inner<build<update =', '1 1 build<update =', '2 2 other<update ='];
  expect(lookAt('', [...acts, '1 3 send<update<beat'])).toEqual([
    'send',
    'update',
    'build',
    'beat',
  ]);
});

test('the function in which a goroutine was overtaken comes first', () => {
  const pause = { stack: stackOf('update') };
  expect(lookAt('', ['1 1 send<update'], { pause })).toEqual(['update', 'send']);
});

test('a deadlock leads to the last goroutine that acted, and then to one that waits', () => {
  const message = 'deadlock; 2 goroutines in sync.Mutex.Lock at raft.go:9 in tick';
  const acts = ['1 1 campaign<tick', '2 2 deliver<applier', '3 3 (*Raft).killed<ticker ='];
  expect(lookAt(message, acts)).toEqual(['deliver', 'applier', 'tick']);
});

test('a silence that ends as it is noticed leads to the call before it', () => {
  const acts = ['1 1 ask<stand >', '2 2 stand<tick'];
  expect(lookAt('', acts, { field: 'term' }, 'stayed-silent')).toEqual(['ask', 'stand', 'tick']);
});

test('a cause about the role is shown at a write of its step, and not at a call', () => {
  const act = (name, rest) => ({ node: 1, event: 6, stack: stackOf(name), ...rest });
  const call = act('beat', { goroutine: '2', action: 'send', to: 2 });
  const write = act('lead<count', { goroutine: '1', action: 'handle', field: 'standing' });
  const quote = ({ stack: [line, ...callers], action }) => ({ ...line, action, callers });
  const misstep = { event: 6, node: 1, kind: 'led-without-majority', source: quote(call) };
  const violation = { peer: 1, kind: 'local', message: '', facts: {} };
  const recording = { peer: { messageKinds: [] }, messages: [], events: [], size: 3, violation };
  const lineWith = (deeds) =>
    withActs(recording, { misstep, suspects: [misstep] }, { deeds, quote }).misstep.source;
  expect(lineWith([write, call]).function).toBe('lead');
  expect(lineWith([call])).toBeUndefined();
});
