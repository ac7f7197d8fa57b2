/**
 * Makes the names of a bundle's closures cost nothing. To keep a name, esbuild writes
 * `f = __name(() => {}, "f")`, and that call takes longer than creating the closure. Without the
 * call, the language itself names the closure after what it is assigned to.
 */
import { isMainThread } from 'node:worker_threads';
import type * as Acorn from 'acorn';
import { calls, childrenOf, isUnreadable, requireCompiles, parseBundle } from './syntax.ts';
import { warn } from '../../warnings.ts';

const HELPER = '__name';
const WRAPPER = `/* @__PURE__ */ ${HELPER}(`;

/** The name that the language gives to an anonymous function in `holder`, and that function's place. */
function namedValue(holder: Acorn.AnyNode): readonly [name: Acorn.AnyNode, value: unknown] | null {
  if (holder.type === 'VariableDeclarator') return [holder.id, holder.init];
  if (holder.type === 'AssignmentPattern') return [holder.left, holder.right];
  if (holder.type === 'AssignmentExpression') return [holder.left, holder.right];
  const isMember = holder.type === 'Property' || holder.type === 'PropertyDefinition';
  return isMember && !holder.computed ? [holder.key, holder.value] : null;
}

/** Replaces a range of the script with `text`, and fills the rest of the range with spaces. */
type Edit = readonly [start: number, end: number, text?: string];

/** What `node` gives a name to, and that name, if it is a call of esbuild's helper. */
function namingBy(
  node: Acorn.AnyNode,
): readonly [named: Acorn.AnyNode, name: Acorn.Literal] | null {
  if (node.type !== 'CallExpression' || !calls(node, HELPER)) return null;
  const [named, name] = node.arguments;
  return name?.type === 'Literal' ? [named!, name] : null;
}

/** Removes `node` from `holder`, if it is a call that names a closure. */
function closureEdits(script: string, node: Acorn.AnyNode, holder: Acorn.AnyNode): Edit[] {
  const [closure, name] = namingBy(node) ?? [];
  if (closure === undefined || name === undefined || !('params' in closure) || closure.id)
    return [];
  // The closure's own range leaves out any parentheses around it.
  const comma = script.lastIndexOf(',', name.start);
  const [target, value] = namedValue(holder) ?? [];
  const isNamedByHolder =
    value === node && target?.type === 'Identifier' && target.name === name.value;
  if (isNamedByHolder && closure.type === 'ArrowFunctionExpression') {
    return [
      [node.start, node.start + HELPER.length],
      [comma, name.end],
    ];
  }
  // Any other closure gets its name from an object literal, as in `({f: () => {}}.f)`. esbuild
  // renames a variable that shadows another, for example.
  const key = String(name.value);
  const start = node.start - WRAPPER.indexOf(HELPER);
  const opening = `({${key}:`;
  const fits = script.startsWith(WRAPPER, start) && opening.length <= WRAPPER.length;
  if (!fits || !/^(?!__proto__$)[a-z_$][\w$]*$/i.test(key)) return [];
  return [
    [start, start + WRAPPER.length, opening],
    [comma, name.end, `}.${key}`],
  ];
}

/** Removes `node`, if it is a statement that repeats the name of the function declared before it. */
function declarationEdits(node: Acorn.AnyNode, previous: Acorn.AnyNode | undefined): Edit[] {
  if (node.type !== 'ExpressionStatement' || previous?.type !== 'FunctionDeclaration') return [];
  const [named, name] = namingBy(node.expression) ?? [];
  const own = previous.id?.name;
  const isSame = named?.type === 'Identifier' && named.name === own && name?.value === own;
  return isSame ? [[node.start, node.end]] : [];
}

function withEdits(script: string, isModule: boolean, kept: ReadonlySet<number>): string {
  const edits: Edit[] = [];
  const pending: Acorn.AnyNode[] = [parseBundle(script, isModule)];
  for (let holder = pending.pop(); holder !== undefined; holder = pending.pop()) {
    const children = childrenOf(holder);
    for (const [at, node] of children.entries()) {
      edits.push(
        ...(kept.has(node.start) ? [] : closureEdits(script, node, holder)),
        ...declarationEdits(node, children[at - 1]),
      );
      pending.push(node);
    }
  }
  let result = '';
  for (const [start, end, text = ''] of edits.toSorted(([a], [b]) => a - b)) {
    const blank = script.slice(start + text.length, end).replaceAll(/./g, ' ');
    result += script.slice(result.length, start) + text + blank;
  }
  return result + script.slice(result.length);
}

/**
 * Replaces each needless call by text of the same length, so that the source map stays valid. If that
 * fails, it warns and returns the script unchanged, which is correct but slower. A call stays if its
 * offset is among the `kept` ones, at which the caller is about to insert code.
 */
export function withoutNeedlessNaming(
  script: string,
  isModule = false,
  kept: ReadonlySet<number> = new Set(),
): string {
  // A declaration at the top level is named only once, which does not repay the parser.
  if (!script.includes(` ${HELPER}(`)) return script;
  try {
    const result = withEdits(script, isModule, kept);
    requireCompiles(result, isModule);
    return result;
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    const text = `raft-sim cannot optimise the bundle (${String(error)}), and uses it as it is`;
    // Each worker of a campaign bundles the adapter again.
    if (isMainThread) warn('RAFT_SIM_NOT_OPTIMISED', text);
    return script;
  }
}
