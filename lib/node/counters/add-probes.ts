/**
 * Adds probes to the statements of a bundle. A statement that shares its line with the one
 * that holds it, as in `if (a) b();`, is probed as part of that one. No line moves.
 */
import type { AnyNode, IfStatement } from 'acorn';
import { PROBE_GLOBAL, PROBE_VARIABLE, type ProbeKind } from '../../probes.ts';
import { acorn, calls, childrenOf, marked, withInsertions, type Insertion } from './syntax.ts';
import { ValueProbeFinder } from './value-probes.ts';

const SIMPLE = /^(?:VariableDeclaration|(?:Expression|Return|Throw|Break|Continue)Statement)$/;

/** Returns the script with probes, which are those of value-probes.ts if it `hasValues`. Throws if the parser cannot read it. */
export function addProbes(text: string, isModule = false, hasValues = false): string {
  // The map's columns no longer fit, and debuggers must not use it.
  const script = text.replace(/\n\/\/# sourceMappingURL=\S*\s*$/, '').replace(/^#!.*/, '');
  const sourceType = isModule ? 'module' : 'script';
  const program = acorn().parse(script, {
    ecmaVersion: 'latest',
    sourceType,
    locations: true,
    preserveParens: hasValues,
  });
  // The bundler's helpers come before the comment that names the first module.
  const first = script.search(/^ *\/\/ /m);
  const { insertions } = hasValues
    ? new ValueProbeFinder(program, first, script)
    : new ProbeFinder(program, first);
  const ordered = insertions.map(marked).toSorted((a, b) => a.offset - b.offset);
  const probed = `const ${PROBE_VARIABLE} = ${PROBE_GLOBAL}; ${withInsertions(script, ordered)}`;
  return isModule ? probed : `{ ${probed}\n}`;
}

/** Returns the start of a probe's call for the statement `at`. The caller adds the values and `)`. */
function probe(kind: ProbeKind, at: AnyNode): string {
  const { line, column } = at.loc!.start;
  return `${PROBE_VARIABLE}("${kind}",${line},${column + 1},()=>this,`;
}

function isInLineOf(holder: AnyNode, node: AnyNode): boolean {
  return holder.loc!.start.line === node.loc!.start.line;
}

/** Whether a statement is simple, or a condition or loop with a simple statement in its line. */
function isSingle(node: AnyNode): boolean {
  if (SIMPLE.test(node.type)) return true;
  if (node.type === 'IfStatement' && node.alternate != null) return false;
  const body = node.type === 'IfStatement' ? node.consequent : loopBodyOf(node);
  return body !== null && isInLineOf(node, body) && isSingle(body);
}

function loopBodyOf(node: AnyNode): AnyNode | null {
  return /^(?:For|While|DoWhile)/.test(node.type) ? (node as { body: AnyNode }).body : null;
}

function namesOf(patterns: readonly AnyNode[]): string {
  return patterns.flatMap((each) => (each.type === 'Identifier' ? each.name : [])).join();
}

class ProbeFinder {
  /** Those at the same offset are in the order in which they must appear. */
  readonly insertions: Insertion[] = [];
  private readonly first: number;

  /** Only blocks that begin after the offset `first` get probes. */
  constructor(program: AnyNode, first: number) {
    this.first = first;
    this.visit(program, program);
  }

  /** `line` is the statement under which a `return` or an expression in `node` is reported. */
  private visit(node: AnyNode, holder: AnyNode, line = node): void {
    const loopBody = loopBodyOf(node);
    if (node.start < this.first) {
      for (const child of childrenOf(node)) this.visit(child, node);
    } else if (node.type === 'BlockStatement') {
      this.statements(node.body, node, 'params' in holder ? namesOf(holder.params) : null);
    } else if (node.type === 'SwitchCase') {
      if (node.test != null) this.visit(node.test, node);
      this.statements(node.consequent, node, null);
    } else if (node.type === 'IfStatement') {
      this.condition(node, line);
    } else if (node.type === 'ReturnStatement' && node.argument != null) {
      this.enclose('return', node.argument, node, line);
    } else if (node.type === 'ArrowFunctionExpression' && node.expression) {
      for (const parameter of node.params) this.visit(parameter, node);
      const entry = `${probe('arrow', node.body)}${namesOf(node.params)}),`;
      this.enclose('result', node.body, node, node.body, entry);
    } else if (node.type === 'SpreadElement' && holder.type === 'ObjectExpression') {
      this.enclose('spread', node.argument, node, line);
    } else {
      if (node.type === 'ObjectExpression') this.insert(node.start, probe('literal', line));
      for (const child of childrenOf(node)) {
        if (child === loopBody) this.branch(child, node, line);
        else this.visit(child, node, node.type === 'ClassBody' ? child : line);
      }
      if (node.type === 'ObjectExpression') this.insert(node.end, ')');
    }
  }

  /** The code `first` runs before the expression `node`. */
  private enclose(
    kind: ProbeKind,
    node: AnyNode,
    holder: AnyNode,
    line: AnyNode,
    first = '',
  ): void {
    const isProbed = !calls(node, '__async');
    // The array prevents a tail call, for which Bun would drop the function's frame.
    if (isProbed) this.insert(node.start, `[${probe(kind, line)}(${first}`);
    this.visit(node, holder, line);
    if (isProbed) this.insert(node.end, '))][0]');
  }

  private condition(node: IfStatement, line: AnyNode): void {
    const { test, consequent, alternate } = node;
    this.visit(test, node);
    this.branch(consequent, node, line);
    if (alternate?.type === 'IfStatement') {
      // The bundler maps only the condition of an `else if`.
      this.insert(alternate.test.start, `${probe('before', alternate.test)}),`);
      this.condition(alternate, alternate.test);
    } else if (alternate != null) this.branch(alternate, node, line);
  }

  private branch(node: AnyNode, holder: AnyNode, line: AnyNode): void {
    if (node.type === 'BlockStatement' || isSingle(line)) {
      return this.visit(node, holder, line);
    }
    this.insert(node.start, '{');
    this.statements([node], holder, null);
    this.insert(node.end, '}');
  }

  /** `parameters` is null unless the statements are the body of a function. */
  private statements(nodes: readonly AnyNode[], holder: AnyNode, parameters: string | null): void {
    // A directive must stay first.
    const probed = nodes.filter((node) => !('directive' in node));
    if (parameters !== null && nodes.length === 0)
      this.insert(holder.start + 1, `${probe('enter', holder)});`);
    for (const node of probed) {
      const isEntry = parameters !== null && node === probed[0];
      const before = isEntry ? probe('enter', node) + parameters : probe('before', node);
      if (node.type !== 'BlockStatement' || isEntry) this.insert(node.start, `${before});`);
      this.visit(node, holder);
      if (!isSingle(node)) continue;
      const declared = node.type === 'VariableDeclaration' ? [node.declarations[0]!.id] : [];
      this.insert(node.end, `;${probe('after', node)}${namesOf(declared)});`);
    }
  }

  private insert(offset: number, code: string): void {
    this.insertions.push({ offset, code });
  }
}
