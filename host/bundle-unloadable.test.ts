import { beforeAll, describe, expect, test } from '@jest/globals';
import { evaluator } from './realm/testing.ts';

const ABSENT = ["require('absent')", "require('./absent.js')", "import('absent')"];
const GAPS = ["require('node:net')", "require('./addon.node')", "require('only-node')"];
const LOADS = [...ABSENT, ...GAPS];

describe.each([
  ['sim', './index.js'],
  ['node_modules/helper', 'helper'],
])('a class with a file in %s', (folder, name) => {
  let run;
  beforeAll(async () => {
    run = await evaluator({
      'sim/main.js': `import loads from '${name}';
        const codeOf = async (load) => { try { await load(); } catch ({ code }) { return code; } };
        export const value = ([at, catches] = []) =>
          catches ? Promise.all([loads[at], loads[at]].map(codeOf)) : (loads[at]?.() ?? 'started');`,
      [`${folder}/index.js`]: `module.exports = [${LOADS.map((code) => `() => ${code}`).join(',\n')}];`,
      [`${folder}/addon.node`]: '',
      'node_modules/only-node/package.json': '{ "exports": { "node": "./index.js" } }',
      'node_modules/only-node/index.js': '',
    });
  }, 60_000);

  const expectRefusal = (code, catches) => {
    const at = LOADS.indexOf(code);
    const source = expect.stringContaining(`${folder}/index.js:${at + 1}`);
    expect(() => run({ argument: [at, catches] })).toThrow(
      expect.objectContaining({ code: 'E_USAGE', source }),
    );
  };

  test('starts if it loads nothing that is missing', () => expect(run()).toBe('started'));

  test.each(ABSENT)('is refused for %s, unless it catches the error', (code) => {
    expectRefusal(code, false);
    const notFound = code.startsWith('import') ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND';
    expect(run({ argument: [LOADS.indexOf(code), true] })).toEqual([notFound, notFound]);
  });

  test.each(GAPS)('is refused for %s, even if it catches the error', (code) =>
    expectRefusal(code, true),
  );
});
