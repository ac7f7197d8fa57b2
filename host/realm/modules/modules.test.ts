/** Compares the replacement modules with Node's own. */
import nodeEvents from 'node:events';
import { describe, expect, test } from '@jest/globals';
import assert from './assert.ts';
import { EventEmitter } from './events.ts';
import { inherits, promisify } from './util.ts';

type Emitter = nodeEvents;

describe.each([
  ['ours', EventEmitter as unknown as typeof nodeEvents],
  ["Node's", nodeEvents],
])('%s: emitters', (_, Events) => {
  test('call listeners in order, and one-time listeners only once', () => {
    const emitter = new Events();
    const heard: string[] = [];
    const hear = (name: string) => (value: number) => void heard.push(`${name}${value}`);
    const b = hear('b');
    emitter.on('x', hear('a')).once('x', b).prependListener('x', hear('c')).on('x', b);
    expect([emitter.emit('x', 1), emitter.emit('x', 2), emitter.emit('y')]).toEqual([
      true,
      true,
      false,
    ]);
    expect(heard.join(' ')).toBe('c1 a1 b1 b1 c2 a2 b2');
    expect(`${emitter.listenerCount('x')} of ${String(emitter.eventNames())}`).toBe('3 of x');
    emitter.off('x', b).removeAllListeners('y');
    expect(emitter.listeners('x')).toHaveLength(2);
    expect(emitter.removeAllListeners().emit('x', 3)).toBe(false);
  });

  test('allow removing a listener while others are being called', () => {
    const emitter = new Events();
    const heard: string[] = [];
    const leaves = (): void => void heard.push('leaves');
    emitter.on('x', () => emitter.off('x', leaves)).on('x', leaves);
    emitter.emit('x');
    emitter.emit('x');
    expect(heard).toEqual(['leaves']);
  });

  test('throw an error that has no listener', () => {
    expect(() => new Events().emit('error', new Error('lost'))).toThrow('lost');
    expect(() => new Events().emit('error', 'gone')).toThrow('gone');
  });

  test('can be inherited from without class syntax', () => {
    const Raft = function (this: Emitter): void {
      (Events as unknown as () => void).call(this);
    };
    inherits(Raft as never, Events as never);
    const raft = new (Raft as unknown as typeof nodeEvents)();
    const heard: unknown[] = [];
    raft.on('x', (value) => heard.push(value)).emit('x', 1);
    expect([heard, raft instanceof Events]).toEqual([[1], true]);
  });
});

test('converts callbacks to promises', async () => {
  const halve = promisify((value, done) => {
    const finish = done as (error: unknown, half?: number) => void;
    if (Number(value) % 2 === 1) finish(new Error('odd'));
    else finish(null, Number(value) / 2);
  });
  await expect(halve(4)).resolves.toBe(2);
  await expect(halve(3)).rejects.toThrow('odd');
});

test('assertions fail', () => {
  expect(() => assert(0, 'is zero')).toThrow('is zero');
  expect(() => assert(1)).not.toThrow();
});
