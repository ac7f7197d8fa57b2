/**
 * Numbers the texts of a server's states, files and services, so that the page stores each only once. A long list has
 * a text of its own, so an event that leaves it alone does not print or store it again.
 */
import { isLongList } from '../../lib/arrays.ts';
import { MAX_DEPTH } from '../../lib/values/display/print.ts';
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
    const known = this.known(value, width);
    if (known !== undefined) return known;
    const describe = (part: unknown, parents: readonly unknown[]): string | undefined =>
      this.referenceToList(part, width, parents);
    const style = isReadableLongList(value)
      ? { texts: this.inner }
      : { texts: this.outer, describe };
    return this.store(value, width, showIndented(value, width, style));
  }

  pack(packer: Packer): void {
    packer.texts([...this.numbers.keys()]);
  }

  private referenceToList(
    part: unknown,
    width: number,
    parents: readonly unknown[],
  ): string | undefined {
    if (!isReadableLongList(part)) return undefined;
    const known = this.known(part, width);
    if (known !== undefined) return referenceTo(known);
    // If a list refers to its owner or lies too deep to be printed whole, its text is right only in this place.
    let isLocal = false;
    const describe = (item: unknown, above: readonly unknown[]): undefined => {
      isLocal ||= above.length > MAX_DEPTH || parents.includes(item);
    };
    const text = showIndented(part, width, { texts: this.inner, describe }, parents);
    return isLocal ? undefined : referenceTo(this.store(part, width, text));
  }

  private known(value: unknown, width: number): number | undefined {
    const known = isObject(value) ? this.printed.get(value) : undefined;
    return known?.width === width ? known.number : undefined;
  }

  private store(value: unknown, width: number, text: string): number {
    const number = this.numbers.getOrInsert(text, this.numbers.size + 1);
    if (isObject(value)) this.printed.set(value, { width, number });
    return number;
  }
}

/** A proxy throws if it was revoked. */
function isReadableLongList(value: unknown): boolean {
  try {
    return isLongList(value);
  } catch {
    return false;
  }
}
