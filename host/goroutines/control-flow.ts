/**
 * Rebuilds the control flow of the functions that Go compiles to WebAssembly.
 *
 * Go makes each function one loop around a table of its basic blocks, so that a goroutine can resume
 * after any call. Every jump stores its target in local 0 and goes through that table. This is slow
 * to run, and slow for V8 to optimise. Here jumps become branches and loops. A table remains only
 * for resuming, at the start of the function and of each loop that has several entries.
 */
import { Cursor, encodeLeb128, readSections, replaceBodies } from '../wasm/module/binary.ts';
import { skipInstruction } from '../wasm/module/instructions.ts';

const [UNREACHABLE, BLOCK, LOOP, IF, END] = [0x00, 0x02, 0x03, 0x04, 0x0b];
const [BR, BR_IF, BR_TABLE, RETURN, CALL] = [0x0c, 0x0d, 0x0e, 0x0f, 0x10];
const [LOCAL_GET, LOCAL_SET, GLOBAL_GET, I32_CONST, I32_EQZ] = [0x20, 0x21, 0x23, 0x41, 0x45];
const VOID = 0x40;

/** An instruction sequence that leaves a basic block. */
interface Exit {
  readonly from: number;
  readonly to: number;
  /** The number of structured instructions around it, within its basic block. */
  readonly depth: number;
  /** The program counter that it jumps to, or UNWIND. */
  readonly pc: number;
}

/** The conditional exit after a call, which is taken when the goroutine is suspended. */
const UNWIND = -1;

interface BasicBlock {
  readonly from: number;
  readonly to: number;
  readonly exits: readonly Exit[];
  readonly successors: readonly number[];
  /** Whether the runtime may enter the function here. */
  readonly isEntry: boolean;
}

interface GoFunction {
  readonly body: Uint8Array;
  /** Where the locals and the prologue end. */
  readonly start: number;
  /** The basic block of each program counter. */
  readonly table: readonly number[];
  readonly blocks: readonly BasicBlock[];
}

/**
 * Returns an equivalent module. `bytes` must be the output of Go's linker. A function that does not
 * have the expected form is left as it is.
 */
export function restructure(bytes: Uint8Array): Uint8Array {
  const deferReturn = functionNamed(bytes, 'runtime.deferreturn');
  if (deferReturn === null) return bytes;
  return replaceBodies(bytes, (body) => {
    const parsed = parse(body, deferReturn);
    return parsed && new Writer(parsed).write();
  });
}

/** Looks a function's index up in the name section. */
function functionNamed(bytes: Uint8Array, wanted: string): number | null {
  for (const { id, from } of readSections(bytes)) {
    const cursor = new Cursor(bytes, from);
    // Go writes only the subsection of functions, whose identifier is 1.
    if (id !== 0 || cursor.name() !== 'name' || cursor.byte() !== 1) continue;
    cursor.skipNumber();
    for (let left = cursor.count(); left > 0; left--) {
      const index = cursor.count();
      if (cursor.name() === wanted) return index;
    }
  }
  return null;
}

function skip(cursor: Cursor, ...expected: readonly number[]): boolean {
  if (expected.some((byte, i) => cursor.bytes[cursor.at + i] !== byte)) return false;
  cursor.at += expected.length;
  return true;
}

/** Returns null unless the function has jumps, and exactly the form that Go's assembler gives it. */
function parse(body: Uint8Array, deferReturn: number): GoFunction | null {
  const cursor = new Cursor(body);
  for (let numbers = 2 * cursor.count(); numbers > 0; numbers--) cursor.skipNumber();
  skip(cursor, GLOBAL_GET, 0, LOCAL_SET, 1);
  const start = cursor.at;
  const unwinds = skip(cursor, BLOCK, VOID);
  if (!skip(cursor, LOOP, VOID)) return null;
  let count = 0;
  while (skip(cursor, BLOCK, VOID)) count++;
  if (!skip(cursor, LOCAL_GET, 0, BR_TABLE)) return null;
  const table = Array.from({ length: cursor.count() + 1 }, () => cursor.count());
  if (!skip(cursor, END) || table[0] !== 0 || table.some((each) => each >= count)) return null;
  const blocks: BasicBlock[] = [];
  for (let number = 0; number < count; number++) {
    const previous = blocks.at(-1);
    const isResumed = previous?.exits.some(({ pc }) => pc === UNWIND) ?? true;
    const block = parseBlock(cursor, table, number, count, deferReturn);
    if (block === null) return null;
    blocks.push(isResumed ? { ...block, isEntry: true } : block);
  }
  const tail = unwinds ? [UNREACHABLE, END, I32_CONST, 1, END] : [UNREACHABLE, END];
  const hasUnwind = blocks.some(({ exits }) => exits.some(({ pc }) => pc === UNWIND));
  const isWhole = skip(cursor, ...tail) && cursor.at === body.length && hasUnwind === unwinds;
  return isWhole ? { body, start, table, blocks } : null;
}

/** After a recovered panic, the runtime enters a function at its call of `deferReturn`. */
function parseBlock(
  cursor: Cursor,
  table: readonly number[],
  number: number,
  count: number,
  deferReturn: number,
): BasicBlock | null {
  const { bytes, at: from } = cursor;
  const exits: Exit[] = [];
  const successors: number[] = [];
  let [depth, isEntry, continues] = [0, false, true];
  /** Where the last two instructions start. */
  let [secondLast, last] = [-1, -1];
  while (cursor.at < bytes.length) {
    const { at } = cursor;
    const opcode = bytes[at];
    if (opcode === BR_TABLE || skipInstruction(cursor) !== null) return null;
    if (opcode === END && depth === 0) {
      if (continues && number + 1 < count) successors.push(number + 1);
      return { from, to: at, exits, successors, isEntry };
    }
    if (opcode === BLOCK || opcode === LOOP || opcode === IF) depth++;
    else if (opcode === END) depth--;
    else if (opcode === CALL) isEntry ||= new Cursor(bytes, at + 1).count() === deferReturn;
    else if (opcode === BR || opcode === BR_IF) {
      const label = new Cursor(bytes, at + 1).count();
      const loop = depth + count - 1 - number;
      const setsPc =
        bytes[secondLast] === I32_CONST && bytes[last] === LOCAL_SET && bytes[last + 1] === 0;
      if (opcode === BR && label === loop && setsPc) {
        const pc = Math.min(new Cursor(bytes, secondLast + 1).count(), table.length - 1);
        exits.push({ from: secondLast, to: cursor.at, depth, pc });
        successors.push(table[pc]!);
      } else if (opcode === BR_IF && label === loop + 1)
        exits.push({ from: at, to: cursor.at, depth, pc: UNWIND });
      else if (label >= depth) return null;
    }
    if (depth === 0 && (opcode === BR || opcode === RETURN || opcode === UNREACHABLE))
      continues = false;
    secondLast = last;
    last = at;
  }
  return null;
}

/** A strongly connected set of basic blocks, in which the edges to `header` are the back edges. */
interface Loop {
  readonly header: number;
  /** The position of its `loop` instruction among the open labels. */
  readonly label: number;
  /** Whether it is also entered at other blocks, which local 0 then selects. 0 is the header. */
  readonly hasTable: boolean;
}

/** Blocks that form a loop, or one block. */
interface Component {
  readonly members: readonly number[];
  readonly loop: Omit<Loop, 'label'> | null;
}

class Writer {
  private readonly source: GoFunction;
  private readonly out: number[] = [];
  /** The number of open labels. The first is the exit for unwinding. */
  private labels = 0;
  private readonly predecessors: number[][];
  /** For each basic block: the label that leads to it from the current position, and into what. */
  private readonly routes: { readonly label: number; readonly loop: Component['loop'] }[] = [];

  constructor(source: GoFunction) {
    this.source = source;
    this.predecessors = source.blocks.map(() => []);
    for (const [number, { successors }] of source.blocks.entries())
      for (const each of successors) this.predecessors[each]!.push(number);
  }

  write(): Uint8Array {
    const { start, blocks } = this.source;
    this.copy(0, start);
    this.open(BLOCK);
    this.region([...blocks.keys()], null);
    this.out.push(END, I32_CONST, 1, END);
    return Uint8Array.from(this.out);
  }

  /** Writes the body of a loop, or of the function. Each component follows the end of a label. */
  private region(members: readonly number[], loop: Loop | null): void {
    const components = this.components(members, loop?.header ?? -1);
    for (const { members: own, loop: inner } of components.toReversed()) {
      const route = { label: this.open(BLOCK), loop: inner };
      for (const each of own) this.routes[each] = route;
    }
    if (loop === null || loop.hasTable) this.dispatch(members, loop?.header ?? 0);
    if (loop !== null) this.routes[loop.header] = { label: loop.label, loop };
    for (const component of components) {
      this.close();
      if (component.loop === null) this.block(component.members[0]!);
      else {
        this.region(component.members, { ...component.loop, label: this.open(LOOP) });
        this.close();
      }
    }
  }

  /** Branches on local 0. A program counter at which nothing enters traps. */
  private dispatch(members: readonly number[], first: number): void {
    const { table, blocks } = this.source;
    const inside = new Set(members);
    const isEntered = (number: number): boolean =>
      inside.has(number) &&
      (blocks[number]!.isEntry ||
        number === first ||
        this.predecessors[number]!.some((each) => !inside.has(each)));
    this.out.push(LOCAL_GET, 0, I32_EQZ);
    this.branch(BR_IF, this.routes[first]!.label, 0);
    const trap = this.open(BLOCK);
    this.out.push(LOCAL_GET, 0, BR_TABLE, ...encodeLeb128(table.length - 1));
    for (const number of table)
      this.number(this.labels - 1 - (isEntered(number) ? this.routes[number]!.label : trap));
    this.close();
    this.out.push(UNREACHABLE);
  }

  private block(number: number): void {
    const { table, blocks } = this.source;
    const { from, to, exits, successors } = blocks[number]!;
    let at = from;
    for (const exit of exits) {
      this.copy(at, exit.from);
      if (exit.pc === UNWIND) this.branch(BR_IF, 0, exit.depth);
      else this.jump(table[exit.pc]!, exit.depth);
      at = exit.to;
    }
    this.copy(at, to);
    const continues = successors.length > exits.filter(({ pc }) => pc !== UNWIND).length;
    if (continues) this.jump(number + 1, 0);
    else this.out.push(UNREACHABLE);
  }

  private jump(target: number, depth: number): void {
    const { label, loop } = this.routes[target]!;
    if (loop?.hasTable === true) {
      const pc = target === loop.header ? 0 : this.source.table.indexOf(target);
      // A signed number of three bytes holds any program counter.
      this.out.push(I32_CONST, (pc & 127) | 128, ((pc >> 7) & 127) | 128, pc >> 14, LOCAL_SET, 0);
    }
    this.branch(BR, label, depth);
  }

  /** Returns the components in topological order, without the edges to `header` (Tarjan). */
  private components(members: readonly number[], header: number): readonly Component[] {
    const { blocks } = this.source;
    const UNSEEN = -1;
    const lowest = new Map(members.map((each) => [each, UNSEEN]));
    const stack: number[] = [];
    const found: Component[] = [];
    const visit = (number: number): void => {
      const position = stack.push(number) - 1;
      let low = position;
      lowest.set(number, low);
      for (const next of blocks[number]!.successors) {
        if (next === header) continue;
        if (lowest.get(next) === UNSEEN) visit(next);
        low = Math.min(low, lowest.get(next) ?? Infinity);
      }
      lowest.set(number, low);
      if (low < position) return;
      const own = stack.splice(position);
      for (const each of own) lowest.delete(each);
      const isLoop =
        own.length > 1 || (number !== header && blocks[number]!.successors.includes(number));
      found.push({ members: own, loop: isLoop ? this.loopOf(own) : null });
    };
    for (const each of header < 0 ? members : [header])
      if (lowest.get(each) === UNSEEN) visit(each);
    return found.toReversed();
  }

  /** The header is the block at which the search entered, which is the usual way in. */
  private loopOf(members: readonly number[]): Component['loop'] {
    const inside = new Set(members);
    const hasTable = members
      .slice(1)
      .some(
        (each) =>
          this.source.blocks[each]!.isEntry ||
          this.predecessors[each]!.some((other) => !inside.has(other)),
      );
    return { header: members[0]!, hasTable };
  }

  /** Returns the position of the new label. */
  private open(opcode: number): number {
    this.out.push(opcode, VOID);
    return this.labels++;
  }

  private close(): void {
    this.out.push(END);
    this.labels--;
  }

  private branch(opcode: number, label: number, depth: number): void {
    this.out.push(opcode);
    this.number(depth + this.labels - 1 - label);
  }

  private number(value: number): void {
    if (value < 128) this.out.push(value);
    else this.out.push(...encodeLeb128(value));
  }

  private copy(from: number, to: number): void {
    const { out } = this;
    const { body } = this.source;
    for (let at = from; at < to; at++) out.push(body[at]!);
  }
}
