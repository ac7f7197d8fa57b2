/** Identifies the user's code, so that a stored file can tell whether it has changed. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';

/** Sources whose meaning does not depend on line ends or a byte order mark. */
const CODE_FILE = /\.(?:[cm]?[jt]sx?|json)$/;

/**
 * Returns the digests of `UserModule` for `sources`, which are relative to `directory`. Throws
 * system errors.
 */
export function digestSources(
  directory: string,
  sources: readonly string[],
): { readonly code: string; readonly formerCodes: readonly string[] } {
  // Latin-1 maps bytes to characters and back without loss.
  const texts = sources.map((source) => readFileSync(resolve(directory, source), 'latin1'));
  const digest = (convert: (text: string) => string): string => {
    const hash = createHash('sha256');
    sources.forEach((source, i) => {
      const text = CODE_FILE.test(source) ? convert(texts[i]!) : texts[i]!;
      hash.update(`${source}\0`).update(text, 'latin1');
    });
    return hash.digest('hex').slice(0, 16);
  };
  return {
    code: digest((text) => text.replace(/^\xef\xbb\xbf/, '').replaceAll('\r\n', '\n')),
    formerCodes: [digest((text) => text), digest((text) => text.replaceAll(/\r?\n/g, '\r\n'))],
  };
}
