/** Assembles minimal modules for tests, to cover cases that compilers rarely emit. */
import { encodeLeb128, SECTION } from '../module/binary.ts';

export interface Parts {
  /** Functions without parameters, as `module.name`. */
  readonly imports?: readonly string[];
  /** The limits of each memory. */
  readonly memories?: readonly (readonly number[])[];
  readonly globals?: readonly (readonly number[])[];
  /** The instructions of `step`, which must leave an address on the stack. */
  readonly step?: readonly number[];
  /** An export to omit. */
  readonly without?: string;
}

export const CODE = {
  unreachable: [0x00],
  /** Calls itself. */
  callStep: [0x41, 0, 0x41, 0, 0x10, 2],
  /** An endless loop. */
  loop: [0x03, 0x40, 0x0c, 0, 0x0b, 0x41, 8],
  /** An access outside of the memory. */
  outside: [0x41, 0x7f, 0x28, 2, 0],
  /** Returns the address `address`, up to 63. */
  return: (address: number): readonly number[] => [0x41, address],
  /** Writes `value` at `address`. */
  store: (address: number, value: number): readonly number[] => [
    0x41,
    ...signed(address),
    0x41,
    ...signed(value),
    0x36,
    2,
    0,
  ],
};

/** The magic number, and the version. */
const HEADER = [0, 0x61, 0x73, 0x6d, 1, 0, 0, 0];
const I32 = 0x7f;
const TYPES = [
  [0x60, 1, I32, 1, I32],
  [0x60, 2, I32, I32, 1, I32],
  [0x60, 0, 1, I32],
];
/**
 * The type and instructions of each export. The returned address holds zeros, which mean no
 * effects, or a follower in term 0.
 */
const FUNCTIONS = {
  buffer: [0, [0x41, ...signed(1_024)]],
  init: [1, CODE.return(8)],
  step: [1, CODE.return(8)],
  view: [2, CODE.return(8)],
  entry: [0, CODE.return(8)],
} as const;
const NAMES = Object.keys(FUNCTIONS) as (keyof typeof FUNCTIONS)[];

export function tinyModule(parts: Parts = {}): Uint8Array {
  const { imports = [], memories = [[0, 1]], globals = [], without } = parts;
  const functions = NAMES.map((name, i) => ({ name, number: imports.length + i }));
  return Uint8Array.from([
    ...HEADER,
    ...section(SECTION.type, TYPES),
    ...section(
      SECTION.import,
      imports.map((path) => [...path.split('.').flatMap(text), 0, 2]),
    ),
    ...section(
      SECTION.function,
      NAMES.map((name) => [FUNCTIONS[name][0]]),
    ),
    ...section(SECTION.memory, memories),
    ...section(SECTION.global, globals),
    ...section(SECTION.export, [
      ...(without === 'memory' ? [] : [[...text('memory'), 2, 0]]),
      ...functions
        .filter(({ name }) => name !== without)
        .map(({ name, number }) => [...text(name), 0, number]),
    ]),
    ...section(
      SECTION.code,
      NAMES.map((name) => {
        const code = name === 'step' ? (parts.step ?? FUNCTIONS.step[1]) : FUNCTIONS[name][1];
        return [...encodeLeb128(code.length + 2), 0, ...code, 0x0b];
      }),
    ),
    ...namesOf(functions),
  ]);
}

function section(id: number, items: readonly (readonly number[])[]): readonly number[] {
  if (items.length === 0) return [];
  const content = [...encodeLeb128(items.length), ...items.flat()];
  return [id, ...encodeLeb128(content.length), ...content];
}

/** The name section, which engines use in stack traces. */
function namesOf(functions: readonly { name: string; number: number }[]): readonly number[] {
  const names = functions.flatMap(({ name, number }) => [number, ...text(name)]);
  const content = [functions.length, ...names];
  const all = [...text('name'), 1, ...encodeLeb128(content.length), ...content];
  return [0, ...encodeLeb128(all.length), ...all];
}

function text(value: string): readonly number[] {
  return [value.length, ...new TextEncoder().encode(value)];
}

/** Encodes a number from 0 to 8191 in signed LEB128. */
function signed(value: number): readonly number[] {
  return value < 64 ? [value] : [(value & 0x7f) | 0x80, value >> 7];
}
