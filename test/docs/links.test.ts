/** The manual must work in the installed package, which has only the files that package.json lists. */
import { existsSync, globSync, readdirSync } from 'node:fs';
import { posix } from 'node:path';
import { expect, test } from '@jest/globals';
import { PAGES, read } from './pages.ts';

const files: string[] = JSON.parse(read('package.json')).files;
const isShipped = (path: string) =>
  ['README.md', 'LICENSE', ...files].some((entry) => `${path}/`.startsWith(`${entry}/`));

const LIBRARY_BUGS = ['examples/etcd/bugs', 'examples/hashicorp/bugs'];
const BESIDE_CODE = globSync(['{examples,lab/examples}/**/README.md', 'host/go/README.md'], {
  exclude: ['**/node_modules'],
});
const ALL = [...PAGES, ...globSync('docs/bugs/*.md'), ...BESIDE_CODE];

const prose = (page: string) => read(page).replaceAll(/^```[\s\S]*?^```/gm, '');

function anchorsIn(page: string) {
  return [...prose(page).matchAll(/^#+ (.*)/gm)].map(([, heading]) =>
    heading!
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

test('every relative link leads to a file of the package, and to one of its headings', () => {
  const links = ALL.flatMap((page) =>
    [
      ...prose(page)
        .replaceAll(/`[^`\n]*`/g, '')
        .matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)/g),
    ].map(([, file, anchor]) => {
      const path = file === '' ? page : posix.join(posix.dirname(page), file!);
      return { page, path, anchor };
    }),
  );
  expect(links.length).toBeGreaterThan(100);
  const dead = links.filter(
    ({ path, anchor }) =>
      !isShipped(path) ||
      !existsSync(path) ||
      (anchor !== undefined && !anchorsIn(path).includes(anchor)),
  );
  expect(dead).toEqual([]);
});

test('the source paths that pages name exist', () => {
  const folders = readdirSync('.').filter((name) => !/^(?:dist|failures|node_modules)$/.test(name));
  const paths = [...PAGES, 'test/README.md', 'tools/README.md']
    .flatMap((page) => [...prose(page).matchAll(/`([a-z]+\/[\w./-]*)`/g)].map(([, path]) => path!))
    .filter((path) => folders.includes(path.split('/')[0]!));
  expect(paths.length).toBeGreaterThan(30);
  expect(paths.filter((path) => !existsSync(path))).toEqual([]);
});

test.each(LIBRARY_BUGS)('the table in %s has one row for each schedule', (folder) => {
  const rows = [...read(`${folder}/README.md`).matchAll(/^\| `([\w-]+)`/gm)];
  const schedules = readdirSync(folder).filter((name) => name.endsWith('.json'));
  expect(rows.map(([, name]) => `${name}.json`).toSorted()).toEqual(schedules.toSorted());
});
