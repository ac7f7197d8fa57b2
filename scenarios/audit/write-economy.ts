/** What a server writes, and what it makes of finished writes. */
import type { WriteToken } from '../../contract/index.ts';
import { sameCommand } from '../../sim/node/commands.ts';
import { auditRule, NOTHING, termAt, type Fail, type Seen } from './step.ts';

interface Notes {
  /** How much of the log, as it stands now, is durable, and will be with each unfinished write. */
  readonly stored: number;
  readonly pending: readonly { readonly token: WriteToken; readonly stored: number }[];
}

const initial: Notes = { stored: 0, pending: NOTHING };

const breaches = {
  'needless-write': 'writes what it has written before',
  'late-write': 'changes its term or vote, and does not write that before all else',
  'not-compacted': 'keeps entries that its service has applied and captured',
  'suffix-dropped': 'drops entries that fit the snapshot that it installs',
  'wrong-configuration': 'stores a snapshot with another configuration than that of its index',
  'nothing-applied': 'wakes its service for no entries',
  miscounted: 'counts more or less of its own log than is durable',
};

export const writeEconomy = auditRule({
  name: 'Write Economy',
  breaches,
  initial,
  judge(seen, earlier, fail) {
    const { input, after, config } = seen;
    if (input === null) return { stored: after.log.lastIndex, pending: NOTHING };
    judgeHardState(seen, fail);
    if (input.type === 'snapshot') judgeCompaction(seen, input.index, fail);
    if (seen.did('apply')[0]?.entries.length === 0) fail(seen, 'nothing-applied');
    const notes = afterWrites(
      seen,
      input.type === 'persisted' ? finished(earlier, input.token) : earlier,
      fail,
    );
    if (seen.leads && after.progress?.[config.id]?.matchIndex !== notes.stored)
      fail(seen, 'miscounted');
    return notes;
  },
});

function judgeHardState(seen: Seen, fail: Fail<typeof breaches>): void {
  const { before, after, effects } = seen;
  const isChanged = before.term !== after.term || before.votedFor !== after.votedFor;
  if (seen.did('saveHardState').length > Number(isChanged)) fail(seen, 'needless-write');
  if (isChanged && effects.find((effect) => 'token' in effect)?.type !== 'saveHardState')
    fail(seen, 'late-write');
}

function judgeCompaction(seen: Seen, index: number, fail: Fail<typeof breaches>): void {
  if (index <= seen.before.log.snapshotIndex) return;
  const { snapshot } = seen.did('saveSnapshot')[0] ?? fail(seen, 'not-compacted');
  if (seen.after.log.snapshotIndex < index) fail(seen, 'not-compacted');
  const stored = snapshot.configuration ?? seen.config.bootstrap;
  if (!sameCommand(stored, seen.configurationAt(index))) fail(seen, 'wrong-configuration');
}

function afterWrites(seen: Seen, earlier: Notes, fail: Fail<typeof breaches>): Notes {
  const { log, commitIndex } = seen.before;
  let notes = earlier;
  for (const effect of seen.effects) {
    if (effect.type === 'appendEntries') {
      const { token, after, entries } = effect;
      if (entries.length === 0 || termAt(log, after + 1) === entries[0]!.term)
        fail(seen, 'needless-write');
      notes = issued(notes, token, after, after + entries.length);
    } else if (effect.type === 'saveSnapshot') {
      const { index, term } = effect.snapshot;
      if (index <= (seen.message === null ? log.snapshotIndex : commitIndex))
        fail(seen, 'needless-write');
      if (termAt(log, index) !== term) notes = issued(notes, effect.token, commitIndex, index);
      else if (seen.after.log.lastIndex < log.lastIndex) fail(seen, 'suffix-dropped');
    }
  }
  return notes;
}

/** A write keeps the log up to `kept`, and extends it to `end`. */
function issued({ stored, pending }: Notes, token: WriteToken, kept: number, end: number): Notes {
  const cut = pending.map((write) =>
    write.stored > kept ? { token: write.token, stored: kept } : write,
  );
  cut.push({ token, stored: end });
  return { stored: Math.min(stored, kept), pending: cut };
}

function finished({ stored, pending }: Notes, durable: WriteToken): Notes {
  return {
    stored: pending.findLast(({ token }) => token <= durable)?.stored ?? stored,
    pending: pending.filter(({ token }) => token > durable),
  };
}
