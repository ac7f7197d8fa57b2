/** Selects the user's code that is embedded in explorer pages. */
import { currentSetup } from '../../project/config/under-test.ts';
import type { PageCode } from '../../explorer/code/engine-script.ts';
import { BRANCH_FILE } from '../../explorer/data/protocol.ts';
import { commandsOfRun } from './command-lines.ts';

/** The configuration file and the peer that this command was given. */
export function codeUnderTest(): PageCode {
  const { config, peer } = currentSetup();
  return {
    config: config?.path,
    peer: peer === null ? undefined : { path: peer.module.path, name: peer.name },
    commands: commandsOfRun(BRANCH_FILE),
  };
}

/** The directory for a campaign's pages, and the code to embed in them. */
export interface Pages {
  readonly directory: string;
  readonly code: PageCode | undefined;
}

/** Reads `--report` and `--no-code`. Returns null if no pages are wanted. */
export function toPages({
  report,
  code,
}: {
  readonly report?: string;
  readonly code?: boolean;
}): Pages | null {
  return report === undefined
    ? null
    : { directory: report, code: code === false ? undefined : codeUnderTest() };
}
