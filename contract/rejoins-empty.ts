/** The simulator can tell when it is safe to empty a follower's disk only if it sees what every server holds. */
import type { Peer } from './peer.ts';
import { RaftSimError } from '../lib/errors.ts';

/** `reason` is a clause. */
export function cannotRejoin(name: string, reason: string): RaftSimError {
  return new RaftSimError('E_USAGE', {
    source: name,
    path: 'rejoinsEmpty',
    found: 'true',
    expected: 'false',
    message: `${name}: \`rejoinsEmpty\` cannot be tested, because ${reason}`,
  });
}

/** Throws RaftSimError E_USAGE if `peer` declares `rejoinsEmpty`, but no run could empty one of its disks. */
export function requireRejoinable({
  name,
  rejoinsEmpty,
  storage = 'log',
  adapterTraits = {},
}: Peer): void {
  const { hidden = {}, files, restarts, stalledBecause } = adapterTraits;
  // Little is known of a class whose trial run has failed, and that failure must be reported.
  if (rejoinsEmpty !== true || stalledBecause !== undefined) return;
  const unshown = hidden.log ?? hidden['commit index'] ?? hidden.leader;
  if (unshown !== undefined) throw cannotRejoin(name, unshown);
  if (storage !== 'log')
    throw cannotRejoin(name, `the simulator cannot read the storage '${storage}'`);
  if (files !== undefined && restarts !== false)
    throw cannotRejoin(name, 'the simulator cannot tell what the files of a server hold');
}
