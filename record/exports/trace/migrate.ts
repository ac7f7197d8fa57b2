/** Upgrades the lines of older traces. It runs after the digests are checked, on parsed values. */
import { isRecord } from '../../../sim/schedule/file/errors.ts';

/**
 * Returns an event line of format `version` in the current format. Version 1 has two forms, which
 * differ only in that the earlier one calls the `requestDropped` effect `proposalDropped`.
 */
export function migrateEvent(line: unknown, version: unknown): unknown {
  if (version !== 1 || !isRecord(line) || !Array.isArray(line['effects'])) return line;
  const effects = line['effects'].map((effect: unknown) =>
    Array.isArray(effect) && effect[0] === 'proposalDropped'
      ? ['requestDropped', ...effect.slice(1)]
      : effect,
  );
  return { ...line, effects };
}
