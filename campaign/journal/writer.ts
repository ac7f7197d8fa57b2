/** The files that parts of a campaign leave for `merge`: their names, and how those are written that come at the end only. */
import { createHash } from 'node:crypto';
import type { Outcome } from '../engine/campaign.ts';
import { writeArtefact } from '../../project/files/artefact.ts';
import { thisEngine } from '../../project/files/version.ts';
import { currentSetup, originOf } from '../../project/config/under-test.ts';
import { campaignVersion } from './compatibility.ts';
import { printJournal, withoutBigints, type JournalFile } from './file.ts';
import type { PartKind } from './campaign-kind.ts';
import { thisProcess } from './ownership.ts';

/** Not .json: whoever looks for schedule files finds only those. */
export const JOURNAL_ENDING = '.journal';

/** What files say of the peer whose runs they hold. */
export function testedPeer(peer: { readonly name: string }): JournalFile<unknown, unknown>['peer'] {
  const { name, code } = originOf(peer);
  return code === undefined ? { name } : { name, code };
}

/**
 * The name of the file for the result of a campaign. The same command has the same one, so that it goes on where it was killed,
 * or takes the place of what it left before; other code has another.
 */
export function resultName<Q, S>(
  kind: PartKind<Q, S>,
  peer: { readonly name: string },
  request: Q,
  attempt = 0,
): string {
  const asked = kind.requestJson?.(request) ?? request;
  // The name must survive an upgrade, or a restarted shard would leave a second result.
  const engine = { ...thisEngine(), version: campaignVersion(thisEngine().version) };
  const words = [kind.name, engine, testedPeer(peer), asked];
  return nameOf(JSON.stringify(withoutBigints(attempt === 0 ? words : [...words, attempt])));
}

/** `campaign-0123456789abcdef.journal`: long enough for a million parts to have different ones. */
export function nameOf(words: string): string {
  const id = createHash('sha256').update(words).digest('hex').slice(0, 16);
  return `campaign-${id}${JOURNAL_ENDING}`;
}

export interface Result<Q, S> {
  readonly peer: { readonly name: string };
  readonly request: Q;
  readonly state: S;
}

/** Whether a campaign has come to its end. Otherwise its part is missing, and the same command does it again. */
export function isOver({ endedBy }: Pick<Outcome<unknown>, 'endedBy'>): boolean {
  return !['interrupt', 'error', 'divergence'].includes(endedBy);
}

/** Writes the result of a campaign that has come to its end, for kinds that keep no journal meanwhile. Throws RaftSimError E_WRITE. */
export function writeResult<Q, S>(
  directory: string,
  kind: PartKind<Q, S>,
  { peer, ...result }: Result<Q, S>,
): void {
  // Strategies, rules and peers may come from there.
  const code = currentSetup().config?.code;
  const basis: Readonly<Record<string, string>> = code === undefined ? {} : { config: code };
  const file = {
    engine: thisEngine(),
    peer: testedPeer(peer),
    owner: thisProcess(),
    basis,
    ended: true,
    ...result,
  };
  const name = resultName(kind, peer, result.request);
  writeArtefact(directory, name, printJournal(kind, file), '--results');
}
