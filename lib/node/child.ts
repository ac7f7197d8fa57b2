/** Starts one of the library's modules as a child process that completes a report. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { serialize } from 'node:v8';
import { nodeArguments, workerUrl } from './library.ts';
import { withoutStepTimeout } from './program-waits.ts';

/** A program that limits its own time may still load a module that never stops simulating. */
const LAST_RESORT_MS = 300_000;
/** This variable is set in the child, so that a module which prints a report as it loads starts no other. */
export const IN_CHILD = 'RAFT_SIM_TRACING';
export const NO_FURTHER_CHILD = 'this process only completes a report';

/**
 * Gives `request` to the program `entry`, which must limit its own time, and returns its answer. Throws an error
 * that says in a clause why there is none.
 */
export function askChild(entry: string, request: object): unknown {
  if (IN_CHILD in process.env) throw new Error(NO_FURTHER_CHILD);
  const folder = mkdtempSync(join(tmpdir(), 'raft-sim-'));
  try {
    const [input, output] = [join(folder, 'request'), join(folder, 'answer')];
    writeFileSync(input, serialize(request));
    const words = [...programOf(entry), input, output];
    const { status, signal, error } = withoutStepTimeout(() =>
      spawnSync(process.execPath, words, {
        // A program that is killed cannot remove its temporary files. It needs no certificates, whose
        // parsing would take a third of its time.
        env: { ...environment(), TMPDIR: folder, NODE_EXTRA_CA_CERTS: undefined },
        stdio: 'ignore',
        timeout: LAST_RESORT_MS,
        killSignal: 'SIGKILL',
        windowsHide: true,
      }),
    );
    if (existsSync(output)) return readJson(output);
    throw error ?? new Error(`its process ended with ${signal ?? `exit code ${status}`}`);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export function programOf(entry: string): string[] {
  return nodeArguments(workerUrl(entry));
}

export function environment(): NodeJS.ProcessEnv {
  return {
    ...process.env,
    [IN_CHILD]: '1',
    // The user's debugger and coverage tool must not attach to the copy.
    NODE_OPTIONS: (process.env['NODE_OPTIONS'] ?? '').replaceAll(/--inspect\S*/g, ''),
    VSCODE_INSPECTOR_OPTIONS: '',
    NODE_V8_COVERAGE: '',
  };
}

export function readJson(file: string): unknown {
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}
