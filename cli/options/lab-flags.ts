/** The options of `lab`, which the ported tests and a directory's own tests share. */
import { invocation } from '../output/format.ts';
import { usage, type SeedRange } from './parse.ts';
import type { ReporterChoice } from './reporters.ts';
import type { ShardFlags } from './shard.ts';

export interface LabFlags extends ShardFlags {
  readonly seeds: SeedRange;
  readonly jobs: number;
  readonly trace?: true;
  readonly ownTests?: true;
  readonly race?: true;
  readonly time?: number;
  readonly resume?: string | true;
  readonly without?: readonly string[];
  readonly failures?: string;
  readonly maxFailures?: number;
  readonly reporter?: readonly ReporterChoice[];
}

/** Throws RaftSimError E_USAGE unless `--trace` has one test and one seed. */
export function checkTrace(tests: number, isOneSeed: boolean): void {
  const hint = `For example: ${invocation()} lab TestBackup2B --seeds 17 --trace`;
  if (tests !== 1) throw usage('--trace', `${tests} tests`, 'the name of one', hint);
  if (!isOneSeed) throw usage('--trace', 'a range of seeds', 'one seed', hint);
}
