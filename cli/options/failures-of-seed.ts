/** Finds what has failed under a seed's number, in the last campaigns and in properties. */
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { readRecords, type LastFailure } from '../../campaign/failures/last-campaign.ts';
import { resultOr } from '../../lib/errors.ts';
import { isFormerScenario } from '../../project/config/expired-seeds.ts';
import { CONFIG_FILE, originOf } from '../../project/config/under-test.ts';
import { readForAnyPeer } from '../../project/files/read-schedule.ts';
import { peerUnderTest } from '../../scenarios/subject.ts';
import { formatSeed } from '../../sim/random/choose.ts';
import { tokenOf } from '../../sim/random/seed-token.ts';
import { shellQuote } from '../output/format.ts';
import { failuresFolder } from './failures-folder.ts';
import { filesIn, formatWords, fromHere, isLoaded, optionsToLoad } from './newest-failure.ts';

export interface SeedFailure {
  readonly atMs: number;
  readonly property: string;
  readonly scenario: string;
  /** A property stores only its shrunk run, which tells neither of these. */
  readonly servers?: number;
  readonly hash?: string | undefined;
  /** The quoted arguments that open the failure. */
  readonly target: string;
  /** The quoted options that load its peer, or null if that peer is under test. */
  readonly options: string | null;
}

/** Lists the newest failure first. This only serves a warning, so it skips whatever cannot be read. */
export function failuresOfSeed(seed: string): readonly SeedFailure[] {
  const ofCampaigns = readRecords(() => {}).flatMap((record) =>
    record.failures
      .filter((failure) => failure.seed === seed)
      .map((failure) => ({
        ...failure,
        atMs: record.newest?.atMs ?? 0,
        target: targetOf(failure),
        options: isLoaded(record) ? null : formatWords(optionsToLoad(record)),
      })),
  );
  const ofProperties = resultOr([], () => filesIn(failuresFolder()))
    .filter(({ file }) => basename(file).startsWith('property-'))
    .flatMap(({ file, atMs }) => resultOr([], () => readFailure(file, atMs, seed)));
  return [...ofCampaigns, ...ofProperties]
    .filter(({ scenario }) => !isFormerScenario(scenario))
    .toSorted((a, b) => b.atMs - a.atMs);
}

/** The file comes first, because a record does not say which release has drawn its seeds. */
function targetOf({ file, target, servers, ...run }: LastFailure): string {
  if (file !== null && existsSync(file)) return shellQuote(fromHere(file));
  return target ?? `${tokenOf(run)} --servers ${servers}`;
}

function readFailure(path: string, atMs: number, seed: string): readonly SeedFailure[] {
  const { schedule, peer, expect } = readForAnyPeer(path).file;
  if (formatSeed(schedule.seed) !== seed || expect?.property == null) return [];
  const tested = originOf(peerUnderTest());
  const { file } = peer;
  const isTested = file === undefined || (tested.file !== undefined && tested.name === peer.name);
  const options = isTested
    ? null
    : formatWords([CONFIG_FILE.test(file) ? '--config' : '--peer', file]);
  const target = shellQuote(fromHere(path));
  return [{ atMs, property: expect.property, scenario: schedule.scenario, target, options }];
}
