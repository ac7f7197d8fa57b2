/**
 * A result is named after its request, which lists the known failures. A release that skips the file of a
 * corrected false alarm therefore gives the same command another name, and must find the earlier result by its content.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { RaftSimError } from '../../lib/errors.ts';
import { readTextFile } from '../../project/files/read-text.ts';
import type { CampaignKind, JournalFile } from './campaign-kind.ts';
import { isEarlierVersion } from './compatibility.ts';
import { parseJournal, withoutBigints } from './file.ts';
import { JOURNAL_ENDING, testedPeer } from './writer.ts';

/** The name of the result in `directory` that an earlier release wrote for this shard of this campaign, or null. */
export function findRenamed<Q, S>(
  directory: string,
  kind: CampaignKind<Q, S>,
  peer: { readonly name: string },
  request: Q,
): string | null {
  if (kind.mayHaveEarlierName?.(request) !== true || !existsSync(directory)) return null;
  const shardOf = (file: Pick<JournalFile<Q, S>, 'peer' | 'request'>): unknown =>
    JSON.parse(JSON.stringify(withoutBigints([file.peer, kind.sharedJson!(file.request)])));
  const wanted = shardOf({ peer: testedPeer(peer), request });
  const isWanted = (path: string): boolean => {
    try {
      const file = parseJournal(readTextFile(path, 'a result'), path, kind);
      const isEarlierResult = file.written !== undefined && isEarlierVersion(file.engine.version);
      return isEarlierResult && isDeepStrictEqual(shardOf(file), wanted);
    } catch (error) {
      // The directory may hold the results of other commands, which stay as they are.
      if (error instanceof RaftSimError) return false;
      throw error;
    }
  };
  const names = readdirSync(directory).filter((name) => name.endsWith(JOURNAL_ENDING));
  return names.find((name) => isWanted(join(directory, name))) ?? null;
}
