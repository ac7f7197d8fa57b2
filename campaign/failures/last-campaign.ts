/**
 * The record of a peer's last campaign: its failures, and the modules that it loaded. Because a record
 * selects code, it is kept in the user's state directory, where no checkout or download can put one.
 *
 * `--last-failed` retries these failures with their own checks. Any other file of the peer gets only the
 * optional checks that the new campaign enables, and is skipped if it records a violation of another one.
 * With a baseline, such a file counts as known if the baseline has failures of its check, because its
 * campaign may have tolerated it. If `options` or `--servers` now exclude a file, only its seed is tried. A
 * file that has passed is tried again after the next edit, except by `--watch`.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import { describeSystemError } from '../../lib/node/system-errors.ts';
import { configUnderTest, currentSetup, nameUnderTest } from '../../project/config/under-test.ts';
import { writeArtefactTo } from '../../project/files/artefact.ts';
import { nameFor, recordsFolder } from '../../project/files/state-directory.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { MAX_SEED } from '../engine/seeds.ts';

const failureSchema = z.object({
  property: z.string(),
  scenario: z.string(),
  seed: z.string().refine((text) => /^\d+$/.test(text) && BigInt(text) <= MAX_SEED),
  servers: z.int(),
  /** The option values of the configuration file, as JSON. */
  options: z.string(),
  /** The file of the original run; null if it could not be written. */
  file: z.string().nullable(),
  /** The arguments that open the seed's run, and its hash. The records of 0.10.0 and earlier lack them. */
  target: z.string().optional(),
  hash: z.string().optional(),
  /** Marks a file that lay in the folder, so that no campaign is known to have failed because of it. */
  isUnrecorded: z.boolean().optional(),
});

/** All paths are absolute. */
const recordSchema = z.object({
  version: z.literal(1),
  config: z.string().nullable(),
  peer: z.string().nullable(),
  failures: z.array(failureSchema),
  /** The files that `--last-failed` need not try, each with a digest of its date and the campaign's options, and then that of the code if it has passed. */
  settled: z.record(z.string(), z.string()).optional(),
  /** The failure that was reported last. It remains after a pass, so that it can still be saved. */
  newest: z.object({ file: z.string(), atMs: z.number() }).nullable(),
});

export type LastFailure = z.infer<typeof failureSchema>;
export type LastCampaign = z.infer<typeof recordSchema>;

/** The option values of the configuration file, as {@link LastFailure} holds them. */
export function configuredOptions(): string {
  return JSON.stringify(configUnderTest().options ?? {});
}

/** The configuration file and the value of `--peer` that are loaded now. */
export function loadedModules(): Pick<LastCampaign, 'config' | 'peer'> {
  const [{ config }, peer] = [currentSetup(), nameUnderTest()];
  return { config: config && resolve(config.path), peer: peer && resolve(peer) };
}

/** The path of the record for the peer of `scenario`; null if the user has no state directory. */
export function recordPath({ peer, planted, name }: Scenario): string | null {
  const folder = recordsFolder();
  return folder && join(folder, `${nameFor([loadedModules(), planted ? name : peer.name])}.json`);
}

/** Returns null if there is no record. `onDamaged` gets a sentence if there is an unreadable one. */
export function readRecord(
  path: string,
  onDamaged: (message: string) => void,
): LastCampaign | null {
  if (!existsSync(path)) return null;
  try {
    return recordSchema.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch (error) {
    const isMalformed = error instanceof SyntaxError || error instanceof z.ZodError;
    const reason = isMalformed
      ? 'it is damaged, or from a later version'
      : describeSystemError(error);
    onDamaged(`the record of the last campaign, ${path}: ${reason}`);
    return null;
  }
}

/** The records of all peers that were tested in the current directory. */
export function readRecords(onDamaged: (message: string) => void): readonly LastCampaign[] {
  const folder = recordsFolder();
  if (folder === null || !existsSync(folder)) return [];
  const names = readdirSync(folder).filter((name) => name.endsWith('.json'));
  return names.flatMap((name) => readRecord(join(folder, name), onDamaged) ?? []);
}

/** Writes the record of the loaded peer. Throws if the state directory cannot be written. */
export function writeRecord(
  path: string,
  content: Pick<LastCampaign, 'failures' | 'settled' | 'newest'>,
): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const record: LastCampaign = { version: 1, ...loadedModules(), ...content };
  writeArtefactTo(path, `${JSON.stringify(record)}\n`, 'XDG_STATE_HOME');
}
