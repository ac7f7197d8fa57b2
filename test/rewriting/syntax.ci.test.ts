/** Every rewrite of a user's code must leave its results as they are in plain Node. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { transformSync } from '@swc/core';
import { temporaryFolder } from '../temporary-folder.ts';
import { leading } from '../tier.ts';
import { CORPUS } from './corpus.ts';
import { asClass, asPurePeer, inNode } from './testing.ts';

const folder = temporaryFolder();

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/** Node cannot run all of TypeScript, so a compiler other than ours translates it. */
function expectedOf(name: string, text: string): unknown {
  if (!name.endsWith('.ts')) return inNode(join(folder, name));
  const { code } = transformSync(text, {
    swcrc: false,
    jsc: {
      parser: { syntax: 'typescript', decorators: true },
      transform: { decoratorVersion: '2022-03' },
      target: 'es2022',
    },
  });
  return inNode(write(`${name}.mjs`, code));
}

describe.each(leading(Object.entries(CORPUS), 2, 8))('%s', (name, text) => {
  const file = write(name, text);
  let expected: unknown;

  test('runs as a class', async () => {
    expected ??= expectedOf(name, text);
    expect(await asClass(file)).toEqual(Array(4).fill(expected));
  });

  // A pure peer is bundled into one ES module, all of which is strict.
  if (name.startsWith('sloppy')) return;

  test('runs as a pure peer', async () => {
    expected ??= expectedOf(name, text);
    expect(await asPurePeer(file)).toEqual(Array(4).fill(expected));
  });
});
