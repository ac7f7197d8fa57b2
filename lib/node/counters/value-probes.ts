/**
 * Finds the places of the probes that report values; see `ValueProbeKind`. A probe encloses an expression or
 * reads a local variable, so nothing is evaluated twice. The tree must have nodes for its parentheses.
 */
import type { AnyNode, Function as FunctionNode } from 'acorn';
import { PROBE_VARIABLE, type ValueProbeKind } from '../../probes.ts';
import { calls, childrenOf, type Insertion } from './syntax.ts';

/** Each call declares this variable, which identifies it also after an `await`. */
const CALL = '$raftSimCall';
const COMPARISON = /^(?:[=!]==?|[<>]=?)$/;
const STATEMENT = /Statement$|^VariableDeclaration$/;

function isCondition(node: AnyNode): boolean {
  if (node.type === 'ParenthesizedExpression') return isCondition(node.expression);
  if (node.type === 'UnaryExpression') return node.operator === '!' && isCondition(node.argument);
  if (node.type === 'BinaryExpression') return COMPARISON.test(node.operator);
  return node.type === 'LogicalExpression';
}

/** The bundler moves the body of an `async` function into a generator, which it passes to a helper. */
function isLowering(node: AnyNode | null | undefined): boolean {
  if (node?.type === 'BlockStatement') return isLowering(node.body.at(-1));
  if (node?.type === 'ReturnStatement') return isLowering(node.argument);
  return calls(node, '__async') || calls(node, '__asyncGenerator');
}

/** Returns the variables that a declaration or a pattern binds. */
function variablesIn(node: AnyNode | null | undefined): AnyNode[] {
  if (node?.type === 'Identifier') return [node];
  if (node?.type === 'VariableDeclarator') return variablesIn(node.id);
  if (node?.type === 'AssignmentPattern') return variablesIn(node.left);
  if (node?.type === 'Property') return variablesIn(node.value);
  const isList = node != null && /Pattern$|^RestElement$|^VariableDeclaration$/.test(node.type);
  return isList ? childrenOf(node).flatMap(variablesIn) : [];
}

export class ValueProbeFinder {
  /** Those at the same offset are in the order in which they must appear. */
  readonly insertions: Insertion[] = [];
  private readonly script: string;
  private readonly first: number;
  private conditions = 0;

  /** Only functions that begin after the offset `first` get probes. */
  constructor(program: AnyNode, first: number, script: string) {
    this.script = script;
    this.first = first;
    this.findFunctions(program);
  }

  /** Searches code that belongs to no call. `shell` is the `async` function whose body it holds. */
  private findFunctions(node: AnyNode, shell?: FunctionNode): void {
    if (calls(node, '__export')) return;
    if (!('params' in node) || node.start < this.first) {
      for (const child of childrenOf(node)) this.findFunctions(child, shell);
      return;
    }
    const { body, params } = node;
    for (const parameter of params) this.findFunctions(parameter);
    if (isLowering(body)) return this.findFunctions(body, node);
    const isBlock = body.type === 'BlockStatement';
    // A directive must stay first.
    const statements = isBlock ? body.body.filter((each) => !('directive' in each)) : [];
    const parameters = this.variables('bound', params.length > 0 ? params : shell?.params);
    const entry = `const ${CALL}=()=>this;${this.probe('call', body)});${parameters}`;
    if (isBlock) {
      this.insert(statements[0]?.start ?? body.end - 1, entry);
      for (const statement of statements) this.statement(statement);
      this.insert(body.end - 1, `;${this.probe('leave', body)});`);
    } else {
      this.insert(body.start, `{${entry}return `);
      this.enclose('returned', body, () => this.reach(body));
      this.insert(body.end, '}');
    }
  }

  private statement(node: AnyNode): void {
    const isNaming = node.type === 'ExpressionStatement' && calls(node.expression, '__name');
    // The bundler maps only the condition of an `else if`.
    const at = node.type === 'IfStatement' ? node.test : node;
    if (STATEMENT.test(node.type) && node.type !== 'BlockStatement' && !isNaming)
      this.insert(node.start, `${this.probe('reach', at)});`);
    if (node.type === 'ReturnStatement' && node.argument == null)
      this.insert(node.start, `${this.probe('leave', node)});`);
    this.visit(node);
    if (node.type === 'VariableDeclaration')
      this.insert(
        node.end,
        `;${this.variables(variablesIn(node).length > 1 ? 'bound' : 'assigned', [node])}`,
      );
  }

  private visit(node: AnyNode): void {
    if ('params' in node || node.type === 'ClassBody') return this.findFunctions(node);
    if (isCondition(node) && node.type !== 'ParenthesizedExpression') return this.condition(node);
    const children = (): void => childrenOf(node).forEach((child) => this.child(child, node));
    switch (node.type) {
      case 'AssignmentExpression':
        return this.enclose('assigned', node, children);
      case 'UpdateExpression':
        return this.enclose('assigned', node, children, node.prefix ? '' : `${node.operator[0]}1`);
      case 'AwaitExpression':
      case 'YieldExpression':
        return this.enclose('reach', node, children);
      case 'SwitchCase':
        if (node.test != null) this.enclose('case', node.test);
        else this.insert(node.consequent[0]?.start ?? node.end, `${this.probe('reach', node)});`);
        return node.consequent.forEach((each) => this.statement(each));
      default:
        return children();
    }
  }

  /** Adds the probes that `node` needs because of its place in `holder`. */
  private child(node: AnyNode, holder: AnyNode): void {
    if (
      holder.type === 'ForStatement' &&
      node === holder.init &&
      node.type === 'VariableDeclaration'
    ) {
      this.visit(node);
      // No statement fits into the head of a loop, but an empty pattern does.
      return this.insert(node.end, `,{}=[${this.variables('assigned', [node], ',')}]`);
    }
    if ('test' in holder && node === holder.test) return this.condition(node);
    switch (holder.type) {
      case 'BlockStatement':
        return this.statement(node);
      case 'ConditionalExpression':
        return this.reach(node);
      case 'ReturnStatement':
        return this.enclose('returned', node);
      case 'ThrowStatement':
      case 'AwaitExpression':
      case 'YieldExpression':
        return this.enclose('leave', node);
      case 'SwitchStatement':
        return node === holder.discriminant ? this.enclose('switch', node) : this.visit(node);
      case 'LabeledStatement':
        return this.visit(node);
      default:
        return STATEMENT.test(node.type) && !('left' in holder && node === holder.left)
          ? this.body(node, holder)
          : this.visit(node);
    }
  }

  /** `node` is a branch, or the body of a loop or a handler, whose head may bind variables. */
  private body(node: AnyNode, holder: AnyNode): void {
    const bound = childrenOf(holder).filter(
      (each) =>
        ('left' in holder && each.type === 'VariableDeclaration') || holder.type === 'CatchClause',
    );
    this.insert(node.start, `{${this.variables('assigned', bound)}`);
    this.statement(node);
    // A `finally` may run after a `return`. If the call continues instead, its next probe says so.
    const mayEnd = holder.type === 'TryStatement' && node === holder.finalizer;
    this.insert(node.end, mayEnd ? `${this.probe('leave', node)})}` : '}');
  }

  private condition(root: AnyNode): void {
    const id = this.conditions++;
    let operands = 0;
    const formOf = (node: AnyNode): string => {
      if (node.type === 'UnaryExpression' && node.operator === '!')
        return `!${formOf(node.argument)}`;
      if (isCondition(node)) {
        const [left, right] = childrenOf(node).map(formOf);
        return 'operator' in node ? `${left} ${node.operator} ${right}` : `(${left})`;
      }
      this.enclose('operand', node, () => this.visit(node), `${id},${operands}`);
      return String(operands++);
    };
    if (!isCondition(root)) return this.enclose('condition', root);
    this.insert(root.start, `${this.probe('condition', root)}(`);
    this.insert(root.end, `),${id},"${formOf(root)}")`);
  }

  private reach(node: AnyNode): void {
    this.insert(node.start, `(${this.probe('reach', node)}),`);
    this.visit(node);
    this.insert(node.end, ')');
  }

  /** `inside` adds the probes within the expression, and `more` is the code of further values. */
  private enclose(
    kind: ValueProbeKind,
    node: AnyNode,
    inside = (): void => this.visit(node),
    more = '',
  ): void {
    this.insert(node.start, `${this.probe(kind, node)}(`);
    inside();
    this.insert(node.end, `),${more})`);
  }

  private variables(kind: ValueProbeKind, patterns: readonly AnyNode[] = [], end = ';'): string {
    return patterns
      .flatMap(variablesIn)
      .map((each) => `${this.probe(kind, each)}${this.script.slice(each.start, each.end)})${end}`)
      .join('');
  }

  /** Returns the start of a probe's call. The caller adds the values and `)`. */
  private probe(kind: ValueProbeKind, at: AnyNode): string {
    // The bundler does not map parentheses.
    if (at.type === 'ParenthesizedExpression') return this.probe(kind, at.expression);
    const leftmost = childrenOf(at).find(({ start }) => start === at.start);
    if (leftmost !== undefined) return this.probe(kind, leftmost);
    const { line, column } = at.loc!.start;
    return `${PROBE_VARIABLE}("${kind}",${line},${column + 1},${CALL},`;
  }

  private insert(offset: number, code: string): void {
    this.insertions.push({ offset, code });
  }
}
