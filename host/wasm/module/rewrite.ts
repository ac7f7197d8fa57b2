/** Rewrites a module so that it is deterministic and its state can be copied. */
import {
  concat,
  Cursor,
  encodeLeb128,
  readItems,
  readSections,
  replaceBodies,
  replaceSection,
  SECTION,
} from './binary.ts';
import { skipInstruction } from './instructions.ts';

/** The encodings for a float type: its type code, its canonical NaN, and its `eq` instruction. */
interface Float {
  readonly type: number;
  readonly constant: readonly number[];
  readonly equal: number;
}

const F32: Float = { type: 0x7d, constant: [0x43, 0, 0, 0xc0, 0x7f], equal: 0x5b };
const F64: Float = { type: 0x7c, constant: [0x44, 0, 0, 0, 0, 0, 0, 0xf8, 0x7f], equal: 0x61 };

/** The arithmetic and rounding instructions. Moves and sign changes preserve a NaN's bits. */
const COMPUTING = new Map<number, Float>([
  ...span(0x8d, 0x97, F32),
  ...span(0x9b, 0xa5, F64),
  [0xb6, F32],
  [0xbb, F64],
]);

const TEE = 0x22;
const GET = 0x20;
const SELECT = 0x1b;

function span(from: number, to: number, float: Float): [number, Float][] {
  return Array.from({ length: to - from + 1 }, (_, i) => [from + i, float]);
}

/**
 * Gives every NaN that a module computes the same bits. The specification leaves them open and
 * processors differ, so a server that stores or sends a NaN would behave differently on another
 * machine.
 *
 * After each instruction that can produce a NaN, six more replace the result if it is not equal to
 * itself. Floating-point vectors are rejected instead (see instructions.ts). `bytes` must be a
 * valid module with only known instructions.
 */
export function canonicalNans(bytes: Uint8Array): Uint8Array {
  const parameters = parameterCounts(bytes);
  return replaceBodies(bytes, (body, number) => rewrite(body, parameters[number]!));
}

/** Rewrites a function body, given without its size. Returns null if it needs no change. */
function rewrite(body: Uint8Array, parameters: number): Uint8Array | null {
  const cursor = new Cursor(body);
  const groups = cursor.count();
  const localsFrom = cursor.at;
  let locals = parameters;
  for (let group = 0; group < groups; group++) {
    locals += cursor.count();
    cursor.skipNumber();
  }
  const codeFrom = cursor.at;
  /** A new scratch local for each float type. */
  const spare = new Map([F32, F64].map((float, i) => [float, encodeLeb128(locals + i)]));
  const parts: ArrayLike<number>[] = [];
  let copied = codeFrom;
  while (cursor.at < body.length) {
    const float = COMPUTING.get(body[cursor.at]!);
    skipInstruction(cursor);
    if (float === undefined) continue;
    const local = spare.get(float)!;
    const { constant, equal } = float;
    const replace = [TEE, ...local, ...constant, GET, ...local, GET, ...local, equal, SELECT];
    parts.push(body.subarray(copied, cursor.at), replace);
    copied = cursor.at;
  }
  if (parts.length === 0) return null;
  return concat([
    encodeLeb128(groups + 2),
    body.subarray(localsFrom, codeFrom),
    [1, F32.type, 1, F64.type],
    ...parts,
    body.subarray(copied),
  ]);
}

/** How many parameters each function of the module has. */
function parameterCounts(bytes: Uint8Array): readonly number[] {
  const types = readItems(bytes, SECTION.type, (cursor) => {
    cursor.byte();
    const parameters = cursor.count();
    for (let i = 0; i < parameters; i++) cursor.skipNumber();
    for (let results = cursor.count(); results > 0; results--) cursor.skipNumber();
    return parameters;
  });
  return readItems(bytes, SECTION.function, (cursor) => types[cursor.count()]!);
}

export interface Exposed {
  readonly bytes: Uint8Array;
  /** The names under which the mutable globals are exported. */
  readonly names: readonly string[];
}

const GLOBAL = 3;
const END = 0x0b;
/** i32, i64, f32, f64: values that JavaScript can read and write. */
const NUMBERS = [0x7f, 0x7e, 0x7d, 0x7c];

/**
 * Makes a module export its mutable globals. They are state that a copy of the memory would miss: C
 * keeps the stack pointer there, and AssemblyScript every top-level `let`.
 *
 * `bytes` must be a valid module that exports something and imports no globals. Returns null if a
 * mutable global is not a number, or an initialiser is more than one constant.
 */
export function exposeGlobals(bytes: Uint8Array): Exposed | null {
  const numbers = mutableGlobals(bytes);
  if (numbers === null) return null;
  const names = numbers.map((number) => `raft-sim:${number}`);
  const exported = readSections(bytes).find(({ id }) => id === SECTION.export);
  if (numbers.length === 0 || exported === undefined) return { bytes, names: [] };
  const cursor = new Cursor(bytes, exported.from);
  const before = cursor.count();
  const content = [
    ...encodeLeb128(before + numbers.length),
    ...bytes.subarray(cursor.at, exported.to),
    ...numbers.flatMap((number, i) => {
      const name = new TextEncoder().encode(names[i]);
      return [...encodeLeb128(name.length), ...name, GLOBAL, ...encodeLeb128(number)];
    }),
  ];
  return { bytes: replaceSection(bytes, SECTION.export, Uint8Array.from(content)), names };
}

/** Returns the indices of the mutable globals. */
function mutableGlobals(bytes: Uint8Array): readonly number[] | null {
  const section = readSections(bytes).find(({ id }) => id === SECTION.global);
  if (section === undefined) return [];
  const cursor = new Cursor(bytes, section.from);
  const found: number[] = [];
  const length = cursor.count();
  for (let number = 0; number < length; number++) {
    const type = cursor.byte();
    const isMutable = cursor.byte() === 1;
    const isConstant = skipInstruction(cursor) === null && cursor.byte() === END;
    if (!isConstant || (isMutable && !NUMBERS.includes(type))) return null;
    if (isMutable) found.push(number);
  }
  return found;
}
