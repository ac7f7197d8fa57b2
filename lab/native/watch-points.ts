/**
 * Finds the edits that connect a solution of the course to guest/labrpc/watch.go. They do nothing
 * unless the run is watched, and no edit adds a line.
 */
import { traceEdits } from '../../host/goroutines/trace-points.ts';
import { HOST, insert } from '../../host/toolchain/scheduling-points.ts';
import { childOf, functionsIn, type GoFunction, type GoNode } from '../../host/toolchain/syntax.ts';
import type { Edit } from '../../host/toolchain/tokens.ts';

/** The types whose fields are recorded. The course's skeletons give them these names. */
const ACTORS = 'Raft|RSM|KVServer|ShardCtrler|ShardMaster|ShardKV|Clerk';
const IS_ACTOR = new RegExp(`^\\*(?:${ACTORS})$`);
const MAKES_ACTOR = new RegExp(`&(?:${ACTORS})\\s*\\{|new\\((?:${ACTORS})\\)`);

export function watchEdits(nodes: readonly GoNode[]): readonly Edit[] {
  const entries = functionsIn(nodes).flatMap((each) => {
    const call = entryOf(each);
    return call === null ? [] : [insert(each.body.from + 1, `if ${HOST}.Tracing {${call}};`)];
  });
  const isPersister = nodes.some(
    ({ type, text }) => type === 'type_spec' && /^Persister\s+struct\b/.test(text),
  );
  // The runtime reports sends, because a test may fail before the sender runs again.
  const writes = isPersister ? [] : traceEdits(nodes, { servers: ACTORS });
  return [...entries, ...writes.filter(({ text }) => !text.includes(`${HOST}.Sent(`))];
}

/** The statement with which a function begins, or null if it needs none. */
function entryOf({ node, body, name, receiver, self, parameters }: GoFunction): string | null {
  if (receiver === '*Persister' && name.startsWith('Save') && parameters.length > 0)
    return `${HOST}.SimActed("save", len(${parameters[0]!.name}))`;
  const candidates = receiver === '' ? parameters : [{ name: self, type: receiver }];
  const actor = candidates.findLast((each) => each.name !== '_' && IS_ACTOR.test(each.type));
  if (actor === undefined && !MAKES_ACTOR.test(body.text)) return null;
  const names = parameters.map((each) => each.name);
  const isCalled = receiver !== '' && /^[A-Z]/.test(name) && childOf(node, 'result') === undefined;
  const isHandler =
    isCalled && names.length === 2 && !names.includes('_') && parameters[1]!.type.startsWith('*');
  const method = isHandler || (isCalled && name === 'Kill' && names.length === 0) ? name : '';
  return `defer ${HOST}.Enter(${actor?.name ?? 'nil'}, "${method}", ${isHandler ? names.join(', ') : 'nil, nil'})()`;
}
