/**
 * `fuzz --watch`: runs `fuzz --last-failed` after each save. Each round has a process of its own, and
 * this one never loads the user's code, so nothing in that code can end the watch.
 */
import { printable, systemErrorCode } from '../../lib/errors.ts';
import { describeSystemError } from '../../lib/node/system-errors.ts';
import { findOptionValue } from '../options/find-option.ts';
import { withPeerOption } from '../options/peer-argument.ts';
import { ExitCode } from '../output/exit-codes.ts';
import { projectRoots } from './project-files.ts';
import { RoundProcess } from './round-process.ts';
import { Saves } from './saves.ts';
import { listFiles, Screen } from './screen.ts';

/** The next process is prepared when a round ends, or after this time, since a save may end a long one. */
const PREPARE_AFTER_MS = 5_000;

const LAST_FAILED = '--last-failed';
const [CTRL_C, CTRL_D] = ['\u{3}', '\u{4}'];

/** Watches until the user quits. Returns the exit code of the last round, or that of a signal. */
export async function runWatch(args: readonly string[]): Promise<number> {
  const { stdin, stdout, stderr } = process;
  // A reporter may write its data to standard output.
  const screen = new Screen(
    findOptionValue(args, '--reporter') === null ? stdout : stderr,
    stdin.isTTY,
  );
  const watch = new Watch(args, screen);
  process.on('SIGINT', () => watch.quit(ExitCode.Interrupted));
  for (const signal of ['SIGTERM', 'SIGHUP'])
    process.on(signal, () => watch.quit(ExitCode.Terminated));
  // Nobody is left to read the reports.
  for (const stream of [stdout, stderr]) stream.on('error', () => watch.quit());
  if (stdin.isTTY) {
    stdin.on('error', () => watch.quit());
    stdin.setRawMode(true).setEncoding('utf8');
    stdin.on('data', (keys: string) => {
      for (const key of keys) watch.onKey(key);
    });
  }
  try {
    return await watch.run();
  } catch (error) {
    stderr.write(`raft-sim: cannot watch: ${describeSystemError(error)}\n`);
    return ExitCode.Usage;
  }
}

interface RoundRequest {
  /** Says why the round began. The first round has no reason. */
  readonly reason: string | null;
  readonly replaysFailures: boolean;
}

class Watch {
  private readonly args: readonly string[];
  private readonly screen: Screen;
  private readonly saves: Saves;
  private spare: RoundProcess | undefined;
  private next: RoundRequest | null = { reason: null, replaysFailures: true };
  /** The exit code of the last round. One that is under way counts as interrupted. */
  private lastCode: number = ExitCode.Interrupted;
  private exitCode: number | null = null;
  /** Ends the round under way, or the wait for the next. */
  private wake = (): void => {};

  constructor(args: readonly string[], screen: Screen) {
    this.args = args.filter((arg) => arg !== LAST_FAILED);
    this.screen = screen;
    this.saves = new Saves(projectRoots(withPeerOption(args)), {
      onSave: (paths) => this.request(listFiles(paths)),
      onError: (error) => this.onWatchError(error),
    });
  }

  async run(): Promise<number> {
    try {
      await this.saves.open();
      while (this.exitCode === null) {
        const { next } = this;
        this.next = null;
        if (next === null) await new Promise<void>((wake) => (this.wake = wake));
        else await this.runRound(next);
      }
      return this.exitCode;
    } finally {
      await Promise.all([this.spare?.kill(), this.saves.close()]);
    }
  }

  onKey(key: string): void {
    if (key === CTRL_C) this.quit(ExitCode.Interrupted);
    else if (key === 'q' || key === CTRL_D) this.quit();
    else if (key === 'h') this.screen.showHelp();
    else if (key === 'a') this.request('all seeds', false);
    else if (['r', '\r', '\n'].includes(key)) this.request('the last failures first');
  }

  quit(code = this.lastCode): void {
    this.exitCode ??= code;
    this.wake();
  }

  private request(reason: string, replaysFailures = true): void {
    this.next = { reason, replaysFailures };
    this.wake();
  }

  /** A watch that misses saves would show the verdict of earlier code. */
  private onWatchError(error: unknown): void {
    if (this.exitCode !== null || systemErrorCode(error) === 'ENOENT') return;
    const hint = 'With CHOKIDAR_USEPOLLING=1, files are polled instead.';
    process.stderr.write(
      `raft-sim: cannot watch for changes: ${printable(String(error))}\n  ${hint}\n`,
    );
    this.quit(ExitCode.Usage);
  }

  private startProcess(): RoundProcess {
    return new RoundProcess(this.args, (facts) => {
      this.saves.learn(facts).catch((error: unknown) => this.onWatchError(error));
    });
  }

  private prepare(): void {
    if (this.spare !== undefined) return;
    this.spare = this.startProcess();
    this.spare.send({ type: 'prepare' });
  }

  private async runRound({ reason, replaysFailures }: RoundRequest): Promise<void> {
    const { screen, saves, args } = this;
    const round = this.spare?.hasEnded === false ? this.spare : this.startProcess();
    this.spare = undefined;
    this.lastCode = ExitCode.Interrupted;
    this.wake = () => void round.kill();
    saves.beginRound();
    screen.beginRound(reason);
    round.send({ type: 'start', args: replaysFailures ? args.toSpliced(1, 0, LAST_FAILED) : args });
    const timer = setTimeout(() => this.prepare(), PREPARE_AFTER_MS);
    const ended = await round.ended;
    clearTimeout(timer);
    screen.restore();
    if (this.next !== null || this.exitCode !== null) return;
    const { inputs, outputs, verdict } = round.facts;
    // Only a campaign can pass: the user's code may have called `process.exit(0)`.
    const ending = verdict ?? (ended === ExitCode.Pass ? ExitCode.Limit : ended);
    this.lastCode = typeof ending === 'number' ? ending : ExitCode.Limit;
    // The code has loaded, but the command line was rejected, and no save can correct that.
    const isMisused = verdict === ExitCode.Usage && inputs !== undefined && outputs === undefined;
    if (isMisused && reason === null) return this.quit();
    screen.endRound(ending, saves.endRound());
    this.prepare();
  }
}
