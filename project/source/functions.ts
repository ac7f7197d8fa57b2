/** Finds the named functions of a file in JavaScript or TypeScript. */
import { loadOnDemand } from '../../lib/node/on-demand.ts';
import type * as Parser from '@babel/parser';

/** A function with its first and last line, from 1. */
export interface NamedFunction {
  readonly name: string;
  readonly first: number;
  readonly last: number;
}

/** The members of the syntax tree that raft-sim reads. */
export interface Node {
  readonly type: string;
  readonly loc: {
    readonly start: { readonly line: number };
    readonly end: { readonly line: number };
  };
  readonly name?: string;
  readonly value?: unknown;
  readonly computed?: boolean;
  readonly id?: Node | null;
  readonly key?: Node;
  readonly left?: Node;
  readonly property?: Node;
  readonly body?: Node;
}

export const FUNCTION =
  /^(?:Function(?:Declaration|Expression)|ArrowFunctionExpression)$|^(?!TS).*Method$/;
/** These give their name to a function that is their value. */
export const BINDING = /^(?:VariableDeclarator|AssignmentExpression)$|Property$/;

/** Throws SyntaxError if `text` is not JavaScript or TypeScript. */
export function parseSource(text: string): ReturnType<typeof Parser.parse> {
  // Only reports need a parser of TypeScript, so it is loaded on demand.
  return (loadOnDemand('@babel/parser') as typeof Parser).parse(text, {
    sourceType: 'unambiguous',
    errorRecovery: true,
    attachComment: false,
    plugins: ['typescript', 'decorators', 'decoratorAutoAccessors'],
  });
}

/**
 * Returns the functions of `text`, each before those that it contains. Whatever is inside a method counts
 * as that method. Returns null if the file is in another language, or does not parse.
 */
export function functionsIn(file: string, text: string): NamedFunction[] | null {
  if (!/\.[cm]?[jt]sx?$/.test(file)) return null;
  const found: NamedFunction[] = [];
  const visit = (node: Node, holder: Node): void => {
    const named = BINDING.test(holder.type) ? holder : node;
    const name = FUNCTION.test(node.type) ? nameOf(named) : undefined;
    const isMethod = named.type.startsWith('Class');
    if (name !== undefined)
      found.push({ name, first: named.loc.start.line, last: node.loc.end.line });
    if (name !== undefined && isMethod) return;
    for (const child of childrenOf(node)) visit(child, node);
  };
  try {
    const program = parseSource(text).program as unknown as Node;
    visit(program, program);
    return found;
  } catch {
    return null;
  }
}

function childrenOf(node: Node): Node[] {
  const members = Object.values(node).flat() as (Node | null)[];
  return members.filter((each): each is Node => typeof each?.type === 'string');
}

/** Returns the name of a declaration, variable or member, unless it is computed. */
export function nameOf(node: Node): string | undefined {
  if (node.computed === true) return undefined;
  if (node.type === 'PrivateName') return `#${node.id!.name}`;
  if (node.type === 'StringLiteral') return node.value as string;
  const part = node.key ?? node.id ?? node.left ?? node.property;
  return part == null ? node.name : nameOf(part);
}
