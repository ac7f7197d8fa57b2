import * as fc from 'fast-check';
import { sized } from '../tier.ts';

// Nearly every pass of a test's peer has gaps. A test of this warning replaces `emitWarning`, and so still sees it.
const emit = process.emitWarning.bind(process);
process.emitWarning = ((text: string, options?: NodeJS.EmitWarningOptions): void => {
  if (options?.code !== 'RAFT_SIM_UNTESTED') emit(text, options);
}) as typeof emit;

// Fixed by default, so that a failing run keeps failing; FC_SEED=random explores.
const seed = process.env['FC_SEED'] ?? '1';

fc.configureGlobal({
  ...(seed === 'random' ? {} : { seed: Number(seed) }),
  numRuns: Number(process.env['FC_RUNS'] ?? sized(30)),
});
fc.installGlobalPlugin(fc.defaultReporter({ includeErrorInReport: true }));
