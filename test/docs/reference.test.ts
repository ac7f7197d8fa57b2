// @isolated: the generated tables must not include what other tests register.
import { expect, test } from '@jest/globals';
import { generatedSections, withSection } from '../../tools/reference.ts';
import { read } from './pages.ts';

const unpadded = (page: string) => page.replaceAll(/ +/g, ' ').replaceAll(/-{3,}/g, '---');

test('the tables of commands and checks are current (npm run docs:reference)', async () => {
  const sections = await generatedSections();
  expect(sections.size).toBe(2);
  for (const [path, section] of sections) {
    expect(unpadded(read(path))).toBe(unpadded(withSection(read(path), section)));
  }
});

test('every name of the main API is exported', () => {
  // The report has a namespace per entry point, and CI keeps it equal to the declarations.
  const report = read('test/compatibility/api-report.txt');
  const rows = [...read('docs/reference/api.md').matchAll(/^\| `(raft-sim[\w/]*)` +\|([^|]*)\|/gm)];
  expect(rows.length).toBeGreaterThan(12);
  const missing = rows.flatMap(([, entry, names]) => {
    const namespace = `declare namespace ${entry!.replaceAll(/\W/g, '_')} {`;
    const exported = report
      .split(namespace)[1]!
      .split('}')[0]!
      .match(/\w+(?=,?\n)/g)!;
    return names!.match(/\w+/g)!.filter((name) => !exported.includes(name));
  });
  expect(missing).toEqual([]);
});
