/** The example's Raft passes on other servers and clients, and its planted bug is found on each. */
import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { run } from '../../api/run.ts';
import { hostRaft } from '../../host/host-raft.ts';
import { leading, sized } from '../tier.ts';
import { writeFiles } from '../write-files.ts';
import { adding, edited, installFrameworks, WITHOUT_EXPRESS } from './programs.ts';

let root;

beforeAll(() => {
  root = installFrameworks();
});

/** Replaces Express by `code`, which passes each request to `handle`. */
const serving = (code) => [
  [WITHOUT_EXPRESS[0], ''],
  [
    /const app =[^]*/,
    `const handle = (route, body) => new Promise((done) => {
      const reply = (status) => ({ status: reply, json: (value) => done([status, value]) });
      ({ vote: onVote, append: onAppend, keys: onClient })[route]({ body, params: { key: 'x' } }, reply(200));
    });
    const port = Number(process.env.PORT);
    ${code}`,
  ],
];

const hono = (server) =>
  serving(`import { Hono } from 'hono'; import { serve } from '${server}';
    const app = new Hono().post('/:route/*', async (context) => {
      const [status, value] = await handle(context.req.param('route'), await context.req.json());
      return context.json(value, status);
    });
    serve({ fetch: app.fetch, port }, restartElectionTimer);`);

const KOA = serving(`import Koa from 'koa';
  new Koa().use(async (context) => {
    const body = JSON.parse(Buffer.concat(await context.req.toArray()));
    [context.status, context.body] = await handle(context.path.split('/')[1], body);
  }).listen(port, restartElectionTimer);`);

const NEST =
  serving(`import { Body, Controller, Injectable, Module, Param, Post, Res } from '@nestjs/common';
  import { NestFactory } from '@nestjs/core';
  @Injectable() class Raft { handle = handle; }
  @Controller() class Routes {
    constructor(private raft: Raft) {}
    @Post([':route', ':route/x']) async post(@Param('route') route, @Body() body, @Res() response) {
      const [status, value] = await this.raft.handle(route, body);
      response.status(status).json(value);
    }
  }
  @Module({ controllers: [Routes], providers: [Raft] }) class App {}
  NestFactory.create(App).then((app) => app.listen(port)).then(restartElectionTimer);`);

const using = (code) => [WITHOUT_EXPRESS, adding(code)];

const BUG = ['if (termAt(index) === entry.term) continue;', ''];

let projects = 0;

function host(edits, main = 'server.ts') {
  const compilerOptions = {
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
    noCheck: true,
    module: 'commonjs',
    target: 'es2022',
    outDir: 'out',
  };
  const cwd = writeFiles(join(root, String(++projects)), {
    'server.ts': edited('server.js', ...edits),
    'adapter.ts': edited('adapter.ts'),
    'tsconfig.json': { compilerOptions, files: ['server.ts'] },
  });
  if (main !== 'server.ts')
    execFileSync(resolve('node_modules/.bin/tsc'), ['--sourceMap'], { cwd });
  return hostRaft({ entry: join(cwd, 'adapter.ts'), main, restarts: false });
}

function firstViolation(peer, seeds) {
  for (let seed = 1; seed <= seeds; seed++) {
    const { verdict, violation } = run(peer, { servers: 3, seed });
    if (verdict !== 'pass') return violation?.property ?? verdict;
  }
  return null;
}

const PROGRAMS = [
  { name: 'Hono with version 1 of its server', edits: hono('hono-node-server-1') },
  { name: 'Hono', edits: hono('@hono/node-server') },
  { name: 'Koa', edits: KOA },
  { name: 'compiled NestJS', edits: NEST, main: 'out/server.js' },
  { name: 'node-fetch 2', edits: using("import fetch from 'node-fetch-2';") },
  { name: 'node-fetch 3', edits: using("import fetch from 'node-fetch';") },
];

test.each(PROGRAMS)('a correct Raft passes on $name', async ({ edits, main }) => {
  expect(firstViolation(await host(edits, main), sized(1))).toBeNull();
});

test.each(leading(PROGRAMS, 1, 1))('its bug is found on $name', async ({ edits, main }) => {
  expect(firstViolation(await host([...edits, BUG], main), 20)).toBe('Acknowledged Kept');
});

test('a program with request, dotenv and four loggers commits', async () => {
  const peer = await host(
    using(`import 'dotenv/config'; import request from 'request';
      import bunyan from 'bunyan'; import log4js from 'log4js'; import pino from 'pino'; import winston from 'winston';
      for (const logger of [
        bunyan.createLogger({ name: 'raft' }), Object.assign(log4js.getLogger(), { level: 'info' }), pino(),
        winston.createLogger({ transports: [new winston.transports.Console(), new winston.transports.File({ filename: 'log' })] }),
      ]) logger.info('started');
      const fetch = (url, { body }) => new Promise((done, fail) =>
        request.post({ url, body, timeout: 250 }, (error, _, text) => error ? fail(error) : done(new Response(text))));`),
  );
  expect(peer.adapterTraits.failedTrial).toBeUndefined();
});

test('NestJS that is not compiled is told to compile', async () => {
  const { failedTrial } = (await host(NEST)).adapterTraits;
  expect(failedTrial.shortfall).toMatch(/`emitDecoratorMetadata`.*`npx tsc --sourceMap`/);
});
