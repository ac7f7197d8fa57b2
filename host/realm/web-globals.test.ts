import { expect, test } from '@jest/globals';
import { createWebGlobals } from './web-globals.ts';

const deadlines: (() => void)[] = [];
const ours = createWebGlobals({
  setDeadline: (run) => void deadlines.push(run),
  attempt: (run) => void run(),
}) as unknown as typeof globalThis;

test('signals abort as in Node', () => {
  const play = ({ AbortController, AbortSignal }: typeof globalThis): unknown[] => {
    const seen: unknown[] = [];
    const controller = new AbortController();
    const signal = AbortSignal.any([controller.signal]);
    const removed = (): unknown => seen.push('removed');
    signal.addEventListener('abort', removed);
    signal.addEventListener('abort', ({ type }) => seen.push(type));
    signal.removeEventListener('abort', removed);
    seen.push(signal.aborted);
    controller.abort('first');
    controller.abort('second');
    return [...seen, signal.aborted, signal.reason, (AbortSignal.abort().reason as Error).name];
  };
  expect(play(ours)).toEqual(play(globalThis));
});

test('a timeout aborts at its deadline', () => {
  const signal = ours.AbortSignal.timeout(5);
  expect(signal.aborted).toBe(false);
  deadlines.pop()!();
  expect(signal.reason).toMatchObject({ name: 'TimeoutError' });
});

test('text is coded as in Node', () => {
  const text = 'a%41 é€😀\n\uD800';
  const bytes = new TextEncoder().encode(text);
  expect([...new ours.TextEncoder().encode(text)]).toEqual([...bytes]);
  expect(new ours.TextDecoder().decode(bytes)).toBe(new TextDecoder().decode(bytes));
});

test('a clone is deep, and keeps cycles', () => {
  const value = { map: new Map([[1, [new Date(5)]]]), bytes: Uint8Array.of(7), all: new Set() };
  value.all.add(value);
  const copy = ours.structuredClone(value);
  expect(copy).toEqual(value);
  expect(copy.map.get(1)).not.toBe(value.map.get(1));
  expect(copy.all.has(copy)).toBe(true);
  expect(() => ours.structuredClone({ play() {} })).toThrow('could not be cloned');
});
