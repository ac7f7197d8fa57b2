/** Starts and ends the process of a round, and removes what it leaves behind. */
import { fork, type ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardUnfinished } from '../../project/files/artefact.ts';
import { ROUND_VARIABLE, type Order, type RoundFacts, type RoundMessage } from './messages.ts';

export class RoundProcess {
  facts: RoundFacts = {};
  hasEnded = false;
  /** Resolves after the clean-up, with the exit code, or with the signal or error that ended the process. */
  readonly ended: Promise<number | string>;
  private readonly child: ChildProcess;

  constructor(args: readonly string[], onFacts: (facts: RoundFacts) => void) {
    // The name is hidden, so that its bundles start no round if it lies within the project.
    const temporary = mkdtempSync(join(tmpdir(), '.raft-sim-'));
    const variable = JSON.stringify({ parent: process.pid, temporary });
    this.child = fork(process.argv[1]!, args, {
      env: { ...process.env, TMPDIR: temporary, TEMP: temporary, [ROUND_VARIABLE]: variable },
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      // Its own process group takes in whatever the user's code starts.
      detached: process.platform !== 'win32',
    });
    this.child.on('message', (message: RoundMessage | null) => {
      this.facts = { ...this.facts, ...message?.raftSim };
      onFacts(message?.raftSim ?? {});
    });
    this.ended = new Promise<number | string>((end) => {
      this.child.on('close', (code, signal) => end(code ?? signal!));
      this.child.on('error', ({ message }) => end(message));
    }).finally(() => this.cleanUp(temporary));
  }

  send(order: Order): void {
    // If the process is gone, `ended` tells why.
    this.child.send(order, () => {});
  }

  /** Ends the process at once, also if it hangs. Its files are written atomically. */
  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.ended;
  }

  private cleanUp(temporary: string): void {
    this.hasEnded = true;
    const { pid } = this.child;
    if (pid !== undefined) {
      try {
        // This signal lets the supervisor of a Go build stop its compilers.
        process.kill(-pid, 'SIGTERM');
      } catch {
        // The group is empty.
      }
      for (const path of this.facts.outputs ?? []) discardUnfinished(path, pid);
    }
    rmSync(temporary, { recursive: true, force: true, maxRetries: 5 });
  }
}
