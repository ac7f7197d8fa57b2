/** Each member of Node's modules, classes and globals exists in a program's realm, or is a gap that it names. */
import { execFileSync } from 'node:child_process';
import http from 'node:http';
import { builtinModules } from 'node:module';
import net from 'node:net';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { bundleGuest } from '../../host/bundle/bundle.ts';
import { missingNames } from '../../host/bundle/missing-names.ts';
import { nodeRealms } from '../../host/realm/node-realm.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeFiles } from '../write-files.ts';

/** A program sees this version in `process.version`. */
const PINNED = 'node@20.19.0';

/** These members are undefined, and host/realm/program.ts says so. */
const DIFFERENCES = [
  /\[nodejs\.(?:event_target|internal|rejection|stream|util\.inspect)/,
  /(?:console|crypto|globalThis|performance)\.\[Symbol\.toStringTag\]/,
  /^(?:buffer\.SlowBuffer\.prototype\.|globalThis\.global$|module\._)/,
];

/** Node warns when `sys` or `wasi` is loaded. */
const MODULES = builtinModules.filter((name) => !/^_|:|^(?:sys|wasi)$/.test(name));
const PRELUDE = `const members = require(${JSON.stringify(resolve('test/http/members.cjs'))});
  const roots = { globalThis, ${MODULES.map((name) => `'${name}': require('${name}')`).join()} };`;

/** Returns the members of the pinned version. A gap is named only if the running version has it too. */
function listMembers() {
  const cwd = writeFiles(temporaryFolder(), {
    'list.cjs': `${PRELUDE} console.log(JSON.stringify(members.list(roots)));`,
  });
  const list = (program, ...args) =>
    JSON.parse(
      execFileSync(program, [...args, 'list.cjs'], { cwd, encoding: 'utf8', stdio: 'pipe' }),
    );
  const running = new Set(list(process.execPath).map(String));
  return list('npx', '-y', '-p', PINNED, '--', 'node').filter((path) => running.has(String(path)));
}

/** Reading the state of a connection is no test for a feature, so such a getter must exist. */
function isState(path) {
  const [module, name, part, member] = path.split('.');
  let owner = part === 'prototype' && { http, net }[module]?.[name].prototype;
  while (owner && !Object.hasOwn(owner, member)) owner = Object.getPrototypeOf(owner);
  return Boolean(owner) && 'get' in Object.getOwnPropertyDescriptor(owner, member);
}

async function findSilent(paths) {
  const folder = writeFiles(temporaryFolder(), {
    'adapter.js': 'export default ({ launch }) => launch({ address: (n) => `localhost:${n}` });',
    'paths.json': JSON.stringify(paths),
    'main.cjs': `${PRELUDE} const { http } = roots;
      const server = http.createServer((request, response) => {
        const instances = [server, request, response, client, request.socket, new AbortController(),
          AbortSignal.abort(), new Event('a'), new Request('http://a'), new Response(),
          new roots.string_decoder.StringDecoder(), new TextDecoder(), new TextEncoder()];
        console.log('Only the reads from here on count.');
        console.log(JSON.stringify(members.findSilent(roots, instances, require('./paths.json'))));
      }).listen(80);
      const client = http.get('http://localhost');`,
  });
  const bundle = await bundleGuest(
    join(folder, 'adapter.js'),
    {},
    { main: join(folder, 'main.cjs') },
  );
  const { hook } = missingNames(bundle);
  const missing = (question, path, stack) => {
    if (question !== 'read') return hook(question, path, stack);
    // oxlint-disable-next-line typescript/only-throw-error -- the realm has other classes of errors
    if (printed.length > 0 && !isState(path)) throw 'gap';
    return 'tested';
  };
  const [printed, failures] = [[], []];
  const realm = nodeRealms(bundle, true, { missing }).create({
    print: ([text]) => printed.push(text),
    fail: ({ stack }) => failures.push(stack),
    nowMs: () => 0,
  });
  realm.ask({ kind: 'start', id: 1, peers: [1], options: {}, isTyped: true, startedMs: 0 });
  realm.ask({ kind: 'immediates' });
  expect(failures).toEqual([]);
  return JSON.parse(printed[1]).map((path) => path.join('.'));
}

test('no member of Node is silently undefined', async () => {
  const paths = listMembers();
  expect(paths).toContainEqual(['globalThis', 'AbortSignal', 'prototype', '[Symbol.toStringTag]']);
  const silent = await findSilent([...paths, ['util', 'notInNode']]);
  expect(silent.filter((path) => !DIFFERENCES.some((each) => each.test(path)))).toEqual([
    'util.notInNode',
  ]);
});
