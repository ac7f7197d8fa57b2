/** Arbitraries of the values that the manual allows in states, messages, commands and answers. */
import * as fc from 'fast-check';

const name = fc.oneof(
  fc.string({ maxLength: 3 }),
  fc.constantFrom('__proto__', '___proto__', 'constructor', 'prototype', '$devalue', 'inexact'),
);

const bytes = fc.uint8Array({ maxLength: 12 });

const leaf: fc.Arbitrary<unknown> = fc.oneof(
  fc.constantFrom(
    null,
    undefined,
    true,
    false,
    -0,
    NaN,
    Infinity,
    -Infinity,
    '\ud800',
    '</script>',
  ),
  fc.integer(),
  fc.double(),
  fc.bigInt(),
  fc.string({ unit: 'binary', maxLength: 6 }),
  fc.date({ noInvalidDate: true }),
  bytes,
  bytes.map((each) => each.subarray(1, 5)),
  bytes.map((each) => Buffer.from(each)),
  bytes.map((each) => each.slice().buffer),
  bytes.map((each) => new DataView(each.slice().buffer)),
  fc.int16Array({ maxLength: 4 }),
  fc.float64Array({ maxLength: 4 }),
  fc.bigUint64Array({ maxLength: 4 }),
);

/** A user's class. A file stores an instance as a plain object with the field `content`. */
export class Box {
  readonly content: unknown;

  constructor(content: unknown) {
    this.content = content;
  }
}

function nested(hasInstances: boolean): fc.Arbitrary<unknown> {
  return fc.letrec<{ value: unknown }>((tie) => {
    const few = { maxLength: 3 };
    const value = tie('value');
    const fields = fc.array(fc.tuple(name, value), few);
    return {
      value: fc.oneof(
        { maxDepth: 3 },
        leaf,
        fc.array(value, few),
        fields.map((each) => Object.fromEntries(each)),
        fc.array(fc.tuple(value, value), few).map((each) => new Map(each)),
        fc.array(value, few).map((each) => new Set(each)),
        ...(hasInstances ? [value.map((each) => new Box(each))] : []),
      ),
    };
  }).value;
}

/** Every kind of value that a file stores exactly. */
export const anyData = nested(false);

/** Like {@link anyData}, but also with instances of {@link Box} at any depth. */
export const anyValue = nested(true);
