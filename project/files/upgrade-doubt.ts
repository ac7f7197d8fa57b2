/**
 * A stored run is repeated with today's engine and checks, so a failure of another release may pass although
 * nobody has repaired it. It was a false alarm, or the bug needs other steps in this release. Such a pass
 * counts only if the code has provably changed, or if the user has accepted it with `save --force`.
 */
import { printable } from '../../lib/errors.ts';
import type { RunOutcome } from '../../sim/run.ts';
import type { PeerOrigin } from '../../sim/schedule/file/schedule-file.ts';
import { compareCode, originOf, type CodeComparison } from '../config/under-test.ts';
import { isOtherRelease } from '../../lib/node/package-version.ts';

/** What a schedule file, a trace or a lab run file says about its run. */
export interface RecordedOutcome {
  readonly engine: { readonly version: string };
  readonly peer: PeerOrigin;
  readonly expect: { readonly property: string | null } | null;
  /** `save --force` writes this when it accepts a pass. */
  readonly acknowledgedDrift?: string | undefined;
}

export interface UpgradeDoubt {
  readonly code: Exclude<CodeComparison, 'changed'>;
  /** A clause that says why the pass shows no repair. */
  readonly reason: string;
}

const EXPLANATIONS: Readonly<Record<UpgradeDoubt['code'], string>> = {
  same: 'with the same code, so only the upgrade has made it pass',
  unknown: 'with code that cannot be compared, so the upgrade may have made it pass',
};

/** Whether another release of raft-sim, or of Go for a solution in Go, has recorded the file. */
export function isUpgraded({ engine, peer }: Pick<RecordedOutcome, 'engine' | 'peer'>): boolean {
  const { toolchain = peer.toolchain } = originOf(peer);
  return isOtherRelease(engine.version) || (peer.toolchain ?? toolchain) !== toolchain;
}

/** Returns null unless `file` records a failure whose pass the upgrade may explain. */
export function upgradeDoubt(
  file: RecordedOutcome,
  { verdict }: Pick<RunOutcome, 'verdict'>,
): UpgradeDoubt | null {
  const { engine, peer, expect, acknowledgedDrift } = file;
  if (verdict !== 'pass' || expect?.property == null) return null;
  if (!isUpgraded(file) || acknowledgedDrift !== undefined) return null;
  const code = compareCode(file);
  if (code === 'changed') return null;
  const release =
    `raft-sim ${engine.version}`.trimEnd() + (peer.toolchain ? ` (${peer.toolchain})` : '');
  return {
    code,
    reason: printable(`it violated ${expect.property} in ${release} ${EXPLANATIONS[code]}`),
  };
}
