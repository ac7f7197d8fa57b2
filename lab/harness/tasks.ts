/**
 * A group of concurrent tasks, like the goroutines in the course's tests. Errors are kept until
 * `join`, so they always reach the test and never become unhandled rejections.
 */
export class Tasks {
  private readonly running: Promise<void>[] = [];
  private readonly failures: unknown[] = [];

  /** Starts `task`. It runs synchronously up to its first await. */
  start(task: () => Promise<unknown>): void {
    this.running.push(this.guard(task));
  }

  /** Waits for all tasks, then throws the first error, if any. */
  async join(): Promise<void> {
    await Promise.all(this.running);
    if (this.failures.length > 0) throw this.failures[0];
  }

  private async guard(task: () => Promise<unknown>): Promise<void> {
    try {
      await task();
    } catch (error) {
      this.failures.push(error);
    }
  }
}
