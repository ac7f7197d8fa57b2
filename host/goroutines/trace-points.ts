/**
 * Finds the edits that let a guest tell which line of the user's code acts. Each inserted
 * call is guarded by a flag that only the replay of a failure sets, and no edit adds a line.
 */
import { HOST, insert } from '../toolchain/scheduling-points.ts';
import { childOf, closest, functionsIn, type GoNode } from '../toolchain/syntax.ts';
import type { Edit } from '../toolchain/tokens.ts';

export interface TraceOptions {
  /** A pattern for the types whose allocations are reported. */
  readonly servers?: string;
  /** Whether the start of each function and every return statement are marked too. */
  readonly isApplication?: boolean;
  /** Whether the return statements with results get a mark of their own. */
  readonly marksResults?: boolean;
}

/** An atomic operation, decoding, `copy` or `delete`. */
const WRITING_FUNCTION =
  /\.(?:Store|Add|Swap|CompareAndSwap|Decode|Unmarshal)\w*$|^(?:copy|delete)$/;

/** The statements after which a mark may stand. The others leave, or change nothing by themselves. */
const MARKED = /^(?:(?:assignment|inc|dec|expression|send)_statement|(?:short_)?var_declaration)$/;

/** Returns the edits for a file with these nodes. It accepts syntax errors. */
export function traceEdits(nodes: readonly GoNode[], options: TraceOptions = {}): readonly Edit[] {
  const allocation = new RegExp(`^(?:&|new\\()(${options.servers ?? 'Raft'})(?:\\s*\\{|\\)$)`);
  const allocations = nodes.flatMap((node) => {
    const { type, text, from, to } = node;
    const server = /^(?:unary|call)_expression$/.test(type) && allocation.exec(text)?.[1];
    // `var _ API = &Raft{}` at the top level makes no server.
    if (!server || statementOf(node) === undefined) return [];
    return [insert(from, `${HOST}.Made(`), insert(to, `).(*${server})`)];
  });
  // A function without results may have no other mark.
  const functions = options.isApplication === true ? functionsIn(nodes) : [];
  const entries = functions.map(({ body }) => insert(body.from + 1, guarded('Returns()')));
  const writers = new Set(nodes.filter(writes).map(statementOf));
  const marks = nodes.flatMap((node): readonly Edit[] => {
    if (node.type === 'return_statement') return returnEdits(node, options);
    if (node.type === 'if_statement' || node.type === 'for_statement')
      return branchEdits(node, writers);
    const sent = sendMark(node);
    if (sent !== '' && node.field === 'communication')
      return [insert(node.parent!.children[1]?.from ?? node.parent!.to, sent)];
    const isWriter = writers.has(node) && MARKED.test(node.type) && !node.text.startsWith('panic(');
    const mark = sent || (isWriter ? guarded(`Wrote(${node.line})`) : '');
    return mark === '' || node.field !== '' ? [] : [insert(node.to, `;${mark.slice(0, -1)}`)];
  });
  return [...allocations, ...entries, ...marks];
}

/** Assignments to local variables, which are the most frequent, need no mark. */
function writes(node: GoNode): boolean {
  const { type, text, children, parent } = node;
  if (type === 'inc_statement' || type === 'dec_statement')
    return children[0]!.type !== 'identifier';
  if (type === 'assignment_statement')
    return children[0]!.children.some((target) => target.type !== 'identifier');
  if (node.field === 'function') return WRITING_FUNCTION.test(text);
  if (type !== 'unary_expression') return false;
  // A function may write through an address, unless it is an atomic load as in the skeleton's `killed`.
  return /^&(?:Raft\s*\{|\w+\.)/.test(text) && !/^\w+\.Load/.test(parent!.parent!.text);
}

/** For a node in the header of an if or a for, that is the whole statement. */
function statementOf(node: GoNode): GoNode | undefined {
  return closest(
    node,
    ({ type, parent }) =>
      type === 'if_statement' || /^(?:statement_list|labeled_statement)$/.test(parent?.type ?? ''),
  );
}

/** A write in a header is noticed in whichever branch follows, also in that of a later `else if`. */
function branchEdits(node: GoNode, writers: ReadonlySet<GoNode | undefined>): readonly Edit[] {
  const writer = closest(node, (each) => writers.has(each) || each.field !== 'alternative');
  if (!writers.has(writer)) return [];
  const mark = guarded(`Wrote(${writer!.line})`);
  const blocks = node.children.filter(({ type }) => type === 'block');
  const lacksElse = node.type === 'if_statement' && childOf(node, 'alternative') === undefined;
  const edits = blocks.map(({ from }) => insert(from + 1, mark));
  return lacksElse ? [...edits, insert(node.to, ` else {${mark}}`)] : edits;
}

function returnEdits(node: GoNode, { isApplication, marksResults }: TraceOptions): readonly Edit[] {
  if (node.children.length === 0 || isApplication === true)
    return [insert(node.from, guarded('Returns()'))];
  // A mark would keep an accessor from being inlined. A test is worth that.
  const result = childOf(node.parent?.parent?.parent, 'result');
  const isAccessor =
    result !== undefined && result.text !== 'bool' && node.parent!.from === node.from;
  // These results belong to helpers that lock or print, and decide nothing.
  if (/^func\b|^string$|\berror\)$/.test(result?.text ?? '')) return [];
  const buildsValue = /^return\s+&?\w+\{/.test(node.text);
  return marksResults === true && (buildsValue || !isAccessor)
    ? [insert(node.from, guarded('Yields()'))]
    : [];
}

/** The channel is evaluated again, so it must be a plain name such as `rf.applyCh`. */
function sendMark({ type, children: [channel], line }: GoNode): string {
  const isPlain = type === 'send_statement' && /^[\p{L}\p{N}_.]+$/u.test(channel!.text);
  return isPlain ? guarded(`Sent(${channel!.text}, ${line})`) : '';
}

function guarded(call: string): string {
  return `if ${HOST}.Tracing {${HOST}.${call}};`;
}
