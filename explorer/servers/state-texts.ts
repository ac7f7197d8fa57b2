/**
 * Numbers the texts of a server's states, files and services, so that the page stores each only once. A long list has
 * a text of its own, so an event that leaves it alone does not print or store it again.
 */
import { isLongList } from '../../lib/arrays.ts';
import { isObject } from '../../lib/values/values.ts';
import { showIndented } from '../../record/shown/values.ts';
import type { Packer } from '../columns/pack.ts';
import { referenceTo } from './fields.ts';

export class StateTexts {
  private readonly numbers = new Map<string, number>();
  private readonly printed = new WeakMap<
    object,
    { readonly width: number; readonly number: number }
  >();
  /** The complete texts of smaller parts, outside long lists and inside them. */
  private readonly outer = new WeakMap<object, string>();
  private readonly inner = new WeakMap<object, string>();

  /** Returns a number from 1. The value must never change. It and each long list in it get about `width` characters. */
  numberOf(value: unknown, width: number): number {
    const known = isObject(value) ? this.printed.get(value) : undefined;
    if (known?.width === width) return known.number;
    const text = isLongList(value)
      ? showIndented(value, width, this.inner)
      : showIndented(value, width, this.outer, (part) =>
          isLongList(part) ? referenceTo(this.numberOf(part, width)) : undefined,
        );
    const number = this.numbers.get(text) ?? this.numbers.size + 1;
    this.numbers.set(text, number);
    if (isObject(value)) this.printed.set(value, { width, number });
    return number;
  }

  pack(packer: Packer): void {
    packer.texts([...this.numbers.keys()]);
  }
}
