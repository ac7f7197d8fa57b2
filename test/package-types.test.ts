import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';

interface Manifest {
  readonly exports: Readonly<Record<string, { readonly types?: string }>>;
  readonly typesVersions: unknown;
}

test('every subpath has types for `moduleResolution: node`, which ignores `exports`', () => {
  const { exports, typesVersions } = JSON.parse(readFileSync('package.json', 'utf8')) as Manifest;
  const subpaths = Object.entries(exports).flatMap(([path, { types }]) =>
    path === '.' || types === undefined ? [] : [[path.slice('./'.length), [types]]],
  );
  expect(typesVersions).toEqual({ '*': Object.fromEntries(subpaths) });
});
