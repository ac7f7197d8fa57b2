/**
 * Scans a module for instructions that are nondeterministic, or that keep state outside the memory
 * and the globals.
 */
import { Cursor, readBodies } from './binary.ts';

/** What a module may not do. */
export type Forbidden =
  | 'changes a table'
  | 'drops a segment'
  | 'uses threads'
  | 'uses relaxed SIMD'
  | 'computes with vectors of floating-point numbers'
  | 'uses an instruction that is not known here';

/**
 * The operands of each opcode: `n` is a LEB128 number, `m` a memory argument, and `4` or `8` that
 * many bytes.
 */
const OPERANDS = new Map<number, string>([
  // A block type is also encoded as a number.
  ...each([0x02, 0x03, 0x04], 'n'),
  ...each([0x0c, 0x0d, 0x10, 0x12, 0xd0, 0xd2], 'n'),
  ...each([0x11, 0x13], 'nn'),
  ...range(0x20, 0x25, 'n'),
  ...range(0x28, 0x3e, 'm'),
  ...range(0x3f, 0x42, 'n'),
  [0x43, '4'],
  [0x44, '8'],
  ...each([0x00, 0x01, 0x05, 0x0b, 0x0f, 0x1a, 0x1b, 0xd1], ''),
  ...range(0x45, 0xc4, ''),
]);

/** The same for the prefix 0xfc: saturating conversions and bulk memory operations. */
const BULK_OPERANDS = new Map<number, string>([
  ...range(0, 7, ''),
  [8, 'nn'],
  [10, 'nn'],
  [11, 'n'],
  [16, 'n'],
]);

const BLOCK_OF_TYPES = 0x1c;
const BRANCH_TABLE = 0x0e;
const TABLE_SET = 0x26;
const BULK = 0xfc;
const VECTOR = 0xfd;
const THREADS = 0xfe;

function each(codes: readonly number[], operands: string): [number, string][] {
  return codes.map((code) => [code, operands]);
}

function range(from: number, to: number, operands: string): [number, string][] {
  return each(
    Array.from({ length: to - from + 1 }, (_, i) => from + i),
    operands,
  );
}

/** Returns the first forbidden operation in the code section, or null. */
export function findForbidden(bytes: Uint8Array): Forbidden | null {
  for (const body of readBodies(bytes)) {
    const cursor = new Cursor(body);
    for (let locals = cursor.count(); locals > 0; locals--) {
      cursor.count();
      cursor.skipNumber();
    }
    while (cursor.at < body.length) {
      const found = skipInstruction(cursor);
      if (found !== null) return found;
    }
  }
  return null;
}

/** Skips one instruction. Returns why it is forbidden, or null. */
export function skipInstruction(cursor: Cursor): Forbidden | null {
  const code = cursor.byte();
  if (code === BRANCH_TABLE || code === BLOCK_OF_TYPES) {
    // A branch table also has a default label.
    const labels = cursor.count() + (code === BRANCH_TABLE ? 1 : 0);
    for (let i = 0; i < labels; i++) cursor.skipNumber();
    return null;
  }
  if (code === TABLE_SET) return 'changes a table';
  if (code === THREADS) return 'uses threads';
  if (code === BULK) return skipBulk(cursor);
  if (code === VECTOR) return skipVector(cursor);
  return skipOperands(cursor, OPERANDS.get(code));
}

function skipBulk(cursor: Cursor): Forbidden | null {
  const code = cursor.count();
  if ([12, 14, 15, 17].includes(code)) return 'changes a table';
  if (code === 9 || code === 13) return 'drops a segment';
  return skipOperands(cursor, BULK_OPERANDS.get(code));
}

/** Skips a SIMD instruction with its memory argument, constant or lane index. */
function skipVector(cursor: Cursor): Forbidden | null {
  const code = cursor.count();
  if (code >= 0x100) return 'uses relaxed SIMD';
  if (isFloating(code)) return 'computes with vectors of floating-point numbers';
  const isInMemory = code <= 11 || (code >= 84 && code <= 93);
  if (isInMemory) skipOperands(cursor, 'm');
  if (code === 12 || code === 13) cursor.at += 16;
  if ((code >= 21 && code <= 34) || (code >= 84 && code <= 91)) cursor.at++;
  return null;
}

/**
 * Whether a lane of the result may be a NaN whose bits depend on the processor. Sign changes
 * preserve the bits.
 */
function isFloating(code: number): boolean {
  const isRounding = [0x5e, 0x5f, 0x67, 0x68, 0x69, 0x6a, 0x74, 0x75, 0x7a, 0x94].includes(code);
  return isRounding || (code >= 0xe3 && code <= 0xeb) || (code >= 0xef && code <= 0xf7);
}

function skipOperands(cursor: Cursor, operands: string | undefined): Forbidden | null {
  if (operands === undefined) return 'uses an instruction that is not known here';
  for (const operand of operands) {
    if (operand === '4' || operand === '8') cursor.at += Number(operand);
    else cursor.skipNumber();
    // Alignment, then offset.
    if (operand === 'm') cursor.skipNumber();
  }
  return null;
}
