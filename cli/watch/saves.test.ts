import { realpathSync, renameSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Saves } from './saves.ts';
import { eventually, Project } from './testing.ts';

let project: Project;
let root: string;
let saves: Saves;
let saved: string[];

beforeEach(async () => {
  project = new Project({
    'raft.ts': '',
    'tsconfig.json': '{ "extends": "./base" }',
    'base.json': '{}',
    'data.bin': '',
  });
  root = realpathSync(project.cwd);
  saved = [];
  saves = new Saves([root], {
    onSave: (paths) => void saved.push(...paths.map((path) => basename(path))),
    onError: (error) => void saved.push(String(error)),
  });
  await saves.open();
  await sleep(5);
  saves.beginRound();
  await saves.learn({ inputs: [join(root, 'raft.ts')], outputs: [join(root, 'failures')] });
});

afterEach(() => saves.close());

async function expectSaves(...names: string[]): Promise<void> {
  await eventually(() => names.every((name) => saved.includes(name)));
  expect(new Set(saved.splice(0))).toEqual(new Set(names));
}

test('what a round may have written does not end it, but an extended tsconfig does', async () => {
  for (const name of ['data.bin', 'failures/a.json', '.raft.ts.swp', 'base.json'])
    project.write(name, '1');
  await expectSaves('base.json');
  expect(saves.endRound()).toEqual([join(root, 'data.bin')]);
});

test('an output is no save, even if it is named like a source', async () => {
  await saves.learn({ outputs: [join(root, 'report.js')] });
  for (const name of ['report.js', 'raft.ts']) project.write(name, '1');
  await expectSaves('raft.ts');
});

test('between rounds, any file counts', async () => {
  saves.endRound();
  await sleep(20);
  project.write('data.bin', '1');
  await expectSaves('data.bin');
});

test('a build that writes the same bytes again does not end the round', async () => {
  project.write('raft.ts', 'built');
  await expectSaves('raft.ts');
  project.write('raft.ts', 'built');
  project.write('other.ts', '');
  await expectSaves('other.ts');
});

test('an input outside the project counts, also if it was saved during loading or by a rename', async () => {
  await sleep(20);
  const outside = new Project({ 'input.dat': '1' });
  await saves.learn({ inputs: [join(outside.cwd, 'input.dat')] });
  await expectSaves('input.dat');
  outside.write('next', '2');
  renameSync(join(outside.cwd, 'next'), join(outside.cwd, 'input.dat'));
  await expectSaves('input.dat');
});
