/** Reads the manual's pages and the commands on them. */
import { readdirSync, readFileSync } from 'node:fs';

export const read = (page: string): string => readFileSync(page, 'utf8');

function pagesIn(folder: string): string[] {
  const names = readdirSync(folder).filter((name) => name.endsWith('.md'));
  return names.map((name) => (folder === '.' ? name : `${folder}/${name}`));
}

/** Paths from the root of the repository, without the generated pages of bugs. */
export const PAGES: readonly string[] = ['.', 'docs', 'docs/reference'].flatMap(pagesIn);

export interface DocumentedCommand {
  readonly command: string;
  /** The `text` block directly below the command: an excerpt of its output. */
  readonly shown: string | null;
}

/** The commands of all `sh` blocks in `text`, in order. */
export function commandsIn(text: string): readonly DocumentedCommand[] {
  const blocks = text.matchAll(/```sh\n([\s\S]*?)```(?:\n\n```text\n([\s\S]*?)```)?/g);
  return [...blocks].flatMap(([, commands, output]) => {
    const lines = commands!.split('\n').filter((line) => line.trim() !== '');
    return lines.map((command, i) => {
      // stepper.test.ts compares the sessions of the stepper.
      const isShown =
        i === lines.length - 1 && output !== undefined && !STEPPER_PROMPT.test(output);
      return { command, shown: isShown ? output.trimEnd() : null };
    });
  });
}

export const STEPPER_PROMPT = /^(?:branch \d+ )?(?:before #\d+|at the end)> (.*)/;
