/** Stops a test that never yields. Jest's timeout cannot, because its timer needs the blocked thread. */
import { Worker } from 'node:worker_threads';

/** Jest's own timeout gets this head start, because it lets the other tests of the file run. */
const HEAD_START = 1.1;

const GUARD = `
  let timer;
  require('node:worker_threads').parentPort.on('message', (step) => {
    clearTimeout(timer);
    if (step === null) return;
    timer = setTimeout(() => {
      require('node:fs').writeSync(2, step.name + ' hangs, so its worker is stopped.\\n');
      process.kill(process.pid, 'SIGKILL');
    }, step.limitMs);
  });`;

let guard: Worker | undefined;

/** Kills this process and prints `name`, unless this or {@link stopGuarding} is called again within `timeoutMs`. */
export function guardAgainstHang(name: string, timeoutMs: number): void {
  guard ??= new Worker(GUARD, { eval: true, execArgv: [] });
  guard.unref();
  guard.postMessage({ name, limitMs: HEAD_START * timeoutMs }, []);
}

export function stopGuarding(): void {
  guard?.postMessage(null, []);
}
