/** Each peer relies on one favour of a runtime. The table of freedoms in the fault model has the same names. */
import type { Peer } from '../../contract/index.ts';
import { ASYNC_CLASS, hostEdited, type Edit } from '../../host/class/testing.ts';
import { raft } from '../../raft/index.ts';
import { editedSecond, editedTemplate } from '../edited-peers.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const after = (text: string, added: string): [string, string] => [text, `${text} ${added}`];
const handles = (input: string, code: string): [string, string][] => [
  after("name: 'my-raft',", `inputs: ['${input}'],`),
  after('switch (input.type) {', `case '${input}': ${code}; break;`),
];

/** These fail only in a run with their freedom. Each has the check that it violates, and the code of the note which explains it. */
export const NEEDING_FREEDOMS: Record<string, readonly [() => Peer, string, string]> = {
  'Compares entries by identity': [
    () =>
      editedTemplate([
        'it.term !== termAt(log, prevLogIndex + 1 + i)',
        'it !== log[prevLogIndex + i]',
      ]),
    'Committed Never Truncated',
    'copied-messages',
  ],
  "Sends after a step's first write": [
    () =>
      editedTemplate([
        'requires: state.lastWrite',
        "requires: effects.find((it) => 'token' in it)?.token ?? state.lastWrite",
      ]),
    'Effect Ordering',
    'single-writes',
  ],
  'Waits for one particular token': [
    () =>
      editedTemplate(
        after('state.leader = config.id;', 'state.unsynced = [];'),
        after(
          'after, entries });',
          "if (state.role === 'leader') state.unsynced = [...state.unsynced, [state.lastWrite, state.log.length]];",
        ),
        [
          ') recordMatch(server, config.id, state.log.length - pending);',
          ' && state.unsynced[0]?.[0] === token) { recordMatch(server, config.id, state.unsynced[0][1]); state.unsynced = state.unsynced.slice(1); }',
        ],
      ),
    'Liveness After Heal',
    'grouped-writes',
  ],
  'Applies the rest again': [
    () =>
      editedTemplate(
        after(
          'lastApplied = input.index;',
          `const entries = before.log.slice(input.index, before.commitIndex);
          if (entries.length > 0) server.effects.push({ type: 'apply', first: input.index + 1, entries });`,
        ),
      ),
    'Apply Order',
    'lagging-applies',
  ],
  'Allows a read at too low an index': [
    () =>
      editedSecond([
        'id, index: state.commitIndex }',
        'id, index: Math.min(state.commitIndex, state.lastApplied + 1) }',
      ]),
    'Fresh Reads',
    'lagging-applies',
  ],
  'Labels a snapshot with its last applied index': [
    () =>
      editedSecond(['compact(server, input.index,', 'compact(server, server.state.lastApplied,']),
    'Snapshot Truth',
    'late-snapshots',
  ],
  'Passes on an outdated snapshot': [() => rewinding, 'Apply Order', 'guarded-service'],
};

export const rewinding: typeof raft = {
  ...raft,
  step(config, state, input) {
    const result = raft.step(config, state, input);
    if (input.type !== 'message' || input.message.type !== 'InstallSnapshot') return result;
    const { term, snapshot } = input.message;
    if (term !== state.term || snapshot.index >= raft.view(state).lastApplied) return result;
    return { ...result, effects: [...result.effects, { type: 'applySnapshot', snapshot }] };
  },
};

/** These need no entry of `config.freedoms`. Each has the check that it violates. */
export const OTHERS: Record<string, readonly [() => Peer, string]> = {
  'Counts a vote of an earlier term': [
    () => editedTemplate(['voteGranted && isCurrent', 'voteGranted']),
    'Elected By Majority',
  ],
  'Takes its writes for durable at the next heartbeat': [
    () =>
      editedTemplate([
        'else heartbeat(server);',
        'else { recordMatch(server, config.id, before.log.length); heartbeat(server); }',
      ]),
    'Match Truth',
  ],
  'Ignores a retry': [
    () =>
      editedTemplate(
        after(
          "case 'propose':",
          'if (before.log.some(({ command }) => command === input.command)) break;',
        ),
      ),
    'Liveness After Heal',
  ],
  'Sends without waiting for its write': [
    () => editedTemplate(['requires: state.lastWrite', 'requires: 0']),
    'Effect Ordering',
  ],
  'Takes a rejected write for durable': [
    () => editedTemplate(...handles('writeFailed', 'countOwnWrite(server, input.token)')),
    'Match Truth',
  ],
  'Takes back an entry whose message failed': [
    () =>
      editedTemplate(
        ...handles(
          'sendFailed',
          "if (before.role === 'leader' && before.log.length > before.commitIndex) append(server, before.log.length - 1, [])",
        ),
      ),
    'Leader Append-Only',
  ],
  'Rejects a write that it has appended': [
    () => editedSecond(["id, outcome: 'unknown' }", "id, outcome: 'refused' }"]),
    'Refusal Truth',
  ],
};

const CLASS = ['adapter', 'raft'].map((name) => `tools/mutants/class/${name}.ts`);

export function editedClass(
  edits: readonly Edit[],
  files: readonly string[] = CLASS,
): Promise<Peer> {
  return hostEdited(temporaryFolder(), files, edits, { acknowledges: 'committed', showsLog: true });
}

/** Each of these classes continues after an awaited write as if nothing had happened meanwhile. */
export const OVERTAKEN: Record<string, readonly [readonly Edit[], string]> = {
  'Acknowledges an entry that was replaced meanwhile': [
    [
      [
        'await this.until(leadership, () => this.lastApplied >= index);',
        'if (this.lastApplied < index) $&',
      ],
    ],
    'Acknowledged Means Committed',
  ],
  'Counts the entries of a later write': [
    [['leadership.storedIndex = index;', 'leadership.storedIndex = this.lastIndex;']],
    'Commit Durability',
  ],
  'Appends after it was deposed': [
    [['const index = await this.append(', 'await this.lastWrite; $&']],
    'Log Matching',
  ],
  'Adopts its snapshot after a newer one': [
    [
      ['>= snapshotThreshold) {', '>= snapshotThreshold && !this.isCompacting) {'],
      ['this.log = this.entriesAfter(index);', 'this.isCompacting = true;'],
      ['this.snapshot = { index, term, data', 'const snapshot = { index, term, data'],
      [
        'storage.saveSnapshot(this.snapshot);',
        `storage.saveSnapshot(snapshot).then(() => {
          Object.assign(this, { isCompacting: false, log: this.entriesAfter(index), snapshot });
        });`,
      ],
    ],
    'Liveness After Heal',
  ],
};

/** Returns the class of the template, whose writes wait for a timer of `ms`. */
export function flushingClass(ms: number, ...edits: readonly Edit[]): Promise<Peer> {
  const waits: Edit = [
    'await this.options.storage.saveEntries(',
    `await new Promise((flush) => setTimeout(flush, ${ms})); $&`,
  ];
  return editedClass(
    [waits, ['SNAPSHOT_EVERY = 20', 'SNAPSHOT_EVERY = 1000'], ...edits],
    ASYNC_CLASS,
  );
}
