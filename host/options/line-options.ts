/** The names of options that several adapters share. */
import type { OptionNames } from '../../lib/arguments.ts';
import type { LineOptions } from '../lines/line-peer.ts';

/** The options that programs and WebAssembly modules share. */
export const LINE_OPTION_NAMES: OptionNames<LineOptions> = {
  acknowledges: true,
  adapterTraits: true,
  claims: true,
  clockLease: true,
  clusterSizes: true,
  commitQuorum: true,
  describe: true,
  design: true,
  digest: true,
  firstServerNumber: true,
  ignores: true,
  inputs: true,
  kind: true,
  kinds: true,
  followerReads: true,
  learners: true,
  lateReplies: true,
  minVoters: true,
  needs: true,
  options: true,
  rejoinsEmpty: true,
  rules: true,
  service: true,
  stableLeader: true,
  storage: true,
  ticks: true,
  timer: true,
  tracksRequests: true,
};
