#!/usr/bin/env node
/** Entry point of the command line. It answers `--version` without loading the simulator. */
import { packageVersion } from '../project/files/package-version.ts';
import { createTerminal } from './output/terminal.ts';

const args = process.argv.slice(2);

if (args.length === 1 && (args[0] === '--version' || args[0] === '-V')) {
  createTerminal().out(packageVersion());
} else {
  const isServer = /^(?:dap|mcp)$/.test(args[0] ?? '') && !args.some(isHelpOrVersion);
  const served = isServer
    ? await (await import('./output/protocol-process.ts')).serveInChild()
    : null;
  if (served !== null) process.exitCode = served;
  else await (await import('./process.ts')).runProcess(args);
}

function isHelpOrVersion(arg: string): boolean {
  return /^(?:-h|--help|-V|--version)$/.test(arg);
}
