/** The package is installed inside users' Go modules, where `go vet ./...` must not reach it. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';

const { files } = JSON.parse(readFileSync('package.json', 'utf8')) as { files: string[] };

function hasModule(folder: string): boolean {
  return folder !== '.' && (existsSync(join(folder, 'go.mod')) || hasModule(dirname(folder)));
}

test('every shipped Go file is below a go.mod of its own', () => {
  const sources = files
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isDirectory())
    .flatMap((path) =>
      readdirSync(path, { recursive: true, encoding: 'utf8' }).map((name) => join(path, name)),
    )
    .filter((path) => path.endsWith('.go') && !path.includes('node_modules'));
  expect(sources.length).toBeGreaterThan(50);
  expect(sources.filter((path) => !hasModule(dirname(path)))).toEqual([]);
});
