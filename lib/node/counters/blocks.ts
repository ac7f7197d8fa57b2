/** Divides the functions of a bundle into blocks, and says where the counter of each belongs. */
import type { AnyNode, Function as FunctionNode, Node, Program } from 'acorn';
import { COUNTERS, type CodeBlock } from '../code-counters.ts';
import { calls, childrenOf, type Insertion } from './syntax.ts';

/** A place in one of the user's files. The line counts from 1. */
export interface Origin {
  readonly file: string;
  readonly line: number;
  /** The text of the line. */
  readonly text: string;
}

/** Stands for code that has no counter: the top level of a module, or code that is not the user's. */
const NO_BLOCK = -1;

/** A line of minified code can be very long. */
const MAX_NAME = 100;

/** The statements after which the next one is not certain to run, even if nothing throws. */
const COMPOUND = /^(?:If|For|ForIn|ForOf|While|DoWhile|Switch|Try|Block|Labeled)Statement$/;

/** Whether a statement does nothing at its place. A directive must also stay first. */
function isInert(node: AnyNode): boolean {
  if (node.type !== 'ExpressionStatement') return node.type === 'EmptyStatement';
  return node.directive !== undefined || calls(node.expression, '__name');
}

/** The node that names a function, given the node that holds it. */
export function nameNodeOf(node: FunctionNode, holder: AnyNode): AnyNode | null {
  if (node.id != null) return node.id;
  if ('key' in holder) return holder.key;
  if (holder.type === 'VariableDeclarator') return holder.id;
  if (holder.type === 'AssignmentExpression' && holder.left.type === 'MemberExpression') {
    return holder.left.property;
  }
  return holder.type === 'CallExpression' && calls(holder, '__name')
    ? (holder.arguments[1] ?? null)
    : null;
}

export class BlockFinder {
  readonly blocks: (CodeBlock & { readonly lines: number[] })[] = [];
  /** Those at the same offset are in the order in which they must appear. */
  readonly insertions: Insertion[] = [];
  private readonly script: string;
  private readonly originOf: (node: Node) => Origin | null;
  /** The number of `await` and `yield` expressions seen in the current function. */
  private waits = 0;
  private readonly decisions = new Map<Node, CodeBlock['decision']>();
  /** Each adds an implicit arm. These come last, because stored results that lack them refer to the other blocks by index. */
  private readonly implicitArms: (() => void)[] = [];

  /** `originOf` returns null for code that gets no counters. */
  constructor(script: string, program: Program, originOf: (node: Node) => Origin | null) {
    this.script = script;
    this.originOf = originOf;
    this.children(program, NO_BLOCK);
    for (const add of this.implicitArms) add();
  }

  private visit(node: AnyNode, holder: AnyNode, block: number): void {
    if (node.type === 'Identifier' || node.type === 'Literal') return;
    if (node.type === 'AwaitExpression' || node.type === 'YieldExpression') this.waits++;
    if ('params' in node) return this.function(node, holder, block);
    if (node.type === 'BlockStatement') return this.statements(node.body, node, block);
    if (node.type === 'IfStatement') {
      this.decide(node);
      if (node.alternate == null) this.guard(node.test, true, node, block);
      else this.visit(node.test, node, block);
      this.branch(node.consequent, node, block);
      if (node.alternate != null) this.branch(node.alternate, node, block);
    } else if (node.type === 'SwitchStatement') {
      this.decide(node);
      if (node.cases.length > 0 && node.cases.every(({ test }) => test != null)) {
        this.implicit(node, block, node.cases[0]!.start, (count) => `default:${count};break;`);
      }
      this.children(node, block);
    } else if (node.type === 'SwitchCase') {
      this.body(node.consequent, node, () => this.arm(holder, node, block));
    } else if (node.type === 'CatchClause' || /^(?:For|While)/.test(node.type)) {
      const { body } = node as { body: AnyNode };
      this.children(node, block, body);
      this.branch(body, node, block);
    } else if (node.type === 'ConditionalExpression') {
      this.decide(node);
      this.visit(node.test, node, block);
      this.operand('?', node.consequent, node, block);
      this.operand(':', node.alternate, node, block);
    } else if (node.type === 'LogicalExpression' && holder.type === 'ExpressionStatement') {
      if (node.operator !== '??' && block !== NO_BLOCK) this.decide(node);
      this.guard(node.left, node.operator === '&&', node, block);
      this.operand(node.operator, node.right, node, block);
    } else if (!calls(node, '__export')) this.children(node, block);
  }

  private children(node: AnyNode, block: number, skipped?: AnyNode): void {
    for (const child of childrenOf(node)) if (child !== skipped) this.visit(child, node, block);
  }

  private function(node: FunctionNode & AnyNode, holder: AnyNode, parent: number): void {
    const { body } = node;
    const { waits } = this;
    this.children(node, parent, body);
    const named = nameNodeOf(node, holder);
    const name = named === null ? undefined : (Reflect.get(named, 'name') as string | undefined);
    const text = named?.type === 'Literal' ? String(named.value) : name;
    const open = (): number => this.open('function', 'key' in holder ? holder : node, parent, text);
    // The bundler turns the body of an `async` function into a generator that it calls at once.
    const isLowered = calls(holder, '__async') || calls(holder, '__asyncGenerator');
    if (body.type !== 'BlockStatement') this.expression(body, node, open());
    else if (isLowered) this.statements(body.body, body, parent);
    else this.body(body.body, body, open);
    this.waits = waits;
  }

  private branch(node: AnyNode, holder: AnyNode, parent: number): void {
    // A brace on a line of its own would not tell the reader which branch this is.
    const isBare = node.type === 'BlockStatement' && this.originOf(node)?.text.trim() === '{';
    const open = (): number => this.arm(holder, isBare ? node.body[0]! : node, parent);
    if (node.type === 'BlockStatement') return this.body(node.body, node, open);
    if (this.originOf(node) === null) return this.visit(node, holder, NO_BLOCK);
    this.insert(node.start, '{');
    this.body([node], holder, open);
    this.insert(node.end, '}');
  }

  /** Makes a block of `nodes`, unless there is nothing in them to run. */
  private body(nodes: readonly AnyNode[], holder: AnyNode, open: () => number): void {
    const first = nodes.find((node) => !isInert(node));
    if (first !== undefined) this.statements(nodes, holder, this.count(open(), first));
  }

  private statements(nodes: readonly AnyNode[], holder: AnyNode, first: number): void {
    let block = first;
    let isCertain = true;
    for (const node of nodes) {
      // A function can be called before its declaration is reached.
      if (node.type === 'FunctionDeclaration') this.visit(node, holder, first);
      if (node.type === 'FunctionDeclaration' || isInert(node)) continue;
      if (!isCertain && block !== NO_BLOCK && this.originOf(node) !== null) {
        block = this.count(this.open('rest', node, block), node);
      }
      const { waits } = this;
      const isWrapper = node.type === 'ReturnStatement' && calls(node.argument, '__async');
      if (!isWrapper && node.type !== 'BlockStatement') this.addLine(block, node);
      this.visit(node, holder, block);
      isCertain = waits === this.waits && !COMPOUND.test(node.type);
    }
  }

  /** Makes a block of an operand that is not always evaluated. */
  private operand(operator: string, node: AnyNode, holder: AnyNode, parent: number): void {
    if (parent === NO_BLOCK) return this.visit(node, holder, parent);
    const text = this.script.slice(node.start, node.end).replaceAll(/\s+/g, ' ');
    this.expression(node, holder, this.arm(holder, node, parent, `${operator} ${text}`));
  }

  private expression(node: AnyNode, holder: AnyNode, block: number): void {
    if (block === NO_BLOCK) return this.visit(node, holder, block);
    this.insert(node.start, `(${COUNTERS}[${block}]=1,`);
    this.addLine(block, node);
    this.visit(node, holder, block);
    this.insert(node.end, ')');
  }

  /** Notes that `node` chooses one of several arms. */
  private decide(node: Node): void {
    const origin = this.originOf(node);
    if (origin !== null) this.decisions.set(node, { id: this.decisions.size, line: origin.line });
  }

  /** Adds a block for a written branch of `holder`, and returns its index. */
  private arm(holder: Node, node: Node, parent: number, name?: string): number {
    return this.tag(this.open('branch', node, parent, name), holder);
  }

  private tag(block: number, holder: Node): number {
    const decision = this.decisions.get(holder);
    if (block !== NO_BLOCK && decision !== undefined)
      Object.assign(this.blocks[block]!, { decision });
    return block;
  }

  /** Visits a test whose only written arm runs if it is `taken`, and counts the other outcome. */
  private guard(test: AnyNode, taken: boolean, holder: AnyNode, parent: number): void {
    if (!this.decisions.has(holder)) return this.visit(test, holder, parent);
    this.insert(test.start, '((');
    this.visit(test, holder, parent);
    this.implicit(holder, parent, test.end, (count) =>
      taken ? `)||!(${count}))` : `)&&(${count}))`,
    );
  }

  /** Inserts the code that `codeOf` makes of the counter of the implicit arm of `holder`. */
  private implicit(
    holder: Node,
    parent: number,
    offset: number,
    codeOf: (count: string) => string,
  ): void {
    if (!this.decisions.has(holder)) return;
    const at = this.insertions.push({ offset, code: '' }) - 1;
    this.implicitArms.push(() => {
      const block = this.tag(this.open('implicit', holder, parent), holder);
      this.insertions[at] = { offset, code: codeOf(`${COUNTERS}[${block}]=1`) };
    });
  }

  /** Adds a block that begins at `node`, and returns its index. */
  private open(kind: CodeBlock['kind'], node: Node, parent: number, name?: string): number {
    const origin = this.originOf(node);
    if (origin === null) return NO_BLOCK;
    const { file, line, text } = origin;
    return (
      this.blocks.push({
        kind,
        name: (name ?? text).trim().slice(0, MAX_NAME),
        file,
        line,
        parent,
        lines: [],
      }) - 1
    );
  }

  private count(block: number, before: Node): number {
    if (block !== NO_BLOCK) this.insert(before.start, `${COUNTERS}[${block}]=1;`);
    return block;
  }

  private addLine(block: number, node: Node): void {
    if (block === NO_BLOCK) return;
    const { file, lines } = this.blocks[block]!;
    const origin = this.originOf(node);
    if (origin?.file === file && !lines.includes(origin.line)) lines.push(origin.line);
  }

  private insert(offset: number, code: string): void {
    this.insertions.push({ offset, code });
  }
}
