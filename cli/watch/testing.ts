/** Projects in temporary folders, and a running `fuzz --watch`. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ELECTING_RAFT } from '../../test/pure-template.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';

/** A peer that votes twice, and its repair. */
export const FAULTY = readFileSync(ELECTING_RAFT, 'utf8');
export const REPAIRED = FAULTY.replace(
  'const isFree = true',
  'const isFree = [NONE, candidate].includes(state.votedFor)',
);

export const FEW_SEEDS = [
  'fuzz',
  '--seeds',
  '1..4',
  '--jobs',
  '1',
  '--without',
  'Liveness After Heal',
];

/** It serves as the options of `startProgram`. */
export class Project {
  readonly cwd = temporaryFolder();
  readonly env = { XDG_STATE_HOME: temporaryFolder(), TMPDIR: temporaryFolder() };

  constructor(files: Readonly<Record<string, string>>) {
    for (const [name, text] of Object.entries({ 'package.json': '{ "type": "module" }', ...files }))
      this.write(name, text);
  }

  write(name: string, text: string): void {
    mkdirSync(dirname(join(this.cwd, name)), { recursive: true });
    writeFileSync(join(this.cwd, name), text);
  }

  read(name: string): string {
    return readFileSync(join(this.cwd, name), 'utf8');
  }
}

/** Waits until `isDone`. Throws with the text of `describe` after four minutes. */
export async function eventually(
  isDone: () => boolean,
  describe = (): string => String(isDone),
): Promise<void> {
  for (let polls = 0; !isDone(); polls++) {
    if (polls === 12_000) throw new Error(`gave up waiting: ${describe()}`);
    await sleep(20);
  }
}

export class Watching {
  readonly child: ChildProcess;
  /** Resolves with the exit code once every process that shares the output has ended. */
  readonly closed: Promise<unknown>;
  private unread = '';

  constructor(child: ChildProcess) {
    this.child = child;
    this.closed = once(child, 'close').then(([code]: unknown[]) => code);
    for (const stream of [child.stdout!, child.stderr!])
      stream.setEncoding('utf8').on('data', (text: string) => (this.unread += text));
  }

  /** Returns the output up to the next `text`, by default the end of a round. */
  async read(text = 'Waiting for file changes'): Promise<string> {
    await eventually(
      () => this.unread.includes(text) || this.child.stdout!.closed,
      () => this.unread,
    );
    if (!this.unread.includes(text)) throw new Error(`the watch has ended: ${this.unread}`);
    const read = this.unread.slice(0, this.unread.indexOf(text) + text.length);
    this.unread = this.unread.slice(read.length);
    return read;
  }
}
