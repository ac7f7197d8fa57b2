/** The row that says what a step has changed outside the view of its server. */
import { printable } from '../../lib/errors.ts';
import { variableNamed } from '../../lib/values/raft-fields.ts';
import type { ServerStep, Steps } from '../cause/steps.ts';
import { plural } from '../format/format.ts';
import { privateChangesIn } from '../shown/server.ts';
import type { FoundRow } from './rows.ts';

const MAX_FIELDS = 6;
const MAX_VALUE_LENGTH = 60;

/** Returns no row if nothing else has changed, or if the state cannot be read. */
export function privateRows(
  { recording }: Steps,
  { node, number, before, after }: ServerStep,
): FoundRow[] {
  const { states, adapterTraits } = recording.peer;
  // The state of a hosted program is that of its host, unless the host or the view leads to the program's own.
  const isOwn =
    states === 'immutable' ||
    (states === 'mutable' && (adapterTraits === undefined || 'ownStateOf' in adapterTraits));
  if (!isOwn && (before.state === undefined || after.state === undefined)) return [];
  const changes = privateChangesIn(recording, node, number).filter(
    ({ path }) => path !== '' && !isRaftVariable(path),
  );
  if (changes.length === 0) return [];
  const parts = changes
    .slice(0, MAX_FIELDS)
    .map((it) => `${it.path}: ${textOf(it.before)} -> ${textOf(it.after)}`);
  if (changes.length > MAX_FIELDS) parts.push(plural(changes.length - MAX_FIELDS, 'more field'));
  return [{ event: number, node, kind: 'private', text: `changes ${parts.join('; ')}`, keys: [] }];
}

function textOf(value: string | null): string {
  return printable(value ?? 'none', MAX_VALUE_LENGTH);
}

/** A view shows Raft's variables, even if the state has them in another form. */
function isRaftVariable(path: string): boolean {
  const variables = path
    .split('.')
    .filter((name) => !/^\d+$/.test(name))
    .map(variableNamed);
  return variables.includes('log') || variables.at(-1) != null;
}
