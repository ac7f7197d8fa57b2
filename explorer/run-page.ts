/** The page of one run: what is told of it, its payload, and the program that shows it. */
import type { Recording } from '../record/recording.ts';
import type { PeerMessage } from '../contract/peer.ts';
import { formatSeed } from '../sim/random/choose.ts';
import type { Story } from '../record/counterexample/story.ts';
import { loadApp } from './bundle.ts';
import { explorerPage } from './page.ts';
import { packRun } from './payload.ts';
import type { RunData } from './data/run-data.ts';
import { storyOf } from './run-story.ts';
import { engineScript, type PageCode } from './code/engine-script.ts';
import { zipped } from './columns/zip.ts';
import { argumentsOf } from '../lib/arguments.ts';

/** Longer runs would take more memory than there is: some 5 kB an event while the page is made. */
export const MOST_EVENTS = 1_000_000;

export interface PageOptions {
  /** Command lines that lead to the run, which the page offers to copy. Default: none. */
  readonly commands?: RunData['commands'];
  /** The story of the same schedule, if it has been told already. */
  readonly story?: Story | undefined;
  /** Where the page of a failing run opens. Default: at the cause. */
  readonly opensAt?: RunData['opensAt'];
  /** The code to put into the page, so that it can run branches; `{}` for a built-in scenario. Default: none. */
  readonly code?: PageCode | undefined;
}

/** The text of the file. The same run gives the same text with the same version of Node. */
export async function runPage<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  { commands = [], story, opensAt = 'cause', code }: PageOptions = {},
): Promise<string> {
  argumentsOf('runPage').recording('recording', recording);
  const payload = zipped(
    packRun(recording, { story: storyOf(recording, story), commands, opensAt }),
  );
  const [app, engine] = await Promise.all([loadApp(), engineScript(recording, code)]);
  return explorerPage({ title: titleOf(recording), payload, app, engine });
}

/** `Election Safety broken: canary, seed 2, 5 servers`. */
function titleOf<S, M extends PeerMessage>({ violation, schedule, size }: Recording<S, M>): string {
  const { scenario, seed } = schedule;
  const run = `${scenario}, seed ${formatSeed(seed)}, ${size} server${size === 1 ? '' : 's'}`;
  return violation === null ? run : `${violation.property} broken: ${run}`;
}
