/** Lists what a function compares, assigns and calls, in a form that is the same for every language. */
import { childrenOf, nameOf, type Node } from './functions.ts';

export interface Outline {
  readonly parameters: string[];
  /** The identifiers of the body. */
  readonly names: string[];
  /** Each operand is given by its identifiers and numbers. Lines count from 1. */
  readonly comparisons: { readonly line: number; readonly operands: string[][] }[];
  /** The variables or fields that a statement sets, and the variables from which the value comes. */
  readonly assignments: { readonly targets: string[]; readonly roots: string[] }[];
  /** The called functions, in source order. Taking a prefix of a list counts as `truncate`. */
  readonly calls: string[];
  /** The lines of the calls whose result an asynchronous function, or `void`, discards. */
  readonly unawaited: number[];
}

const COMPARISONS = new Set(['==', '!=', '===', '!==', '<', '<=', '>', '>=']);

/** Outlines a function in JavaScript or TypeScript. */
export function outlineOfTree(root: Node): Outline {
  const body = root.body!;
  const outline: Outline = {
    parameters: root.params!.flatMap(wordsOf),
    names: wordsOf(body),
    comparisons: [],
    assignments: [],
    calls: [],
    unawaited: [],
  };
  const assign = (target: Node, value: Node): void => {
    outline.assignments.push({ targets: targetsOf(target), roots: rootsOf(value) });
  };
  const visit = (node: Node, isDiscarded: boolean): void => {
    const { type, operator = '', callee, left, right, arguments: [first, second] = [] } = node;
    if (COMPARISONS.has(operator))
      outline.comparisons.push({
        line: node.loc.start.line,
        operands: [left!, right!].map(wordsOf),
      });
    if (type === 'AssignmentExpression') assign(left!, right!);
    const isUsed = type === 'AwaitExpression' || type === 'ReturnStatement';
    for (const child of childrenOf(node))
      visit(child, operator === 'void' || (isDiscarded && !isUsed));
    if (callee === undefined) return;
    const name = nameOf(callee) ?? '';
    outline.calls.push(name === 'slice' && first?.value === 0 ? 'truncate' : name);
    if (name === 'set' && callee.object && second) assign(callee.object, second);
    if (isDiscarded) outline.unawaited.push(callee.loc.end.line);
  };
  visit(body, root.async === true && body.type === 'BlockStatement');
  return outline;
}

function wordsOf(node: Node): string[] {
  if (node.type === 'ThisExpression') return ['this'];
  if (node.type === 'NumericLiteral') return [String(node.value)];
  return node.type === 'Identifier' ? [node.name!] : childrenOf(node).flatMap(wordsOf);
}

function targetsOf(node: Node): string[] {
  if (node.object !== undefined && node.computed === true) return targetsOf(node.object);
  const name = nameOf(node);
  return name === undefined ? childrenOf(node).flatMap(targetsOf) : [name];
}

function rootsOf(node: Node): string[] {
  if (node.type === 'Identifier' || node.type === 'ThisExpression') return wordsOf(node);
  if (node.object !== undefined && node.computed !== true) return rootsOf(node.object);
  return childrenOf(node).flatMap(rootsOf);
}

/**
 * Outlines the function `name` in a language for which raft-sim has no parser, such as Go or Python.
 * `code` has its lines from line `first` on, without comments and strings.
 */
export function outlineOfText(code: readonly string[], name: string, first: number): Outline {
  const start = code.findIndex((line) => /[{:]\s*$/.test(line)) + 1;
  const header = code.slice(0, start).join(' ');
  const body = code.slice(start).map((text, at) => ({ text, line: first + start + at }));
  const isAsync = wordsIn(header).includes('async');
  return {
    parameters: wordsIn(header.slice(header.indexOf(name))),
    names: body.flatMap(({ text }) => wordsIn(text)),
    comparisons: body.flatMap(({ text, line }) =>
      text
        .replaceAll(/=>|<-|->|>>|<<|(?<=\w)<[\w ,[\]|]+>/g, ' ')
        .split(/&&|\|\||;|\s\?\s|\b(?:if|while|for|return|and|or)\b|\s:?=\s|\)\s+(?=\w)|\{/)
        .map((part) => ({ line, operands: part.split(/[=!]==?|[<>]=?/).map(wordsIn) }))
        .filter(({ operands }) => operands.length > 1),
    ),
    assignments: body.map(({ text }) => {
      const [, target = '', value = ''] =
        /^\s*(?!const|let|var|for|if)([^=:(]*?)[-+]?=(?![=>])(.*)/.exec(text) ?? [];
      return {
        targets: target.match(/\w+(?=\s*(?:[,[]|$))/g) ?? [],
        roots: value.match(/(?<![.\w])[A-Za-z_]\w*/g) ?? [],
      };
    }),
    calls: body.flatMap(({ text }) => [
      ...(text.match(/\w+(?=\()/g) ?? []),
      ...(/\[0?:/.test(text) ? ['truncate'] : []),
    ]),
    unawaited: body.flatMap(({ text, line }) =>
      isAsync && !/\b(?:await|return)\b/.test(text) ? line : [],
    ),
  };
}

function wordsIn(text: string): string[] {
  return text.match(/\w+/g) ?? [];
}
