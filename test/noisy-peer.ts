/** The source of a peer that writes `noise` to stdout in every way, while it loads and runs. */
export const NOISY_PEER = `
import { execFileSync } from 'node:child_process';
import { writeSync } from 'node:fs';
import { raft } from 'raft-sim/raft';

console.log('noise');
execFileSync(process.execPath, ['--print', '"noise"'], { stdio: 'inherit' });

export default {
  ...raft,
  init(config, durable) {
    process.stdout.write('noise\\n');
    writeSync(1, 'noise\\n');
    return raft.init(config, durable);
  },
};`;
