/** The help of `export`. It lists the formats, which no other command should have to load. */
import { allExports } from '../../../record/exports/index.ts';
import { filled } from '../../options/filled.ts';
import { invocation } from '../../terminal/format.ts';

const command = invocation();

export const EXPORT_HELP = filled(`
Formats
${allExports()
  .map(({ name, description }) => `  ${name.padEnd(10)}  ${description}`)
  .join('\n')}

FILE is a schedule file or a trace. The run is repeated; a run that differs from the trace is an error. The same run gives
the same bytes everywhere. See docs/exports.md for what each format is good for.

Examples
  ${command} export trace 42 -o run.jsonl
  ${command} export perfetto 2 --scenario canary --time virtual -o run.json
  ${command} export shiviz run.jsonl --from 100 --to 300`);
