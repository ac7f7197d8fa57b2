/**
 * Finds the edits that connect the tested package's clerk to guest/labrpc/clerk.go. They do nothing
 * unless the run is watched, and no edit adds a line.
 */
import { HOST, insert } from '../../host/toolchain/scheduling-points.ts';
import {
  childOf,
  closest,
  functionsIn,
  parametersIn,
  type GoNode,
} from '../../host/toolchain/syntax.ts';
import type { Edit } from '../../host/toolchain/tokens.ts';

const MAKES_CLERK = /(?<![.*\]])\bClerk\s*\{|new\(Clerk\)/;

export function clerkEdits(nodes: readonly GoNode[]): readonly Edit[] {
  return functionsIn(nodes).flatMap(({ node, body, name, receiver, parameters }) => {
    const begin = (method: string, values: string): Edit =>
      insert(
        body.from + 1,
        `_raftsimLine := 0; if ${HOST}.Tracing {defer ${HOST}.Operates("${method}", &_raftsimLine, ${values})()};`,
      );
    if (!/^\*?Clerk$/.test(receiver)) return MAKES_CLERK.test(body.text) ? [begin('', 'nil')] : [];
    const result = childOf(node, 'result');
    const isListed = result === undefined || result.type === 'parameter_list';
    const results = isListed
      ? parametersIn(result)
      : [{ name: '_', type: result.text, node: result }];
    // An operation may have the course's form only if its parameters and results have types of one name.
    const isOperation =
      /^(?:Get|Put|Append)$/.test(name) &&
      parameters.length > 0 &&
      parameters.every((each) => each.name !== '_') &&
      [...parameters, ...results].every(({ type }) => /^\w[\w.]*$/.test(type));
    if (!isOperation) return [begin(name, 'nil')];
    // A deferred call can read a result only if it has a name.
    const names = results.map((each, i) => (each.name === '_' ? `_raftsimResult${i}` : each.name));
    const naming = results.map(({ node: { from, text, field } }, i) => ({
      at: from,
      length: text.length,
      text:
        field === 'name' ? names[i]! : isListed ? `${names[i]} ${text}` : `(${names[i]} ${text})`,
    }));
    // Releases of Go disagree about the line of a deferred call, so each return statement notes its own.
    const returns = nodes
      .filter(({ type }) => type === 'return_statement')
      .filter(
        (each) =>
          closest(each, (outer) => outer === body || outer.type === 'func_literal') === body,
      )
      .map(({ from, line }) => insert(from, `_raftsimLine = ${line}; `));
    const args = `[]interface{}{${parameters.map((each) => each.name).join()}}`;
    return [...naming, begin(name, [args, ...names.map((each) => `&${each}`)].join()), ...returns];
  });
}
