/** Evaluates each line of expressions.txt in Node and in a realm. Errors are compared by name and code. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { evaluator, write, type Settings } from '../testing.ts';

const EXPRESSIONS = readFileSync(new URL('expressions.txt', import.meta.url), 'utf8')
  .split('\n')
  .filter((line) => /^[^#]/.test(line));

/** The names that the expressions use. */
const PRELUDE = `'use strict';
const assert = require('node:assert'), events = require('node:events'), util = require('node:util');
const nodeCrypto = require('node:crypto'), os = require('node:os'), path = require('node:path');
const stream = require('node:stream'), timers = require('node:timers'), url = require('node:url');
class Entry { term = 1; }
const values = () => [undefined, null, 0, -0, NaN, 2, '2', '', true, [], {}, [1, , 3], [1, undefined, 3],
  { id: 2 }, { id: '2' }, { id: NaN }, { a: 1, b: [2] }, { b: [2], a: 1 }, { term: 1 }, new Entry(),
  Object.create(null), new Date(1), new Date(2), /a/, /a/g, new Map([[1, { a: 1 }]]), new Map([[1, { a: 2 }]]),
  new Set([1, 2]), new Set([2, 1]), new Set(['1', 2]), Uint8Array.of(1), Int8Array.of(1), new ArrayBuffer(1),
  Object(2), new Error('a'), new Error('b'), new TypeError('a'), Object.assign([], { extra: 1 })];
const expectations = [undefined, TypeError, RangeError, /bad/, /good/, { message: 'bad' }, { name: /Type/ },
  { code: 1 }, new TypeError('bad'), () => true, () => false, 'a message', 1];
const failure = (error) => ['throws', error.name, error.code];
const caught = (run, read) => { try { return ['returns', run()]; } catch (error) { return read(error); } };
const outcome = (run) => caught(run, failure);
const settled = (promise) => promise.then((value) => ['resolves', value], failure);
const pairs = (compare) => values().map((a) => values().map((b) =>
  String(caught(() => compare(a, b, 'differs'), (error) => error.name))).map((text, at, all) =>
  text === all[at - 1] ? '' : at + text).join(''));
const emitter = () => new events();
const withEmitter = (listen, act) => { const e = emitter(), result = listen(e); act(e); return result; };
const collect = async (items) => { const all = []; for await (const item of items) all.push(item); return all; };
const log = (run) => new Promise((done) => {
  const said = [];
  run((...words) => void said.push(words));
  // Each of these timers is set after those of the turn before, and so fires after them.
  const wait = (turns) => (turns === 0 ? done(said) : setTimeout(wait, 2, turns - 1));
  wait(3);
});
const ticks = async (promise) => {
  let count = 0, isSettled = false;
  promise.then(() => (isSettled = true));
  while (!isSettled && count < 20) await count++;
  return count;
};
const plain = (value) => {
  if (typeof value !== 'object' || value === null) return typeof value + ' ' + (Object.is(value, -0) ? '-0' : String(value));
  const own = value instanceof Map || value instanceof Set ? [...value] : value instanceof Date ? +value : Array.isArray(value) || String(value.valueOf?.() ?? '');
  const type = Object.getPrototypeOf(value) === null ? null : value.constructor.name.replace(/\\d$/, '');
  return [type, own === true ? value.length : Array.isArray(own) ? plain(own) : own, Object.entries(value).map(([key, each]) => [key, plain(each)])];
};
const all = [${EXPRESSIONS.map((each) => `() => ${each}`).join(',\n')}];
exports.value = (at) => settled((async () => all[at]())()).then((result) => JSON.stringify(plain(result)));`;

let inNode: readonly string[];
let inRealm: (settings: Settings) => unknown;

beforeAll(async () => {
  // Jest's sandbox has other built-in objects than Node's modules, so Node gets a process of its own.
  const main = `(async () => { const { value } = require('./main.cjs'), all = [];
    for (let at = 0; at < ${EXPRESSIONS.length}; at++) all.push(await value(at));
    console.log(JSON.stringify(all)); })();`;
  const folder = dirname(write({ 'sim/main.cjs': PRELUDE, 'sim/node.cjs': main }));
  const args = ['--no-warnings', join(folder, 'node.cjs')];
  inNode = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })) as string[];
  inRealm = await evaluator({ 'sim/main.cjs': PRELUDE });
});

test.each(EXPRESSIONS.map((each, at) => [each, at] as const))('%s', (_, argument) => {
  expect(inRealm({ argument })).toBe(inNode[argument]);
});
