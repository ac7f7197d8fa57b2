/**
 * A stray is a stored run that names another of the user's peers. It may still be a file of the peer under test,
 * from before a change of its name or module, and only running it can tell. It counts if it fails. A pass, or a
 * run that does not apply, says nothing.
 */
import type { Peer } from '../../contract/peer.ts';
import { resultOr } from '../../lib/errors.ts';
import { configUnderTest } from '../../project/config/under-test.ts';
import { BUILT_IN } from '../../scenarios/built-in.ts';
import { isBuiltInPeer } from '../../scenarios/resolve-subject.ts';
import { isScriptedCall } from '../../sim/node/clients.ts';
import { hasOwnRequest } from '../../sim/peer/key-value.ts';
import { withRules, type RuleChoice } from '../../sim/schedule/config.ts';
import type { PeerOrigin } from '../../sim/schedule/file/schedule-file.ts';
import { isRecordedCheck } from '../../sim/check/external-checks.ts';
import { mayBeChance, type KnownSpec } from './baseline.ts';
import { retry } from './retry.ts';
import { findModule, hasOptions, type StoredRun } from './stored.ts';

/** The checks of a campaign, its smallest cluster, and the failures that it tolerates. */
export interface Judging extends KnownSpec {
  readonly rules?: RuleChoice | undefined;
  readonly peersMin?: number;
}

export function isBuiltIn({ name, file }: PeerOrigin): boolean {
  return file === undefined && BUILT_IN.some(({ peer }) => peer.name === name);
}

/**
 * Returns a stray with the settings in which `peer` fails it, or undefined. The file names its module by a path
 * from `home`. If that module is gone, it may have become this peer's, so the file's own settings and
 * operations count too. Otherwise this peer draws its own operations from the file's words.
 */
export function failingStray(
  peer: Peer,
  file: StoredRun,
  { rules = {}, peersMin = 1, known, baseline }: Judging,
  home?: string,
): StoredRun | undefined {
  if (isBuiltIn(file.peer) || isBuiltInPeer(peer)) return undefined;
  const { schedule, expect } = file;
  const isOrphan = findModule(file.peer.file ?? '.', home) === undefined;
  const {
    checks: _checks,
    with: _with,
    without: _without,
    options = {},
    operations,
    ...plain
  } = schedule.config;
  const shared = Object.entries(options).filter(([name]) => peer.options?.[name]);
  const kept = hasOptions({ peer }, file, configUnderTest().options ?? {})
    ? Object.fromEntries(shared)
    : {};
  const obeying = {
    ...plain,
    ...(Object.keys(kept).length > 0 && { options: kept }),
    ...(operations && {
      operations: isOrphan ? operations : operations.map(({ name, word }) => ({ name, word })),
    }),
  };
  // This peer's clients may never send what a script does, nor what the negative words of an older file give.
  const isScripted = schedule.decisions?.some(
    (it) => it.do === 'propose' && isScriptedCall(it.command),
  );
  const isForeign = hasOwnRequest(peer.service) && (isScripted || plain.fixedWords);
  return [...(isOrphan ? [schedule.config] : []), obeying]
    .map((config) => ({ ...file, schedule: { ...schedule, config: withRules(config, rules) } }))
    .find((tried) => {
      const result = resultOr(undefined, () => retry(peer, { files: [tried], known, baseline }))
        ?.run?.result;
      if (result?.violation == null) return false;
      const { property, kind } = result.violation;
      if (mayBeChance(peer, property, { known, baseline })) return false;
      // A peer may fail in a new way because it was not made for the operations or the cluster of another.
      return (
        isRecordedCheck(property, expect?.property) ||
        (kind !== 'contract' && !isForeign && plain.peers >= peersMin)
      );
    });
}
