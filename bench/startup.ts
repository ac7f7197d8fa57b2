/** Measures the wall time of short commands, in multiples of Node's start-up time. */
import { execFileSync } from 'node:child_process';
import { buildWorkingTree, ROOT } from './revision.ts';
import { median } from './rounds.ts';

const ROUNDS = 15;

/** The first command is the baseline. */
const COMMANDS: readonly string[] = [
  'node -e 0',
  'node dist/cli/main.js --version',
  'node dist/cli/main.js replay 5',
  'npm run -s raft-sim -- replay 5',
];

function wallMs(command: string): number {
  const [program, ...args] = command.split(' ');
  const start = performance.now();
  execFileSync(program!, args, { cwd: ROOT });
  return performance.now() - start;
}

/** Builds the package, runs the commands in turn, and prints the medians. */
export function startupCost(): void {
  buildWorkingTree();
  // The first round fills the caches.
  for (const command of COMMANDS) wallMs(command);
  const rounds = Array.from({ length: ROUNDS }, () => COMMANDS.map(wallMs));
  console.log('| command | ms | / node -e 0 |\n| --- | --- | --- |');
  COMMANDS.forEach((command, i) => {
    const ms = median(rounds.map((round) => round[i]!));
    const ratio = median(rounds.map((round) => round[i]! / round[0]!));
    console.log(`| ${command} | ${ms.toFixed(0)} | ${ratio.toFixed(1)} |`);
  });
}
