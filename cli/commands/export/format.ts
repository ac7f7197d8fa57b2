/** Looks up and prints export formats, for the `export` command and for the stepper. */
import { packageVersion } from '../../../project/files/package-version.ts';
import {
  allExports,
  exportNamed,
  type AnyRecording,
  type ExportFormat,
  type ExportOptions,
} from '../../../record/exports/index.ts';
import { didYouMean } from '../../../lib/errors.ts';
import { usage } from '../../options/parse.ts';

/** The format of this name. Throws RaftSimError E_USAGE. */
export function parseFormat(name: string): ExportFormat {
  const format = exportNamed(name);
  if (format !== undefined) return format;
  const names = allExports().map((each) => each.name);
  throw usage('export', name, `one of ${names.join(', ')}`, didYouMean(name, names));
}

/** The text of the export. Throws RaftSimError E_USAGE. */
export function exportText(
  recording: AnyRecording,
  format: ExportFormat,
  options: ExportOptions = {},
): string {
  return format.print(recording, { ...options, version: packageVersion() });
}
