/** Generates correct classes from independent legal choices, and hosts them. */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import * as fc from 'fast-check';
import type { Peer } from '../../contract/index.ts';
import { hostRaft } from '../../host/host-raft.ts';

/** The first value of each choice is the plainest. */
const CHOICES = {
  order: ['disk-first', 'memory-first', 'write-behind'],
  queue: ['none', 'chain', 'batch', 'timer', 'immediate'],
  logWrite: ['append', 'truncate-then-append', 'whole-log'],
  copy: ['none', 'clone', 'json'],
  followerCommits: ['after-write', 'at-once'],
  leaderSends: ['after-write', 'at-once'],
  lateReply: ['rechecked', 'as-computed'],
  apply: ['inline', 'microtask', 'timer'],
  snapshotEvery: [20, 4, 1, 0],
  compaction: ['after-applying', 'while-applying', 'cut-first'],
  install: ['store-first', 'restore-first'],
  api: ['propose', 'execute'],
  noop: ['on-election', 'on-demand'],
  transport: ['call', 'send'],
  show: ['all', 'least'],
  membership: ['fixed', 'one-at-a-time'],
  disk: ['storage', 'failing-storage', 'files'],
} as const;

/**
 * `bug` names one of the mistakes that raft.js can plant. With `showsCut`, a class that cuts its log first also
 * shows the new snapshot before it has the data. `onlyCompacts` is the only server that takes snapshots.
 * With `flushesAtHeartbeat`, a leader's batch of writes waits for its next heartbeat.
 */
export type Choices = {
  readonly [Name in keyof typeof CHOICES]: (typeof CHOICES)[Name][number];
} & {
  readonly bug?: string;
  readonly showsCut?: boolean;
  readonly onlyCompacts?: number;
  readonly flushesAtHeartbeat?: boolean;
};

export const PLAIN = Object.fromEntries(
  Object.entries(CHOICES).map(([name, [first]]) => [name, first]),
) as unknown as Choices;

/** It shrinks towards {@link PLAIN}. */
export const anyClass = fc.noBias(
  fc.record(
    Object.fromEntries(
      Object.entries(CHOICES).map(([name, values]) => [name, fc.constantFrom<unknown>(...values)]),
    ),
  ),
) as fc.Arbitrary<Choices>;

const pathOf = (file: string): string => JSON.stringify(resolve('test/generated-classes', file));

/** Writes the adapter of a class to `folder`, and hosts it. */
export function hostClass(folder: string, choices: Choices, showsLog = true): Promise<Peer> {
  const hasFiles = choices.disk === 'files';
  const entry = join(folder, 'generated.js');
  const lines = [
    `import { bootWith } from ${pathOf('adapter.js')};`,
    hasFiles ? `import { fileStorage } from ${pathOf('file-storage.js')};` : '',
    `export default bootWith(${JSON.stringify(choices)}${hasFiles ? ', fileStorage' : ''});`,
  ];
  writeFileSync(entry, lines.join('\n'));
  return hostRaft({
    entry,
    showsLog,
    acknowledges: 'committed',
    learners: false,
    diskErrors: choices.disk === 'failing-storage',
    ...(hasFiles && { files: 'kill' }),
  });
}
