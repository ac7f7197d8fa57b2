/** Whether the code in the page produces the run in the page. Only then can its branches be believed. */
import type { RunData } from '../../data/run-data.ts';
import { startEngine, type Ask } from './engine-client.ts';

export type Replay =
  | { readonly kind: 'verified'; readonly words: string; readonly ask: Ask }
  | { readonly kind: 'checking' | 'recording' | 'diverged'; readonly words: string };

export const CHECKING: Replay = {
  kind: 'checking',
  words: 'The page is executing the run again, to compare it with the recording.',
};

/** Executes `run` again with the page's engine. Never rejects. */
export async function verify(run: RunData): Promise<Replay> {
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
        words: `Executed again in this page, the run has the same hash: ${hash}.`,
        ask,
      };
    }
    const words = `In this browser the code gives ${outcome(hash, property)}, but ${outcome(run.hash, recorded)} was recorded.`;
    return { kind: 'diverged', words };
  } catch (error) {
    return { kind: 'recording', words: messageOf(error) };
  }
}

function outcome(hash: string, property: string | null): string {
  return `hash ${hash} (${property ?? 'nothing'} broken)`;
}

/** The words of whatever was thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
