/** Finds what has failed under a seed's number, in the last campaigns and in properties. */
import { basename } from 'node:path';
import { readRecords } from '../../campaign/failures/last-campaign.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { originOf } from '../../project/config/under-test.ts';
import { readForAnyPeer } from '../../project/files/read-schedule.ts';
import { CONFIG_FILE } from '../../project/files/recorded-peer.ts';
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
        target: failure.target ?? `${tokenOf(failure)} --servers ${failure.servers}`,
        options: isLoaded(record) ? null : formatWords(optionsToLoad(record)),
      })),
  );
  const ofProperties = unlessUnreadable(() => filesIn(failuresFolder()))
    .filter(({ file }) => basename(file).startsWith('property-'))
    .flatMap(({ file, atMs }) => unlessUnreadable(() => readFailure(file, atMs, seed)));
  return [...ofCampaigns, ...ofProperties].toSorted((a, b) => b.atMs - a.atMs);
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

function unlessUnreadable<T>(read: () => readonly T[]): readonly T[] {
  try {
    return read();
  } catch (error) {
    if (error instanceof RaftSimError) return [];
    throw error;
  }
}
