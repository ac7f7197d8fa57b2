/** The names of options that several adapters share. */
import type { OptionNames } from '../../lib/arguments.ts';
import type { LineOptions } from '../lines/line-peer.ts';
import { DESIGN_NAMES } from './declarations.ts';

/** The options that programs and WebAssembly modules share. */
export const LINE_OPTION_NAMES: OptionNames<LineOptions> = {
  ...DESIGN_NAMES,
  acknowledges: true,
  adapterTraits: true,
  claims: true,
  clusterSizes: true,
  describe: true,
  digest: true,
  firstServerNumber: true,
  ignores: true,
  inputs: true,
  kind: true,
  kinds: true,
  needs: true,
  options: true,
  service: true,
  stableLeader: true,
  storage: true,
  ticks: true,
  timer: true,
  tracksRequests: true,
};
