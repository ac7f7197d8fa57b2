/** Prints a value in the middle of the user's step, so it runs no getter, proxy trap, iterator or `toJSON` of theirs. */
import { types } from 'node:util';
import { printValue, type PrintStyle } from '../../lib/values/display/print.ts';
import { leaf } from '../../lib/values/display/shape.ts';
import { isObject } from '../../lib/values/values.ts';

const STYLE: PrintStyle = {
  share: 0.5,
  replaces: (value) => (reachesProxy(value) ? leaf('<proxy>') : undefined),
};

/** Returns about `width` characters. `…` stands for the rest. */
export function preview(value: unknown, width: number): string {
  return printValue(value, width, STYLE);
}

function reachesProxy(value: unknown): boolean {
  return isObject(value) && (types.isProxy(value) || reachesProxy(Object.getPrototypeOf(value)));
}
