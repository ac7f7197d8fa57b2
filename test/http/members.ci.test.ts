/** Compares the members of the running Node's modules, classes and globals with those of a program's realm. */
import { execFileSync } from 'node:child_process';
import http from 'node:http';
import { builtinModules } from 'node:module';
import net from 'node:net';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { bundleGuest } from '../../host/bundle/bundle.ts';
import { missingNames } from '../../host/bundle/missing-names.ts';
import { nodeRealms } from '../../host/realm/node-realm.ts';
import { OpenFiles } from '../../sim/files/open-files.ts';
import { Volume } from '../../sim/files/volume.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeFiles } from '../write-files.ts';

/** These members are undefined, and host/realm/program.ts says so. */
const UNDEFINED = [
  /\[nodejs\.(?:event_target|internal|rejection|stream|util\.inspect|webstream)/,
  /\[(?:Stream\.toAsyncStreamable\]|undici\.)|\.(?:isFileHandle|writeKnownBuffer)$/,
  /^(?:http2|os|zlib)\.constants\./,
  /(?:console|crypto|globalThis|performance)\.\[Symbol\.toStringTag\]/,
  /^(?:globalThis\.global$|module\._)/,
];

/** Only a realm has these members. No version of Node has documented them, so no program relies on them. */
const ADDED = [
  // The marks of an ES module.
  /\.default$|^[^.]+(?:\.EventEmitter)?\.\[Symbol\.toStringTag\]$/,
  // The workings of the realm.
  /^globalThis\.(?:raftSim|Promise\.prototype\.toJSON$)/,
  /^http\.\w+\.prototype\.(?:addHeaders|requireUnsent|transmit)$/,
  /^net\.(?:complete|ignore|Socket\.prototype\.onSetTimeout|UNBUFFERED)$/,
  /^unexported\.(?:FileHandle\.run|Timeout\.idOf)$/,
  // The workings of its packages.
  /\.(?:abortReason|fillLast|TYPED_ARRAY_SUPPORT)$/,
];

/** Node warns when `sys` or `wasi` is loaded. */
const MODULES = builtinModules.filter((name) => !/^_|:|^(?:sys|wasi)$/.test(name));

/** Writes a program that prints `report`, which is an expression of `roots`, `instances` and `paths`. */
const writeProgram = (report, paths) =>
  writeFiles(temporaryFolder(), {
    'adapter.js': 'export default ({ launch }) => launch({ address: (n) => `localhost:${n}` });',
    'paths.json': JSON.stringify(paths),
    'main.cjs': `const members = require(${JSON.stringify(resolve('test/http/members.cjs'))});
      const roots = { globalThis, ${MODULES.map((name) => `'${name}': require('${name}')`).join()} };
      const paths = require('./paths.json');
      members.withInstances(roots, (instances) => {
        console.log('Only the reads from here on count.');
        console.log(JSON.stringify(${report}));
      });`,
  });

function inNode(report, paths = []) {
  const options = { cwd: writeProgram(report, paths), encoding: 'utf8', stdio: 'pipe' };
  return JSON.parse(execFileSync(process.execPath, ['main.cjs'], options).split('\n')[1]);
}

/** Reading the state of a connection is no test for a feature, so such a getter must exist. */
function isState(path) {
  // Packages that support several versions of Node do test for this one.
  if (path === 'http.IncomingMessage.prototype.signal') return false;
  const [module, name, part, member] = path.split('.');
  let owner = part === 'prototype' && { http, net }[module]?.[name].prototype;
  while (owner && !Object.hasOwn(owner, member)) owner = Object.getPrototypeOf(owner);
  return Boolean(owner) && 'get' in Object.getOwnPropertyDescriptor(owner, member);
}

async function inRealm(report, paths = []) {
  const folder = writeProgram(report, paths);
  const bundle = await bundleGuest(
    join(folder, 'adapter.js'),
    {},
    { main: join(folder, 'main.cjs') },
  );
  const { hook } = missingNames(bundle);
  const missing = (question, path, stack) => {
    if (question !== 'read') return hook(question, path, stack);
    // oxlint-disable-next-line typescript/only-throw-error -- the realm has other classes of errors
    if (printed.length > 0 && paths.length > 0 && !isState(path)) throw 'gap';
    return 'tested';
  };
  const [printed, failures, returned] = [[], [], []];
  const files = new OpenFiles(new Volume());
  const realm = nodeRealms(bundle, true, { missing }).create({
    print: ([text]) => printed.push(text),
    fail: ({ stack }) => failures.push(stack),
    nowMs: () => 0,
    setTimer() {},
    clearTimer() {},
    files: {
      site() {},
      call: (call) => files.call(call).result,
      begin: (id, call) => returned.push({ kind: 'returned', id, result: files.call(call).result }),
    },
  });
  realm.ask({ kind: 'start', id: 1, peers: [1], options: {}, isTyped: true, startedMs: 0 });
  for (const input of returned) realm.ask(input);
  realm.ask({ kind: 'immediates' });
  expect(failures).toEqual([]);
  return JSON.parse(printed[1]);
}

const FIND_SILENT = 'members.findSilent(roots, instances, paths)';

const except = (patterns, paths) =>
  paths.map((path) => path.join('.')).filter((path) => !patterns.some((each) => each.test(path)));

test('no member of Node is silently undefined', async () => {
  const paths = inNode('members.list(roots)');
  expect(paths).toContainEqual(['globalThis', 'AbortSignal', 'prototype', '[Symbol.toStringTag]']);
  expect(paths).toContainEqual(['unexported', 'Timeout', 'prototype', 'refresh']);
  const silent = await inRealm(FIND_SILENT, [...paths, ['util', 'notInNode']]);
  expect(except(UNDEFINED, silent)).toEqual(['util.notInNode']);
});

test('a realm has no member that Node lacks', async () => {
  const paths = await inRealm('members.list(roots, instances)');
  expect(paths).toContainEqual(['fs', 'Dirent', 'prototype', 'parentPath']);
  const added = inNode(FIND_SILENT, [...paths, ['util', 'notInNode']]);
  expect(except(ADDED, added)).toEqual(['util.notInNode']);
});

test('a program sees the major version of the running Node', async () => {
  const major = 'parseInt(process.version.slice(1)), parseInt(process.versions.node)';
  expect(await inRealm(`[${major}]`)).toEqual(inNode(`[${major}]`));
});
