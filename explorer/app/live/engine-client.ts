/** The page's end of the talk with its engine. */
import { unzipped } from '../../columns/unzip.ts';
import type { Answer, EngineApi, Question } from '../../data/protocol.ts';

/** Rejects with an Error whose message is for the reader. */
export type Ask = <K extends keyof EngineApi>(
  method: K,
  ...args: Parameters<EngineApi[K]>
) => Promise<ReturnType<EngineApi[K]>>;

/** Starts the zipped script as a worker. Rejects if the code does not run here. */
export async function startEngine(base64: string): Promise<Ask> {
  const script = new Blob([await unzipped(base64)], { type: 'text/javascript' });
  const worker = new Worker(URL.createObjectURL(script));
  const waiting: { resolve(value: unknown): void; reject(error: Error): void }[] = [];
  let death: Error | null = null;
  const die = (why: string): void => {
    death ??= new Error(`The code does not run in a browser: ${why}.`);
    worker.terminate();
    for (const each of waiting.splice(0)) each.reject(death);
  };
  worker.addEventListener('error', ({ message }) => die(message || 'its worker did not start'));
  worker.addEventListener('message', ({ data }: MessageEvent<Answer>) => {
    if ('fatal' in data) die(data.fatal);
    else if ('refused' in data) waiting.shift()?.reject(new Error(data.refused));
    else waiting.shift()?.resolve(data.value);
  });
  const answer = <T>(): Promise<T> =>
    new Promise((resolve, reject) => {
      if (death === null) waiting.push({ resolve, reject });
      else reject(death);
    });
  await answer();
  return (method, ...args) => {
    worker.postMessage({ method, args } satisfies Question, []);
    return answer();
  };
}
