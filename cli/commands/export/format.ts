/** Looks up and prints export formats, for the `export` command and for the stepper. */
import { originOf } from '../../../project/config/under-test.ts';
import { packageVersion } from '../../../lib/node/package-version.ts';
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

/** The text of the export, in parts that each end in a newline. Throws RaftSimError E_USAGE. */
export function exportText(
  recording: AnyRecording,
  format: ExportFormat,
  options: ExportOptions = {},
): Iterable<string> {
  const all = { ...options, version: packageVersion(), peerFile: originOf(recording.peer).file };
  return format.lines?.(recording, all) ?? [format.print(recording, all)];
}
