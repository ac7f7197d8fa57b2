/**
 * Makes a module export its mutable globals. They are part of its state, and a copy of the memory alone would lose them: C
 * keeps the stack pointer there, AssemblyScript each `let` of a module.
 */
import { counted, Cursor, SECTION, sectionsOf, type Section } from './binary.ts';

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
 * `bytes` is a valid module that exports something and imports no globals. Returns null if a mutable global holds no number,
 * or starts with more than a constant.
 */
export function exposeGlobals(bytes: Uint8Array): Exposed | null {
  const sections = sectionsOf(bytes);
  const numbers = mutableGlobals(
    bytes,
    sections.find(({ id }) => id === SECTION.global),
  );
  if (numbers === null) return null;
  const names = numbers.map((number) => `raft-sim:${number}`);
  const exported = sections.find(({ id }) => id === SECTION.export);
  if (numbers.length === 0 || exported === undefined) return { bytes, names: [] };
  const cursor = new Cursor(bytes, exported.from);
  const before = cursor.count();
  const content = [
    ...counted(before + numbers.length),
    ...bytes.subarray(cursor.at, exported.to),
    ...numbers.flatMap((number, i) => {
      const name = new TextEncoder().encode(names[i]);
      return [...counted(name.length), ...name, GLOBAL, ...counted(number)];
    }),
  ];
  const section = [SECTION.export, ...counted(content.length), ...content];
  const rewritten = new Uint8Array(exported.start + section.length + (bytes.length - exported.to));
  rewritten.set(bytes.subarray(0, exported.start));
  rewritten.set(section, exported.start);
  rewritten.set(bytes.subarray(exported.to), exported.start + section.length);
  return { bytes: rewritten, names };
}

/** Their places among all globals. */
function mutableGlobals(bytes: Uint8Array, section: Section | undefined): readonly number[] | null {
  if (section === undefined) return [];
  const cursor = new Cursor(bytes, section.from);
  const found: number[] = [];
  const length = cursor.count();
  for (let number = 0; number < length; number++) {
    const type = cursor.byte();
    const isMutable = cursor.byte() === 1;
    if (!skipConstant(cursor) || (isMutable && !NUMBERS.includes(type))) return null;
    if (isMutable) found.push(number);
  }
  return found;
}

/** The initial value: one instruction, and the end. */
function skipConstant(cursor: Cursor): boolean {
  switch (cursor.byte()) {
    // i32.const, i64.const, global.get, ref.null, ref.func
    case 0x41:
    case 0x42:
    case 0x23:
    case 0xd0:
    case 0xd2:
      cursor.skipNumber();
      break;
    case 0x43:
      cursor.at += 4;
      break;
    case 0x44:
      cursor.at += 8;
      break;
    default:
      return false;
  }
  return cursor.byte() === END;
}
