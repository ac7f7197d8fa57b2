/** Which package versions may share a campaign. */
import { packageVersion } from '../../project/files/package-version.ts';

/**
 * Earlier versions whose seeds give the same runs and verdicts as this one, except where a wrong
 * verdict was corrected, oldest first. They are listed because equal engine semantics are not
 * enough: a version may add an invariant.
 */
const COMPATIBLE_VERSIONS: readonly string[] = ['0.1.0', '0.2.0'];

/** Whether results of package `version` can be continued, given the same engine semantics. */
export function isCompatibleVersion(version: string): boolean {
  return version === packageVersion() || COMPATIBLE_VERSIONS.includes(version);
}

/** Maps all compatible versions to the oldest one, and any other version to itself. */
export function campaignVersion(version: string): string {
  return isCompatibleVersion(version) ? (COMPATIBLE_VERSIONS[0] ?? version) : version;
}
