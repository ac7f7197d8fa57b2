/** Rewrites each `await` at the top level of a module, because CommonJS has none. */
import type * as Parser from '@babel/parser';
import { loadOnDemand } from '../../lib/node/on-demand.ts';

/** The members of Babel's nodes that matter here. */
interface Node {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly loc: { readonly start: { readonly line: number } };
  readonly name?: string;
  readonly kind?: string;
  readonly await?: boolean;
  readonly params?: readonly Node[];
  readonly key?: Node;
  readonly argument?: Node;
  readonly expression?: Node;
  readonly callee?: Node;
  readonly property?: Node;
  readonly imported?: Node;
  readonly local?: Node;
}

const REMEDY =
  'Jest loads this file as CommonJS, where the preset of raft-sim supports only `await hostRaft(...)` at the top level. Move this await into beforeAll or a test, or call hostRaft.sync(...) without it.';

/**
 * Turns `await hostRaft(...)` into `hostRaft.sync(...)`, and moves no line. Any other `await` throws once
 * it is reached. Throws SyntaxError for `for await` and `await using`.
 */
export function withoutTopLevelAwait(source: string, path: string): string {
  const nodes = source.includes('await') ? topLevelOf(source, path) : [];
  const aliases = nodes.filter(({ imported }) => imported?.name === 'hostRaft');
  const names = new Set(['hostRaft', ...aliases.map(({ local }) => local!.name)]);
  const edits: [start: number, end: number, text: string][] = [];
  for (const node of nodes) {
    const message = `${path}:${node.loc.start.line}: ${REMEDY}`;
    if (node.await === true || node.kind === 'await using') throw new SyntaxError(message);
    if (node.type !== 'AwaitExpression') continue;
    const keyword = [node.start, node.start + 'await'.length] as const;
    const { callee } = withoutTypes(node.argument!);
    if (callee !== undefined && names.has((callee.property ?? callee).name)) {
      edits.push([...keyword, ''], [callee.end, callee.end, '.sync']);
    } else {
      const failure = `void (() => { throw new Error(${JSON.stringify(message)}); })()(`;
      edits.push([...keyword, failure], [node.end, node.end, ')']);
    }
  }
  return edits
    .toSorted(([a], [b]) => b - a)
    .reduce((all, [start, end, text]) => all.slice(0, start) + text + all.slice(end), source);
}

function withoutTypes(node: Node): Node {
  return node.type.startsWith('TS') ? withoutTypes(node.expression!) : node;
}

function topLevelOf(source: string, path: string): Node[] {
  const { parse } = loadOnDemand('@babel/parser') as typeof Parser;
  const language = path.endsWith('.js') ? 'jsx' : 'typescript';
  try {
    const { program } = parse(source, {
      sourceType: 'unambiguous',
      errorRecovery: true,
      plugins: [language, 'decorators', 'decoratorAutoAccessors'],
    });
    return outsideFunctions(program as unknown as Node);
  } catch {
    // swc reports the syntax error.
    return [];
  }
}

function outsideFunctions(node: Node): Node[] {
  const members = node.params === undefined ? Object.values(node).flat() : [node.key];
  const children = members.filter((each?: Node): each is Node => typeof each?.type === 'string');
  return [node, ...children.flatMap((child) => outsideFunctions(child))];
}
