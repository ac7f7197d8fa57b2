import { describe, expect, test } from '@jest/globals';
import { modulesIn, pathOf, readingOf } from './feature-tests.ts';

describe('the modules of a bundle', () => {
  /** Each module's first line, followed by its names with their lines. */
  const namesIn = (...lines: string[]) =>
    modulesIn(lines.join('\n')).map(({ firstLine, sites }) => [
      firstLine,
      ...sites().flatMap(({ node, line }) =>
        node.type === 'Identifier' ? `${node.name}:${line}` : [],
      ),
    ]);

  test('have the names that the bundler gave them', () => {
    const [, ...modules] = modulesIn('(() => {\n  // a.js\n  a; // b\n  // lib/c.js\n})();');
    expect(modules.map(({ file }) => file)).toEqual(['a.js', 'lib/c.js']);
  });

  test('have only their own lines', () => {
    expect(
      namesIn('((top) => {', '  // a.js', 'a;', '  // b.js', 'b;', 'c;', '})();', 'after;'),
    ).toEqual([
      [1, 'top:1'],
      [2, 'a:3'],
      [4, 'b:5', 'c:6'],
    ]);
  });

  test('are also read if a function spans two of them', () => {
    expect(namesIn('top;', '  // a.js', 'a(() => {', '  // b.js', 'b;', '});', 'c;')).toEqual([
      [1, 'top:1'],
      [2, 'a:3'],
      [4, 'b:5', 'c:7'],
    ]);
  });

  test('are read although another one does not parse', () => {
    expect(namesIn('(() => {', '  // a.js', '@future', '  // b.js', 'return b;', '})();')).toEqual([
      [1],
      [2],
      [4, 'b:5'],
    ]);
  });
});

test.each([
  ['a.b.c', 'a.b.c'],
  ["a['b'][0]", 'a.b.0'],
  ['a[b].c', 'a.?.c'],
  ['a().b', '?.b'],
  ['(0, 1, a.b)', 'a.b'],
])('the path of %s is %s', (code, path) => {
  const [, , expression] = modulesIn(`${code};\n`)[0]!.sites();
  expect(pathOf(expression!.node)).toBe(path);
});

/** How the first line of `code` reads the name `it`: in the user's own file, and in a package. */
function readingsOf(code: string, isGlobal: boolean, isFunction: boolean): string[] {
  const other = 'if (it && util.it && kept);';
  const modules = modulesIn(
    `(() => {\n  // a.js\n${other}\n  // b.js\n${code}\n  // c.js\n${other}\n})();`,
  );
  return [false, true].map((isInPackage) =>
    readingOf(modules, { name: 'it', isGlobal, isFunction, isInPackage, line: 5 }),
  );
}

describe('a function of a module', () => {
  test.each([
    'if (util.it);',
    'while (util.it);',
    "util['it'] ? 1 : 2",
    'Boolean(util.it)',
    'typeof util.it',
    '!util.it',
    ...['&&', '==', '!=', '===', '!==', '||', '??', '||=', '??=', 'instanceof'].map(
      (operator) => `util.it ${operator} other`,
    ),
    'null != util.it',
    'util.it?.()',
    'util.it?.length',
    'if (util?.it);',
    'if ((0, util.it));',
    'if (other || util.it);',
    'if (other ?? util.it);',
    'if ((kept = util.it));',
    'if (isFunction(util.it));',
    'if (util.it) util.it();',
    'if (util[key]);',
    'const { it = other } = util;',
    'const { it = () => {\n} } = util;',
    'const { it: kept } = util;\nif (kept) kept();',
    'const kept = util.it;\nif (kept) kept();',
    'this.kept = util.it;\nif (this.kept);',
    'function f(kept = util.it) { return !kept; }',
  ])('is tested in %j', (code) => {
    expect(readingsOf(code, false, true)).toEqual(['tested', 'tested']);
  });

  test.each([
    'if (util.it());',
    'if (util.it.length);',
    'if (util.it`text`);',
    'if (new util.it());',
    'if ((0, util.it)());',
    'if (util.it + 1);',
    'if (1 + util.it);',
    'if (other instanceof util.it);',
    'other ? util.it : 1',
    'other || util.it',
    'promisify(util.it)',
    'const { it } = util;',
    'const kept = util.it;\nif (other) kept();',
    'const kept = util.it();\nif (kept);',
    'const kept = () => { return util.it; };\nif (kept);',
    'const kept = util.it;\nif (isFunction(kept));',
    'other = util.it;',
    'util.it();\nif (util.it);',
  ])('is taken in %j', (code) => {
    expect(readingsOf(code, false, true)).toEqual(['taken', 'taken']);
  });

  test.each(['util[key]', 'if (other) copy(util);', '(it = util.it) =>\nit()', 'it = util.it;'])(
    'counts as tested only for a package in %j',
    (code) => {
      expect(readingsOf(code, false, true)).toEqual(['taken', 'tested']);
    },
  );
});

test.each([
  ['helper(process.it)', 'tested'],
  ['const kept = process.it;', 'tested'],
  ['const kept = process.it;\nkept.write();', 'taken'],
  ['process.it.write()', 'taken'],
])('a plain value in %j is %s by a package', (code, reading) => {
  expect(readingsOf(code, false, false)).toEqual(['taken', reading]);
});

test.each([
  ['typeof it', 'tested', 'tested'],
  ['if (root.it);', 'tested', 'tested'],
  ['it()', 'needed', 'needed'],
  ['helper(it)', 'needed', 'needed'],
  ['const kept = it;\nif (kept);', 'needed', 'needed'],
  ['helper({ it })', 'needed', 'needed'],
  ['options.it ?? it', 'needed', 'needed'],
  ['(globalThis?.it).length', 'needed', 'needed'],
  ['(0, globalThis.it)()', 'needed', 'needed'],
  ['(options.it ?? globalThis.it)()', 'needed', 'needed'],
  ['(options.it ?? self.it)()', 'needed', 'needed'],
  ['(options.it ?? window.it)()', 'needed', 'needed'],
  ['helper(globalThis.it)', 'taken', 'tested'],
  // None of these other uses of the name reads the variable.
  ['helper(root.it)', 'taken', 'tested'],
  ['helper({ it: root.it })', 'taken', 'tested'],
  ['const it = root.it;', 'taken', 'tested'],
  ['const { it } = root;', 'taken', 'tested'],
  ['class Client { it = root.it; }', 'taken', 'tested'],
])("a global in %j is %s by the user's file and %s by a package", (code, ...readings) => {
  expect(readingsOf(code, true, true)).toEqual(readings);
});
