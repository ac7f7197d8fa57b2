/**
 * Names the bodies of async functions for a debugger. The bundler moves each body into an anonymous
 * generator, which is then the top frame at a breakpoint.
 */
import type { AnyNode } from 'acorn';
import { nameNodeOf } from '../../lib/node/counters/blocks.ts';
import {
  acorn,
  calls,
  childrenOf,
  isUnreadable,
  marked,
  withInsertions,
  type Insertion,
} from '../../lib/node/counters/syntax.ts';

/**
 * Gives each such generator the name of its function. No line moves, and no variable is declared that
 * could hide one of the user's. A script that does not parse is returned unchanged.
 */
export function withAsyncNames(script: string): string {
  const insertions: Insertion[] = [];
  const visit = (node: AnyNode, holder: AnyNode, enclosing: string | null): void => {
    const isBody = calls(holder, '__async') || calls(holder, '__asyncGenerator');
    if ('params' in node && isBody && enclosing !== null) {
      const key = `[${JSON.stringify(enclosing)}]`;
      insertions.push(
        { offset: node.start, code: `{${key}:` },
        { offset: node.end, code: `}${key}` },
      );
    }
    const name = 'params' in node ? nameIn(nameNodeOf(node, holder)) : enclosing;
    for (const child of childrenOf(node)) visit(child, node, name);
  };
  try {
    const program = acorn().parse(script, { ecmaVersion: 'latest' });
    visit(program, program, null);
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    return script;
  }
  // The text of a timer's callback identifies the timer, so the host must be able to restore it.
  return withInsertions(script, insertions.toSorted((a, b) => a.offset - b.offset).map(marked));
}

function nameIn(node: AnyNode | null): string | null {
  if (node?.type === 'PrivateIdentifier') return `#${node.name}`;
  if (node?.type === 'Literal') return String(node.value);
  return node?.type === 'Identifier' ? node.name : null;
}
