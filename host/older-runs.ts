/**
 * Keeps stored runs open when the trial run refuses a peer. That run has the newest behaviours, so its
 * usage error need not apply to a run that an earlier release has stored.
 */
import { BEHAVIOURS } from '../contract/behaviours.ts';
import { RaftSimError } from '../lib/errors.ts';
import { rejectRun } from './class/program-trial.ts';
import type { HostedPeer } from './host-raft.ts';
import type { HostOptions } from './class/host-options.ts';

/** Each `checksVersion` that lacks a behaviour of the next, from the newest to the oldest. */
export const OLDER_VERSIONS = [...new Set(Object.values(BEHAVIOURS))]
  .map((version) => version - 1)
  .toSorted((a, b) => b - a);

/** No earlier release has stored a run of a program. */
const FIRST_WITH_PROGRAMS = 7;

/** An attempt with the behaviours of `version`, after the newest have caused `error`. */
export interface OlderAttempt {
  readonly version: number;
  readonly error: RaftSimError;
}

/**
 * Returns the peer of the newest version that `host` accepts. Runs of later versions end with the usage
 * error of the first attempt. Throws that error if no version is accepted.
 */
export function hostNewestAccepted(
  { main }: HostOptions,
  host: (older?: OlderAttempt) => HostedPeer,
): HostedPeer {
  try {
    return host();
  } catch (error) {
    if (!(error instanceof RaftSimError) || error.code !== 'E_USAGE') throw error;
    for (const version of OLDER_VERSIONS) {
      if (main !== undefined && version < FIRST_WITH_PROGRAMS) break;
      try {
        return rejectingLaterRuns(host({ version, error }), { version, error });
      } catch {
        // The first error is the one that the user can act on.
      }
    }
    throw error;
  }
}

function rejectingLaterRuns(peer: HostedPeer, { version, error }: OlderAttempt): HostedPeer {
  // These start runs with the newest behaviours, which would only meet the error again.
  const { wrongAnswers: _, failedTrial: __, ...adapterTraits } = peer.adapterTraits!;
  return {
    ...peer,
    adapterTraits,
    init: (config, durable) =>
      (config.checksVersion ?? Infinity) > version ? rejectRun(error) : peer.init(config, durable),
  };
}
