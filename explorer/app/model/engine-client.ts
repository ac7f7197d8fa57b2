/**
 * Starts the page's engine and verifies that it reproduces the recorded run. Branches are only
 * trustworthy if it does.
 */
import { unzip } from '../../columns/unpack.ts';
import type { EngineResponse, EngineApi, EngineRequest } from '../../data/protocol.ts';
import type { RunData } from '../../data/run-data.ts';

/** Calls the engine. Rejects with an Error whose message can be shown to the user. */
export type EngineCall = <K extends keyof EngineApi>(
  method: K,
  ...args: Parameters<EngineApi[K]>
) => Promise<ReturnType<EngineApi[K]>>;

/** Starts the compressed script as a worker. Rejects if the code cannot run in a browser. */
async function startEngine(base64: string): Promise<EngineCall> {
  const script = new Blob([await unzip(base64)], { type: 'text/javascript' });
  const worker = new Worker(URL.createObjectURL(script));
  const waiting: { resolve(value: unknown): void; reject(error: Error): void }[] = [];
  let fatalError: Error | null = null;
  const die = (why: string): void => {
    fatalError ??= new Error(`The code cannot run in a browser: ${why}.`);
    worker.terminate();
    for (const each of waiting.splice(0)) each.reject(fatalError);
  };
  worker.addEventListener('error', ({ message }) => die(message || 'its worker did not start'));
  worker.addEventListener('message', ({ data }: MessageEvent<EngineResponse>) => {
    if ('fatal' in data) die(data.fatal);
    else if ('refused' in data) waiting.shift()?.reject(new Error(data.refused));
    else waiting.shift()?.resolve(data.value);
  });
  const answer = <T>(): Promise<T> =>
    new Promise((resolve, reject) => {
      if (fatalError === null) waiting.push({ resolve, reject });
      else reject(fatalError);
    });
  await answer();
  return (method, ...args) => {
    worker.postMessage({ method, args } satisfies EngineRequest, []);
    return answer();
  };
}

export type Replay =
  | { readonly kind: 'verified'; readonly words: string; readonly ask: EngineCall }
  | { readonly kind: 'checking' | 'recording' | 'diverged'; readonly words: string };

export const CHECKING: Replay = {
  kind: 'checking',
  words: 'The page is replaying the run to compare it with the recording.',
};

/** Replays `run` in the page's engine and compares the result. Never rejects. */
export async function verifyReplay(run: RunData): Promise<Replay> {
  const element = document.querySelector<HTMLElement>('#engine');
  const why = element?.dataset['why'];
  if (why !== undefined) return { kind: 'recording', words: why };
  try {
    const ask = await startEngine(element?.textContent ?? '');
    const { hash, property } = await ask('replay');
    const recorded = run.violation?.property ?? null;
    if (hash === run.hash && property === recorded) {
      return {
        kind: 'verified',
        words: `The replay in this page has the recorded hash: ${hash}.`,
        ask,
      };
    }
    const words = `In this browser the code gives ${outcome(hash, property)}, but ${outcome(run.hash, recorded)} was recorded.`;
    return { kind: 'diverged', words };
  } catch (error) {
    return { kind: 'recording', words: errorMessage(error) };
  }
}

function outcome(hash: string, property: string | null): string {
  return `hash ${hash} (${property === null ? 'no violation' : `${property} violated`})`;
}

export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
