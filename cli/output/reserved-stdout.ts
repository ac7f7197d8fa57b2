/**
 * Keeps what the code under test prints out of the reports and files that go to standard output.
 *
 * What the user's code prints goes to stderr, except in `step` and in a custom reporter. A logger that
 * writes to descriptor 1 directly is not redirected, so its user must give `--reporter` a file.
 */

let isLent = false;

/**
 * Sends all later writes of `process.stdout` to standard error. That includes the console, and the output of
 * worker threads. Returns a stream that still reaches standard output.
 */
export function reserveStdout(): NodeJS.Process['stdout'] {
  const { stdout, stderr } = process;
  const write = stdout.write.bind(stdout);
  stdout.write = (...args: unknown[]): boolean => {
    if (isLent) return Reflect.apply(write, stdout, args) as boolean;
    Reflect.apply(stderr.write.bind(stderr), stderr, args);
    // After false, a writer would wait for an event that only the other stream emits.
    return true;
  };
  return Object.assign(Object.create(stdout) as typeof stdout, {
    write,
    on: stdout.on.bind(stdout),
  });
}

/** Lets `body` write to standard output, as the user's own reporter may. */
export async function lendingStdout(body: () => unknown): Promise<void> {
  isLent = true;
  try {
    await body();
  } finally {
    isLent = false;
  }
}
