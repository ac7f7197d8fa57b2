#!/usr/bin/env node
/** Entry point of the command line. It answers `--version` without loading the simulator. */
import { packageVersion } from '../project/files/package-version.ts';
import { createTerminal } from './output/terminal.ts';

const args = process.argv.slice(2);

if (args.length === 1 && (args[0] === '--version' || args[0] === '-V')) {
  createTerminal().out(packageVersion());
} else {
  const { runProcess } = await import('./process.ts');
  await runProcess(args);
}
