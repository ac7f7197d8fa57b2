/** Reads the commands of a workflow that `init` wrote. */

export interface Step {
  readonly command: string;
  /** Relative to the root of the repository. */
  readonly directory: string;
  /** Without one, GitHub skips the step after a failure. */
  readonly condition: string | undefined;
}

const unquoted = (text: string): string => (text.startsWith('"') ? JSON.parse(text) : text);

export function stepsOf(workflow: string): Step[] {
  const [, usual = '.'] = /defaults:\n +run:\n +working-directory: (.*)/.exec(workflow) ?? [];
  return Array.from(
    workflow.matchAll(/^ +- run: (.*)(?:\n +working-directory: (.*))?(?:\n +if: (.*))?/gm),
    ([, command, directory = usual, condition]) => ({
      command: command!,
      directory: unquoted(directory),
      condition,
    }),
  );
}
