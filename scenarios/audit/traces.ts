/**
 * The audit rule for how a peer digests and describes its messages. A digest that ignores a field
 * gives different runs the same hash, and a description that omits one makes traces misleading. The
 * invariants depend on kinds and claims in the same way.
 *
 * Only a sample of the messages is checked. The notes count the steps.
 */
import { NONE, type Claims, type PeerId } from '../../contract/index.ts';
import type { RaftMessage } from '../../raft/messages/messages.ts';
import { another, below } from '../../sim/random/choose.ts';
import { mix32 } from '../../sim/random/mix.ts';
import { sameCommand } from '../../sim/node/commands.ts';
import { auditRule } from './step.ts';

const CHECKED_ONE_IN = 8;

/** The number of single-field changes that are tried on a large message. */
const CHANGES: Readonly<Record<string, number>> = { AppendEntries: 8, InstallSnapshot: 32 };

export const faithfulTraces = auditRule({
  name: 'Faithful Traces',
  breaches: {
    'wrong-kind': 'sends a message under the name of another kind',
    'wrong-claims': 'sends a message that claims another term, vote or match than it holds',
    'same-digest': 'sends a message whose digest stays the same when a value in it changes',
    'same-line': 'sends a message whose description does not show a flag in it',
    'wrong-numbers': 'sends a message whose description has other numbers than it has',
  },
  initial: 0,
  check(step, steps: number, fail) {
    const { peer, after } = step;
    const word = mix32(mix32(steps, after.term), after.log.lastIndex);
    const sent = below(word, CHECKED_ONE_IN) === 0 ? step.emitted('send')[0] : undefined;
    if (sent === undefined) return steps + 1;
    const { message, to } = sent;
    const { type, ...fields } = message;
    const isHeartbeat = message.type === 'AppendEntries' && message.entries.length === 0;
    if (peer.kind(message) !== (isHeartbeat ? 'Heartbeat' : type)) fail(step, 'wrong-kind');
    const { id } = step.config;
    if (!sameCommand(peer.claims(message, id, to), claimsOf(message, id, to)))
      fail(step, 'wrong-claims');
    const digest = peer.digest(message);
    let choice = word;
    for (let i = 0; i < (CHANGES[peer.kind(message)] ?? 1); i++) {
      choice = another(choice);
      const other = { type, ...(changed(fields, choice) as object) } as RaftMessage;
      if (peer.digest(other) === digest) fail(step, 'same-digest');
    }
    const line = peer.describe(message);
    for (const [name, value] of Object.entries(fields) as [string, unknown][]) {
      if (value === true && peer.describe({ ...message, [name]: false }) === line)
        fail(step, 'same-line');
    }
    if (numbersIn(line) !== numbersIn(shownOf(message).join(' '))) fail(step, 'wrong-numbers');
    return steps + 1;
  },
});

function claimsOf(message: RaftMessage, from: PeerId, to: PeerId): Claims {
  const granted = 'voteGranted' in message && message.voteGranted ? to : NONE;
  const vote = message.type === 'RequestVote' ? from : granted;
  return { term: message.term, vote, match: 'matchIndex' in message ? message.matchIndex : 0 };
}

/** Returns a copy of `value` with one field changed. The random `word` selects the field. */
function changed(value: unknown, word: number): unknown {
  if (typeof value === 'number') return value + 1;
  if (typeof value === 'string') return `${value.slice(0, -1)}~`;
  if (typeof value !== 'object' || value === null) return value !== true;
  const fields = Object.entries(value);
  const [name, field] = fields[below(word, fields.length)] ?? ['0', {}];
  return Object.assign(Array.isArray(value) ? [...value] : { ...value }, {
    [name]: fields.length === 0 ? field : changed(field, another(word)),
  });
}

/** Returns what a description must show: the fields, and the first and last index of each term. */
function shownOf(message: RaftMessage): readonly unknown[] {
  const fields = Object.values(message).filter(
    (value) => typeof value === 'string' || (typeof value === 'number' && value > 0),
  );
  if (message.type === 'InstallSnapshot') {
    const { index, term, configuration } = message.snapshot;
    return [...fields, index, term, configuration?.voters];
  }
  if (message.type !== 'AppendEntries') return fields;
  const terms = message.entries.map(({ term }) => term);
  const runs = [...new Set(terms)].map((term) => {
    const ends = new Set([terms.indexOf(term), terms.lastIndexOf(term)]);
    return [term, ...[...ends].map((place) => message.prevLogIndex + 1 + place)];
  });
  return [...fields, ...runs];
}

/**
 * Returns the sorted numbers in `text`, including `undefined` and `NaN`. Zeros are skipped because
 * a description may omit them.
 */
function numbersIn(text: string): string {
  return String(text.match(/[1-9]\d*|undefined|NaN/g)?.toSorted());
}
