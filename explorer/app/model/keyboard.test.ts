import { describe, expect, test } from '@jest/globals';
import { BINDINGS, commandForKey } from './keyboard.ts';

const NOTHING_HELD = { ctrlKey: false, metaKey: false, altKey: false };

describe('keys', () => {
  test('each have one action', () => {
    const all = BINDINGS.flatMap(({ keys }) => keys);
    expect(new Set(all).size).toBe(all.length);
    for (const { keys, command } of BINDINGS) {
      for (const key of keys) expect(commandForKey({ key, ...NOTHING_HELD })).toBe(command);
    }
  });

  test('digits select servers', () => {
    expect(commandForKey({ key: '3', ...NOTHING_HELD })).toBe(3);
    expect(commandForKey({ key: '0', ...NOTHING_HELD })).toBe('zoom-back');
  });

  test('browser shortcuts are not intercepted', () => {
    expect(commandForKey({ key: 'r', ...NOTHING_HELD, ctrlKey: true })).toBeNull();
    expect(commandForKey({ key: 'j', ...NOTHING_HELD, metaKey: true })).toBeNull();
    expect(commandForKey({ key: 'Tab', ...NOTHING_HELD })).toBeNull();
  });
});
