/**
 * Parses Go with tree-sitter. Go's own parser would have to be compiled first, which takes longer than
 * most solutions do. tree-sitter starts asynchronously, and builds are synchronous, so it runs in a
 * child process.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RaftSimError } from '../../lib/errors.ts';
import { withoutStepTimeout } from '../../lib/node/program-waits.ts';
import { cacheKey, findCached, storeCached } from './cache.ts';
import { packagePath } from '../../lib/node/package-version.ts';
import { applyEdits, closing, tokenise, type Edit } from './tokens.ts';

/** The build copies these files of the parser's package to `dist/tree-sitter`. */
export const PARSER_PACKAGE = '@vscode/tree-sitter-wasm';
export const PARSER_FILES = ['tree-sitter.js', 'tree-sitter.wasm', 'tree-sitter-go.wasm'] as const;

/** The exit code of `gofmt` for a text that is not Go. */
const GOFMT_SYNTAX_ERROR = 2;

/** A node of tree-sitter-go's grammar. Keywords, punctuation and comments have none. */
export interface GoNode {
  readonly type: string;
  /** Its role in its parent, such as `body`, or ''. */
  readonly field: string;
  /** Offsets in the file. */
  readonly from: number;
  readonly to: number;
  readonly line: number;
  readonly text: string;
  readonly parent: GoNode | undefined;
  readonly children: GoNode[];
}

/** `parent` is the position of an earlier row, or -1. */
type Row = [type: string, field: string, from: number, to: number, line: number, parent: number];

/** A text for the grammar, and the range of each call of `new` or `make` in it, from the last to the first. */
type Prepared = [text: string, calls: (readonly [from: number, to: number])[]];

/** Reads a list of {@link Prepared} texts from standard input, and prints the rows of each. */
const SCRIPT = `
const [runtime, , grammar] = process.argv.slice(1);
const { Parser, Language } = require(runtime);
Parser.init().then(async () => {
  const parser = new Parser().setLanguage(await Language.load(grammar));
  const texts = await require('node:stream/consumers').json(process.stdin);
  process.stdout.write(JSON.stringify(texts.map(([text, calls]) => {
    // The grammar expects a type after these names. Another name makes it accept a value, as Go does.
    for (const [from, to] of calls) {
      const call = parser.parse('var _ = ' + text.slice(from, to) + '\\n');
      if (call.rootNode.hasError) text = text.slice(0, from) + '_' + text.slice(from + 1);
      call.delete();
    }
    const tree = parser.parse(text + '\\n');
    const [cursor, rows, parents] = [tree.walk(), [], [-1]];
    for (;;) {
      if (cursor.nodeIsMissing || (cursor.nodeIsNamed && cursor.nodeType !== 'comment')) {
        const type = cursor.nodeIsMissing ? 'ERROR' : cursor.nodeType;
        const { currentFieldName, startIndex, endIndex, startPosition } = cursor;
        rows.push([type, currentFieldName ?? '', startIndex, endIndex, startPosition.row + 1, parents.at(-1)]);
        if (cursor.gotoFirstChild() && parents.push(rows.length - 1)) continue;
      }
      while (!cursor.gotoNextSibling()) {
        if (!cursor.gotoParent()) return tree.delete(), rows;
        parents.pop();
      }
    }
  })));
});
`;

/**
 * Returns the nodes of each text, with each parent before its children. It accepts any text, and gives
 * a syntax error a node of the type `ERROR`. Throws RaftSimError E_WRITE if the cache cannot be written.
 */
export function parseGo(texts: readonly string[]): readonly (readonly GoNode[])[] {
  const isPackaged = !import.meta.url.endsWith('.ts');
  const folder = isPackaged ? 'dist/tree-sitter' : `node_modules/${PARSER_PACKAGE}/wasm`;
  const files = PARSER_FILES.map((name) => join(packagePath(folder), name));
  const key = cacheKey([SCRIPT, prepare.toString(), readFileSync(files[2]!), ...texts]);
  const path = findCached(key) ?? storeCached(key, '.json', runParser(files, texts.map(prepare)));
  return (JSON.parse(readFileSync(path, 'utf8')) as Row[][]).map((rows, i) => {
    const nodes: GoNode[] = [];
    for (const [type, field, from, to, line, position] of rows) {
      const [parent, text] = [nodes[position], texts[i]!.slice(from, to)];
      const node = { type, field, from, to, line, text, parent, children: [] };
      nodes.push(node);
      parent?.children.push(node);
    }
    return nodes;
  });
}

/** The grammar knows no generic methods, so this blanks their type parameters. No offset changes. */
function prepare(text: string): Prepared {
  const tokens = tokenise(text);
  const endOf = (open: number): number => (tokens[closing(tokens, open)]?.at ?? text.length) + 1;
  const blanks: Edit[] = [];
  const calls: Prepared[1] = [];
  for (const [i, { text: word, at }] of tokens.entries()) {
    if (tokens[i + 1]?.text !== '(') continue;
    if (word === 'new' || word === 'make') calls.unshift([at, endOf(i + 1)]);
    if (word !== 'func' || !/^[\n;]$/.test(tokens[i - 1]?.text ?? '')) continue;
    const open = closing(tokens, i + 1) + 2;
    if (tokens[open]?.text !== '[' || tokens[closing(tokens, open) + 1]?.text !== '(') continue;
    const list = text.slice(tokens[open].at, endOf(open));
    blanks.push({ at: tokens[open].at, length: list.length, text: list.replaceAll(/[^\n]/g, ' ') });
  }
  return [applyEdits(text, blanks), calls];
}

/**
 * The parser may skip whole functions after a syntax error, and they would get no scheduling points. So this
 * throws RaftSimError E_USAGE if the Go at `goRoot` accepts a file in which the parser has found an error.
 * Real errors are left to the compiler.
 */
export function requireWholeTree(
  nodes: readonly GoNode[],
  text: string,
  name: string,
  goRoot: string,
): void {
  const line = nodes.find(({ type }) => type === 'ERROR')?.line;
  if (line === undefined) return;
  const { status } = withoutStepTimeout(() =>
    spawnSync(join(goRoot, 'bin', 'gofmt'), { input: text, maxBuffer: Infinity }),
  );
  if (status === GOFMT_SYNTAX_ERROR) return;
  throw new RaftSimError('E_USAGE', {
    source: `${name}:${line}`,
    found: 'valid Go that raft-sim cannot parse',
    expected: 'syntax that it knows, because it must find every lock',
    hint: 'Run gofmt on the file. If that does not help, write this code in another way, and report it as a bug of raft-sim.',
  });
}

function runParser(files: readonly string[], texts: readonly Prepared[]): Uint8Array {
  const env = { ...process.env, NODE_OPTIONS: '' };
  const options = { env, input: JSON.stringify(texts), maxBuffer: Infinity };
  const { status, stdout, stderr, error } = withoutStepTimeout(() =>
    spawnSync(process.execPath, ['-e', SCRIPT, '--', ...files], options),
  );
  if (status !== 0) throw new Error(`the parser of Go has failed: ${String(error ?? stderr)}`);
  return stdout;
}

export function childOf(node: GoNode | undefined, field: string): GoNode | undefined {
  return node?.children.find((child) => child.field === field);
}

/** Returns the innermost of `node` and the nodes around it that satisfies `isMeant`. */
export function closest(
  node: GoNode | undefined,
  isMeant: (node: GoNode) => boolean,
): GoNode | undefined {
  while (node !== undefined && !isMeant(node)) node = node.parent;
  return node;
}

/** A function or a method at the top level of a file. */
export interface GoFunction {
  readonly node: GoNode;
  readonly body: GoNode;
  readonly name: string;
  /** The type of its receiver, such as `*Raft`, or ''. */
  readonly receiver: string;
  /** The name of its receiver, or `_`. */
  readonly self: string;
  readonly parameters: readonly Parameter[];
}

export interface Parameter {
  /** `_` if it has none. */
  readonly name: string;
  readonly type: string;
  /** Its name, or else its type. */
  readonly node: GoNode;
}

export function functionsIn(nodes: readonly GoNode[]): readonly GoFunction[] {
  return nodes[0]!.children.flatMap((node) => {
    const [name, body] = [childOf(node, 'name')?.text, childOf(node, 'body')];
    if (name === undefined || body === undefined) return [];
    const [own] = parametersIn(childOf(node, 'receiver'));
    const parameters = parametersIn(childOf(node, 'parameters'));
    return { node, body, name, receiver: own?.type ?? '', self: own?.name ?? '_', parameters };
  });
}

/** Lists the parameters or the results in brackets. */
export function parametersIn(list: GoNode | undefined): readonly Parameter[] {
  return (list?.children ?? []).flatMap((declaration) => {
    const names = declaration.children.filter(({ field }) => field === 'name');
    const type = declaration.text
      .slice((names.at(-1)?.to ?? declaration.from) - declaration.from)
      .trim();
    if (names.length === 0) return [{ name: '_', type, node: declaration }];
    return names.map((node) => ({ name: node.text, type, node }));
  });
}
