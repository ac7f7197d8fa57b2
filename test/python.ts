/** Whether Python is installed. Tests of the Python example are skipped without it. CI has it. */
import { spawnSync } from 'node:child_process';

export const hasPython = spawnSync('python3', ['--version']).status === 0;

if (!hasPython) console.warn('no python3 found: the tests of the Raft in Python are skipped');
