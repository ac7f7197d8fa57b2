/** Describes the state in which a watched run has left each server. */
import { topicOfField } from '../../lib/values/raft-fields.ts';
import { CLIENT } from './network.ts';
import { inSeconds } from './rpcs.ts';
import type { Timeline } from './timeline.ts';
import type { KeyRelation } from './wrong-answer.ts';

/** The characters that the fields of one line may take. */
const ROOM = 220;

/**
 * Returns a heading, a line for each server, and one for what they have in common. It is empty without
 * servers. After a wrong answer, the fields of its key come first, and those of other keys are left out.
 */
export function describeServers(
  { actors, steps, network }: Timeline,
  keyOf: (path: string) => KeyRelation = () => 'none',
): readonly string[] {
  // A restart replaces the earlier actor of the same type.
  const newest = new Map([...actors.values()].map((each) => [`${each.server} ${each.type}`, each]));
  const values = new Map([...newest.values()].map((actor) => [actor, new Map(actor.earlier)]));
  for (const { actor, changes } of steps)
    for (const [path, , after] of changes) values.get(actor!)?.set(path, after);
  const servers = [...Map.groupBy([...newest.values()], ({ server }) => server)]
    .filter(([server]) => server !== CLIENT)
    .toSorted(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
    .map(([server, own]) => ({
      name: network.hasCrashed(server) ? `${server} (crashed)` : server,
      fields: own.flatMap((actor) =>
        listFields(
          [...values.get(actor)!].filter(([path]) => keyOf(path) !== 'other'),
          actor.type === 'Raft' ? '' : `${actor.type}.`,
        ),
      ),
    }));
  if (servers.length === 0) return [];
  const isShared = (field: string): boolean =>
    servers.length > 1 && servers.every(({ fields }) => fields.includes(field));
  const lines = [
    ...servers.map(({ name, fields }) => [name, fields.filter((each) => !isShared(each))] as const),
    ['all', servers[0]!.fields.filter(isShared)] as const,
  ];
  return [
    `their fields as last recorded; the last event was at ${inSeconds(steps.at(-1)!.timeNs)}`,
    ...lines
      .map(([name, fields]) => `${name}: ${fit(fields, keyOf)}`)
      .filter((line) => line !== 'all: '),
  ];
}

/** Returns texts such as `currentTerm=2` and `nextIndex=[4 4 1]`. */
function listFields(
  values: readonly (readonly [string, string])[],
  prefix: string,
): readonly string[] {
  const texts = new Map(values);
  // A map that has grown too large has a text of its own, and its entries are outdated.
  const isOutdated = (path: string): boolean =>
    [...path.matchAll(/\[/g)].some(({ index }) => texts.get(path.slice(0, index)));
  const present = values.filter(
    ([path, text]) => text !== '' && path !== 'me' && !isOutdated(path),
  );
  return [...Map.groupBy(present, ([path]) => path.replace(/\[\d+\]$/, ''))].flatMap(
    ([name, items]) =>
      items.every(([path], i) => path === `${name}[${i}]`)
        ? `${prefix}${name}=[${items.map(([, text]) => text).join(' ')}]`
        : items.map(([path, text]) => `${prefix}${path}=${text}`),
  );
}

/** If there is no room for all fields, those that are recognised as Raft's are kept, and the entries of maps go. */
function fit(fields: readonly string[], keyOf: (path: string) => KeyRelation): string {
  const rank = (field: string): number => {
    const path = field.split('=')[0]!;
    if (keyOf(path) === 'same') return 0;
    if (path.includes('[')) return 3;
    return topicOfField(path) === null ? 2 : 1;
  };
  let room = ROOM;
  const kept = fields
    .toSorted((a, b) => rank(a) - rank(b))
    .filter(({ length }) => (room -= length + 1) >= 0);
  const more = fields.length - kept.length;
  return [...kept, ...(more > 0 ? [`and ${more} more`] : [])].join(' ');
}
