/** Ends the process with a report when the code under test hangs in the main thread. */
import { closeSync, writeSync } from 'node:fs';
import type { StackLocation } from '../../campaign/watchdog/inspector.ts';
import { sharedCounters } from '../../campaign/watchdog/status.ts';
import {
  describeLoss,
  PATIENCE_HINT,
  startMainWatchdog,
} from '../../campaign/watchdog/watchdog.ts';
import { printable } from '../../lib/errors.ts';
import { closeTasks, leaveStep } from '../../sim/peer/purity-guard.ts';
import { ExitCode } from './exit-codes.ts';
import { countLinesIn } from './terminal.ts';

/**
 * Watches this thread until the returned function is called. `command` names the work in the
 * report. `timeoutS` is the step timeout in seconds; 0 waits forever.
 */
export function watchForHangs(command: string, timeoutS: number): () => void {
  const lines = sharedCounters(1);
  countLinesIn(lines);
  return startMainWatchdog({
    timeoutS,
    lines,
    showsProgress: process.stderr.isTTY,
    onHang: (location) => exitOnHang(command, location, timeoutS),
  });
}

function exitOnHang(command: string, location: StackLocation, timeoutS: number): never {
  const found = describeLoss({ stuckMs: 1_000 * timeoutS, location: { ...location, place: '' } });
  // Inside a step, the purity guard would intercept process.exit.
  leaveStep();
  closeTasks();
  const lines = [
    `raft-sim: E_WORKER_LIMIT: ${command}: found ${found}, expected steps that end`,
    ...(location.place === '' ? [] : [`  It is at ${location.place}.`]),
    `  ${PATIENCE_HINT}`,
  ];
  writeSync(2, `${lines.map((line) => printable(line)).join('\n')}\n`);
  // Node would print "Waiting for the debugger to disconnect", meaning the monitor thread.
  closeSync(2);
  return process.exit(ExitCode.Limit);
}
