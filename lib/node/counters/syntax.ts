/** Reads and checks the syntax of a bundle, for the code that rewrites it. */
import { loadOnDemand } from '../on-demand.ts';
import { Script } from 'node:vm';
import type * as Acorn from 'acorn';

/** Most commands do not need the parser, so it is loaded on demand. */
export function acorn(): typeof Acorn {
  return loadOnDemand('acorn') as typeof Acorn;
}

/** The nodes directly below `node`. */
export function childrenOf(node: Acorn.AnyNode): Acorn.AnyNode[] {
  const children: Acorn.AnyNode[] = [];
  const add = (value: unknown): void => {
    if (typeof value === 'object' && value !== null && 'type' in value)
      children.push(value as Acorn.AnyNode);
  };
  // With `flat` and `filter`, a walk of a large bundle takes longer than parsing it.
  for (const value of Object.values(node)) {
    if (Array.isArray(value)) value.forEach(add);
    else add(value);
  }
  return children;
}

/** Whether `node` calls the bundler's helper of this name. */
export function calls(node: Acorn.AnyNode | null | undefined, helper: string): boolean {
  return (
    node?.type === 'CallExpression' &&
    node.callee.type === 'Identifier' &&
    node.callee.name === helper
  );
}

/** Whether an error means that code has syntax which is too new, or is nested too deeply. */
export function isUnreadable(error: unknown): boolean {
  // The error may come from another realm.
  return /^(?:Syntax|Range)Error$/.test((error as Error).name);
}

/** The trees of the last bundles, by their text. Each is a large object, and is read again within a moment or never. */
const trees = new Map<string, Acorn.Program>();
const MAX_TREES = 4;
const MAX_KEPT_LENGTH = 300_000;

/** Parses a bundle, unless another pass just has. The caller must not change the tree. Throws SyntaxError. */
export function parseBundle(text: string, isModule: boolean): Acorn.Program {
  const end = text.lastIndexOf('\n//# sourceMappingURL=');
  const script =
    end < 0 ||
    text
      .slice(end + 1)
      .trimEnd()
      .includes('\n')
      ? text
      : text.slice(0, end);
  const sourceType = isModule ? 'module' : 'script';
  const known = trees.get(script);
  if (known?.sourceType === sourceType) return known;
  const tree = acorn().parse(script, { ecmaVersion: 'latest', sourceType });
  if (script.length <= MAX_KEPT_LENGTH) trees.set(script, tree);
  if (trees.size > MAX_TREES) trees.delete(trees.keys().next().value!);
  return tree;
}

/** Matches the statements of a bundle that only a module may have, as the bundler writes them. */
const MODULE_STATEMENTS = /(?<=^|\/\*>\*\/)(?:import [^;]*|export \{[^;]*);$/gm;

/** Throws SyntaxError if `text` does not compile. Nothing runs. */
export function requireCompiles(text: string, isModule: boolean): void {
  if (!isModule) return void new Script(text);
  // V8 is far faster than the parser, but Node compiles a module without running it only behind a flag.
  const body = text.replaceAll(MODULE_STATEMENTS, ';');
  try {
    void new Script(`async () => { 'use strict'; ${body}\n}`);
  } catch {
    parseBundle(text, true);
  }
}

export interface Insertion {
  readonly offset: number;
  readonly code: string;
}

/** Encloses added code in comments, so that `withoutProbes` can restore the text of a function. */
export function marked({ offset, code }: Insertion): Insertion {
  return { offset, code: `/*<*/${code}/*>*/` };
}

/** `insertions` must be ordered by offset. */
export function withInsertions(script: string, insertions: readonly Insertion[]): string {
  const parts = insertions.map(
    ({ offset, code }, at) => script.slice(insertions[at - 1]?.offset ?? 0, offset) + code,
  );
  return parts.join('') + script.slice(insertions.at(-1)?.offset ?? 0);
}
