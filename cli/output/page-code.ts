/** The code that goes into the page of a run. */
import { currentSetup } from '../../project/config/under-test.ts';
import type { PageCode } from '../../explorer/code/engine-script.ts';
import { BRANCH_FILE } from '../../explorer/data/protocol.ts';
import { commandsOfRun } from './command-lines.ts';

/** What this command was given: its configuration file and its peer. */
export function codeUnderTest(): PageCode {
  const { config, peer } = currentSetup();
  return {
    config: config?.path,
    peer: peer === null ? undefined : { path: peer.module.path, name: peer.name },
    commands: commandsOfRun(BRANCH_FILE),
  };
}

/** Where the pages of a campaign go, and the code that they hold. */
export interface Pages {
  readonly directory: string;
  readonly code: PageCode | undefined;
}

/** What `--report` and `--no-code` ask for; null: no pages. */
export function pagesOf({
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
