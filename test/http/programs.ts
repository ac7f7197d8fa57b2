/** Variants of the example in examples/express, for tests. */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { hostRaft, type HostedPeer } from '../../host/host-raft.ts';
import type { HostOptions } from '../../host/class/host-options.ts';
import { sharedFolder } from '../shared-folder.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeFiles, type Files } from '../write-files.ts';

export type Edit = readonly [old: string | RegExp, replacement: string];

/** A file of the example with changes. Throws Error if one does not apply. */
export function edited(name: string, ...edits: readonly Edit[]): string {
  return edits.reduce(
    (text, [old, replacement]) => {
      const next = text.replace(old, replacement);
      if (next === text) throw new Error(`${name} lacks ${String(old)}`);
      return next;
    },
    readFileSync(`examples/express/${name}`, 'utf8'),
  );
}

/** Replaces Express by a few lines on `node:http`, which start several times faster. */
export const WITHOUT_EXPRESS: Edit = [
  "import express from 'express';",
  `import http from 'node:http';
  const express = Object.assign(() => {
    const routes = new Map();
    const server = http.createServer((request, response) => request.on('data', (data) => {
      response.status = (statusCode) => Object.assign(response, { statusCode });
      response.json = (value) => response.end(JSON.stringify(value));
      const [, route, key] = request.url.split('/');
      if (routes.has(route)) routes.get(route)({ body: JSON.parse(data), params: { key } }, response);
      else response.status(404).json('no such route');
    }));
    return Object.assign(server, { use() {}, post: (path, handler) => routes.set(path.split('/')[1], handler) });
  }, { json() {} });`,
];

/** Adds code before the example creates its server. */
export const adding = (code: string): Edit => ['const app =', `${code}\n$&`];

/** Makes the example keep its state in a file that it replaces but never syncs, which survives only kills. */
export const STORING: readonly Edit[] = [
  adding(`import fs from 'node:fs';
    function save() { fs.writeFileSync('new', JSON.stringify([term, votedFor, log])); fs.renameSync('new', 'state'); }
    if (fs.existsSync('state')) [term, votedFor, log] = JSON.parse(fs.readFileSync('state'));`),
  ['const log', 'let log'],
  [
    /const voters = |clearTimeout\(timer\);\s+timer = setTimeout\(send|commitUpTo\(Math|response.json\(\{ term, granted|for \(const response/g,
    'save(); $&',
  ],
];

/** After {@link STORING}, this syncs the file and its directory. */
export const SYNCING: Edit = [
  "); fs.renameSync('new', 'state');",
  ", { flush: true }); fs.renameSync('new', 'state'); const folder = fs.openSync('.'); fs.fsyncSync(folder); fs.closeSync(folder);",
];

/** Returns a new folder with the packages of frameworks/. It also finds those of the checkout. */
export function installFrameworks(): string {
  const shared = sharedFolder('frameworks', (root) => {
    symlinkSync(resolve('node_modules'), join(root, 'node_modules'));
    const cwd = join(root, 'frameworks');
    cpSync('test/http/frameworks', cwd, { recursive: true });
    execFileSync('npm', ['ci', '--ignore-scripts', '--prefer-offline', '--loglevel=error'], {
      cwd,
    });
  });
  return join(shared, 'frameworks');
}

export interface Variant {
  readonly server?: readonly Edit[];
  readonly adapter?: readonly Edit[];
  readonly files?: Files;
  readonly options?: Partial<HostOptions>;
}

export function optionsOf({ server = [], adapter = [], files, options }: Variant): HostOptions {
  const root = temporaryFolder();
  symlinkSync(resolve('node_modules'), join(root, 'node_modules'));
  const folder = writeFiles(join(root, 'project'), {
    'server.js': edited('server.js', WITHOUT_EXPRESS, ...server),
    'adapter.ts': edited('adapter.ts', ...adapter),
    ...files,
  });
  return { entry: join(folder, 'adapter.ts'), main: 'server.js', restarts: false, ...options };
}

export const hostVariant = (variant: Variant): Promise<HostedPeer> => hostRaft(optionsOf(variant));
