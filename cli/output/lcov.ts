/** Prints the coverage of the user's code as an lcov tracefile. Each count is 1 or 0. */
import type { MeasuredBlock, MeasuredFile } from '../../campaign/coverage/code.ts';

export function formatLcov(files: readonly MeasuredFile[]): string {
  return files.flatMap((file) => recordOf(file).map((line) => `${line}\n`)).join('');
}

function recordOf({ file, blocks, lines }: MeasuredFile): string[] {
  const names = new Set<string>();
  const functions = blocks
    .filter(({ kind }) => kind === 'function' || kind === 'unreferenced')
    .map(({ name, line, hasRun }, at) => {
      // A name must be unique in its file.
      const plain = /^[\w$]+$/.test(name) ? name : '(anonymous)';
      const unique = names.has(plain) ? `${plain}_${at}` : plain;
      names.add(plain);
      return { name: unique, line, hasRun };
    });
  const branches = armsByDecision(blocks).flatMap((arms, number) => {
    // Readers show a branch only on a line that has a statement.
    const near = [arms[0]!.decision!.line, ...arms.flatMap((arm) => arm.lines)];
    const line = near.find((each) => lines.has(each));
    if (line === undefined) return [];
    return arms.map(({ hasRun }, at) => ({ place: `${line},${number},${at}`, hasRun }));
  });
  return [
    'TN:',
    `SF:${file}`,
    ...functions.map(({ name, line }) => `FN:${line},${name}`),
    ...functions.map(({ name, hasRun }) => `FNDA:${Number(hasRun)},${name}`),
    ...totals(
      'FN',
      functions.map(({ hasRun }) => hasRun),
    ),
    ...branches.map(({ place, hasRun }) => `BRDA:${place},${Number(hasRun)}`),
    ...totals(
      'BR',
      branches.map(({ hasRun }) => hasRun),
    ),
    ...Array.from(lines, ([line, hasRun]) => `DA:${line},${Number(hasRun)}`),
    ...totals('L', [...lines.values()]),
    'end_of_record',
  ];
}

/** As in Istanbul's reports, loops and `catch` are no branches. An implicit arm comes last. */
function armsByDecision(blocks: readonly MeasuredBlock[]): MeasuredBlock[][] {
  const arms = blocks.filter(({ decision }) => decision !== undefined);
  return [...Map.groupBy(arms, ({ decision }) => decision!.id).values()];
}

/** How many were found and how many were hit. */
function totals(tag: string, all: readonly boolean[]): string[] {
  return [`${tag}F:${all.length}`, `${tag}H:${all.filter(Boolean).length}`];
}
