/** The audit rule for what a server writes and how it accounts for completed writes. */
import type { WriteToken } from '../../contract/index.ts';
import { sameCommand } from '../../sim/node/commands.ts';
import { auditRule, NOTHING, termAt, type Fail, type AuditedStep } from './step.ts';

interface Notes {
  /**
   * The index up to which the current log is durable. `pending` gives it for each unfinished write.
   */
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
  check(step, earlier, fail) {
    const { input, after, config } = step;
    if (input === null) return { stored: after.log.lastIndex, pending: NOTHING };
    checkHardState(step, fail);
    if (input.type === 'snapshot') checkCompaction(step, input.index, fail);
    if (step.emitted('apply')[0]?.entries.length === 0) fail(step, 'nothing-applied');
    const notes = afterWrites(
      step,
      input.type === 'persisted' ? finished(earlier, input.token) : earlier,
      fail,
    );
    if (step.leads && after.progress?.[config.id]?.matchIndex !== notes.stored)
      fail(step, 'miscounted');
    return notes;
  },
});

function checkHardState(step: AuditedStep, fail: Fail<typeof breaches>): void {
  const { before, after, effects } = step;
  const isChanged = before.term !== after.term || before.votedFor !== after.votedFor;
  if (step.emitted('saveHardState').length > Number(isChanged)) fail(step, 'needless-write');
  if (isChanged && effects.find((effect) => 'token' in effect)?.type !== 'saveHardState')
    fail(step, 'late-write');
}

function checkCompaction(step: AuditedStep, index: number, fail: Fail<typeof breaches>): void {
  if (index <= step.before.log.snapshotIndex) return;
  const { snapshot } = step.emitted('saveSnapshot')[0] ?? fail(step, 'not-compacted');
  if (step.after.log.snapshotIndex < index) fail(step, 'not-compacted');
  const stored = snapshot.configuration ?? step.config.bootstrap;
  if (!sameCommand(stored, step.configurationAt(index))) fail(step, 'wrong-configuration');
}

function afterWrites(step: AuditedStep, earlier: Notes, fail: Fail<typeof breaches>): Notes {
  const { log, commitIndex } = step.before;
  let notes = earlier;
  for (const effect of step.effects) {
    if (effect.type === 'appendEntries') {
      const { token, after, entries } = effect;
      if (entries.length === 0 || termAt(log, after + 1) === entries[0]!.term)
        fail(step, 'needless-write');
      notes = issued(notes, token, after, after + entries.length);
    } else if (effect.type === 'saveSnapshot') {
      const { index, term } = effect.snapshot;
      if (index <= (step.message === null ? log.snapshotIndex : commitIndex))
        fail(step, 'needless-write');
      if (termAt(log, index) !== term) notes = issued(notes, effect.token, commitIndex, index);
      else if (step.after.log.lastIndex < log.lastIndex) fail(step, 'suffix-dropped');
    }
  }
  return notes;
}

/** Records a write that keeps the log up to `kept` and extends it to `end`. */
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
