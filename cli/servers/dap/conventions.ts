/** How an editor writes lines, columns and paths, as its `initialize` request declares. */
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { DebugProtocol as Dap } from '@vscode/debugprotocol';

export interface Conventions {
  /** The number of the first line of a file: 0 or 1. */
  readonly firstLine: number;
  /** The number of the first column of a line: 0 or 1. */
  readonly firstColumn: number;
  /** Converts a path to the editor's form. */
  readonly fromPath: (path: string) => string;
  /** The inverse. A URI that names no local file is returned as it is, and matches no source. */
  readonly toPath: (text: string) => string;
}

export function conventionsOf(editor: Partial<Dap.InitializeRequestArguments>): Conventions {
  const { linesStartAt1, columnsStartAt1, pathFormat } = editor;
  return {
    firstLine: linesStartAt1 === false ? 0 : 1,
    firstColumn: columnsStartAt1 === false ? 0 : 1,
    fromPath: (path) => (pathFormat === 'uri' ? pathToFileURL(path).href : path),
    toPath,
  };
}

function toPath(text: string): string {
  if (!text.startsWith('file:')) return text;
  try {
    return fileURLToPath(text);
  } catch {
    return text;
  }
}
