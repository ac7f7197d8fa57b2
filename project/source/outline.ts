/** Relates a position in one of the user's files to its function and its statement. */
import { BINDING, FUNCTION, nameOf, parseSource, type Node as NamedNode } from './functions.ts';

interface Node extends NamedNode {
  readonly start: number;
  readonly end: number;
  readonly consequent?: Node;
  readonly argument?: Node;
}

export interface OutlinedFunction {
  readonly name: string;
  readonly first: number;
  readonly last: number;
  /** The lines before its body. */
  readonly head: readonly number[];
  /** For a callback without a name, this is the function in which it is written. */
  readonly holder: OutlinedFunction | undefined;
}

/** Code that runs or is skipped as a whole, such as a statement without its branches. */
interface Unit {
  readonly owner: OutlinedFunction;
  /** The lines that begin in it. This is null for the space between statements. */
  readonly lines: number[] | null;
}

export interface Position extends Unit {
  /** The variable or member that is written here, as the user spelled it. */
  readonly target: string | undefined;
  /** Whether a statement's keyword is here. An expression that maps to one is the bundler's own. */
  readonly isKeyword: boolean;
}

const STATEMENT = /Statement$|^(?:VariableDeclaration|SwitchCase)$/;
const WITHOUT_CODE = /^(?:BlockStatement|CatchClause|ClassBody)$/;
const OPTIONAL = /^(?:Conditional\w+\.(?:consequent|alternate)|Logical\w+\.right|Arrow\w+\.body)$/;

export class Outline {
  /** The lines of all units and heads. */
  readonly executable = new Set<number>();
  private readonly text: string;
  private readonly lineStarts: number[] = [];
  /** The innermost unit of each character. Code outside functions has none. */
  private readonly units: (Unit | undefined)[];
  private readonly targets = new Map<number, string>();
  private readonly keywords = new Set<number>();

  /** Throws SyntaxError if the lines are not JavaScript or TypeScript. */
  constructor(lines: readonly string[]) {
    this.text = lines.join('\n');
    this.units = Array.from({ length: this.text.length });
    const { program, comments } = parseSource(this.text);
    this.visitChildren(program as unknown as Node, undefined);
    for (const { start, end } of comments ?? []) this.units.fill(undefined, start, end);
    let start = 0;
    for (const [at, line] of lines.entries()) {
      // The first word decides, because a line may begin with the operator or bracket of another unit.
      const column = line.search(/\w|\S\W*$/);
      const own = column < 0 ? null : this.units[start + column]?.lines;
      own?.push(at + 1);
      if (own) this.executable.add(at + 1);
      this.lineStarts.push(start);
      start += line.length + 1;
    }
  }

  /** Both numbers count from 1. Returns undefined outside functions. */
  at(line: number, column: number): Position | undefined {
    const offset = this.lineStarts[line - 1]! + column - 1;
    const unit = this.units[offset];
    return (
      unit && { ...unit, target: this.targets.get(offset), isKeyword: this.keywords.has(offset) }
    );
  }

  private visitChildren(holder: Node, owner: OutlinedFunction | undefined): void {
    for (const [key, value] of Object.entries(holder)) {
      for (const node of [value].flat() as (Node | null)[])
        if (typeof node?.type === 'string') this.visit(node, holder, key, owner);
    }
  }

  private visit(node: Node, holder: Node, key: string, owner: OutlinedFunction | undefined): void {
    const { type, start, end } = node;
    const role = `${holder.type}.${key}`;
    if (owner && (STATEMENT.test(type) || WITHOUT_CODE.test(type) || OPTIONAL.test(role))) {
      // The word `else` belongs to its branch.
      const from = role === 'IfStatement.alternate' ? holder.consequent!.end : start;
      this.assign({ owner, lines: WITHOUT_CODE.test(type) ? null : [] }, from, end);
    }
    // The brace that closes a `switch` is no code.
    if (type === 'SwitchStatement') this.units[end - 1] = undefined;
    if (STATEMENT.test(type) && type !== 'ExpressionStatement') this.keywords.add(start);
    if (type === 'AssignmentExpression' || type === 'UpdateExpression') {
      const target = (node.left ?? node.argument) as Node;
      const text = this.text.slice(target.start, target.end).replaceAll(/\s+/g, ' ');
      this.targets.set(start + this.text.slice(start, end).search(/[^(\s]/), text);
    }
    if (type === 'Identifier' && !this.targets.has(start)) this.targets.set(start, node.name!);
    this.visitChildren(node, FUNCTION.test(type) ? this.addFunction(node, holder, owner) : owner);
  }

  private assign(unit: Unit, start: number, end: number): void {
    this.units.fill(unit, start, end);
  }

  private addFunction(node: Node, holder: Node, around?: OutlinedFunction): OutlinedFunction {
    const name = nameOf(BINDING.test(holder.type) ? holder : node);
    const first = node.loc.start.line;
    const length = node.body!.loc.start.line - first + 1;
    const owner: OutlinedFunction = {
      name:
        name ?? (around?.holder ? around.name : `callback${around ? ` in ${around.name}` : ''}`),
      first,
      last: node.loc.end.line,
      head: Array.from({ length }, (_, at) => first + at),
      holder: name === undefined ? around : undefined,
    };
    for (const line of owner.head) this.executable.add(line);
    // The first character stays with the expression that creates the function.
    this.units[node.start] ??= { owner, lines: null };
    this.assign({ owner, lines: null }, node.start + 1, node.end);
    return owner;
  }
}
