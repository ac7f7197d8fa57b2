/**
 * Runs the Slurm example on a local two-node cluster. Eight tasks, one of which is killed and
 * restarted, must give the same result as a single machine. Needs Debian's slurm-wlm and munge, and
 * root to start them; .ci/release installs them.
 */
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { withoutSpeed } from '../timeless.ts';
import { IS_RELEASE } from '../tier.ts';
import { newUser } from './installed.ts';

const SEEDS = '1..3000';

/** Kills the third task once any task has a journal, and waits for all tasks to finish. */
const RUN = `
bash slurm.sh
until ls results/*.journal > /dev/null 2>&1; do sleep 0.1; done
scontrol requeue 1_3
while [ -n "$(squeue --noheader)" ]; do
  # Slurm would wait for two minutes.
  scontrol update JobId=1_3 StartTime=now 2> /dev/null || true
  sleep 1
done
scontrol show job 1 --details > jobs.txt
`;

const CLUSTER = resolve('test/installed/slurm-cluster.sh');

(IS_RELEASE ? describe : describe.skip)('under Slurm', () => {
  test('a job array with a killed task gives the same result as a single machine', async () => {
    const user = newUser();
    copyFileSync(resolve('examples/ci/slurm.sh'), join(user.folder, 'slurm.sh'));
    writeFileSync(join(user.folder, 'run.sh'), RUN);
    mkdirSync(join(user.folder, 'cluster'));
    user.succeed(`PARTS=8 SEEDS=${SEEDS} CPUS=1 bash ${CLUSTER} cluster bash run.sh`);
    const read = (name: string): string => readFileSync(join(user.folder, name), 'utf8');
    expect(read('jobs.txt')).toMatch(/ArrayTaskId=3 .*[^]*?Restarts=1/);
    const alone = user.succeed(
      `npx --no raft-sim fuzz --seeds ${SEEDS} --reporter console --reporter json=alone.json`,
    );
    expect(read('results/report.xml')).toContain(JSON.parse(read('alone.json')).hash);
    expect(withoutSpeed(read('results/report.txt'))).toBe(withoutSpeed(alone));
    expect(read('results/report.xml')).toContain('errors="0"');
  });
});
