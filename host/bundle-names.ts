/**
 * Makes the names of a bundle's closures cost nothing. To keep a name, esbuild writes
 * `f = __name(() => {}, "f")`, and that call takes longer than creating the closure. Without the
 * call, the language itself names the closure after what it is assigned to.
 */
import { isMainThread } from 'node:worker_threads';
import type * as Acorn from 'acorn';
import { acorn, childrenOf, isUnreadable, requireCompiles } from './counters/syntax.ts';

const WRAPPER = '/* @__PURE__ */ __name(';

/** The name that the language gives to an anonymous function in `holder`, and that function's place. */
function namedValue(holder: Acorn.AnyNode): readonly [name: Acorn.AnyNode, value: unknown] | null {
  if (holder.type === 'VariableDeclarator') return [holder.id, holder.init];
  if (holder.type === 'AssignmentPattern') return [holder.left, holder.right];
  if (holder.type === 'AssignmentExpression') return [holder.left, holder.right];
  const isMember = holder.type === 'Property' || holder.type === 'PropertyDefinition';
  return isMember && !holder.computed ? [holder.key, holder.value] : null;
}

/** The call in `holder` that gives an arrow function the name that it would have anyway. */
function needlessCall(holder: Acorn.AnyNode): Acorn.CallExpression | null {
  const [target, value] = namedValue(holder) ?? [];
  const call = value as Acorn.AnyNode | null | undefined;
  if (target?.type !== 'Identifier' || call?.type !== 'CallExpression') return null;
  const [closure, name] = call.arguments;
  const isNaming = call.callee.type === 'Identifier' && call.callee.name === '__name';
  const isSame = name?.type === 'Literal' && name.value === target.name;
  return isNaming && isSame && closure?.type === 'ArrowFunctionExpression' ? call : null;
}

function needlessCalls(script: string): Acorn.CallExpression[] {
  const calls: Acorn.CallExpression[] = [];
  const pending: Acorn.AnyNode[] = [acorn().parse(script, { ecmaVersion: 'latest' })];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    const call = needlessCall(node);
    if (call !== null) calls.push(call);
    for (const child of childrenOf(node)) pending.push(child);
  }
  return calls;
}

function withBlanks(script: string): string {
  const blanks = needlessCalls(script)
    .flatMap(({ callee, arguments: [, name] }) => [
      [callee.start, callee.end] as const,
      // The closure's own range leaves out any parentheses around it.
      [script.lastIndexOf(',', name!.start), name!.end] as const,
    ])
    .toSorted(([a], [b]) => a - b);
  let result = '';
  for (const [start, end] of blanks) {
    result += script.slice(result.length, start) + script.slice(start, end).replaceAll(/./g, ' ');
  }
  return result + script.slice(result.length);
}

/**
 * Replaces each needless call by parentheses and spaces, so that the source map stays valid. If that
 * fails, it warns and returns the script unchanged, which is correct but slower.
 */
export function withoutNeedlessNaming(script: string): string {
  if (!script.includes(WRAPPER)) return script;
  try {
    const result = withBlanks(script);
    requireCompiles(result, false);
    return result;
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    const text = `raft-sim cannot optimise the bundle (${String(error)}), and uses it as it is`;
    // Each worker of a campaign bundles the adapter again.
    if (isMainThread)
      process.emitWarning(text, { type: 'RaftSimWarning', code: 'RAFT_SIM_NOT_OPTIMISED' });
    return script;
  }
}
