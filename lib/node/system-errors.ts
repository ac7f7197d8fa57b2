import { getSystemErrorMap } from 'node:util';
import { systemErrorCode } from '../errors.ts';

/** For these errors, the system's own words do not say what is wrong with the path. */
const CLEARER: Readonly<Record<string, string>> = {
  ENOTDIR: 'a file where a directory should be',
  EEXIST: 'a file where a directory should be',
  EISDIR: 'a directory where a file should be',
};

/** Describes an operating system error, such as `EACCES (permission denied)`, without its path. */
export function describeSystemError(error: unknown): string {
  const code = systemErrorCode(error);
  const words = new Map([...getSystemErrorMap().values(), ...Object.entries(CLEARER)]).get(code);
  return words === undefined ? code : `${code} (${words})`;
}
