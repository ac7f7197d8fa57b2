import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { digestSources } from './source-digest.ts';

const LF = "export const a = 'é';\nexport const b = 2;\n";
const CRLF = LF.replaceAll('\n', '\r\n');

function digestsOf(text: string): ReturnType<typeof digestSources> {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'peer.ts'), text);
  return digestSources(folder, ['peer.ts']);
}

/** The digest of released versions. */
function released(text: string): string {
  return createHash('sha256').update(`peer.ts\0${text}`).digest('hex').slice(0, 16);
}

test('line ends and a byte order mark do not change the digest of a peer', () => {
  for (const text of [LF, CRLF, `\u{feff}${CRLF}`, LF.replace('\n', '\r\n')]) {
    const { code, formerCodes } = digestsOf(text);
    expect([code, formerCodes]).toEqual([released(LF), expect.arrayContaining([released(text)])]);
  }
  expect(digestsOf(LF).formerCodes).toContain(released(CRLF));
  expect(digestsOf(LF.replace('2', '3')).code).not.toBe(released(LF));
});
