import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { buildSync } from 'esbuild';

// lowlight is published only as an ES module, so the test bundles it as the page does.
const { outputFiles } = buildSync({
  entryPoints: ['explorer/app/model/highlight.ts'],
  bundle: true,
  write: false,
  globalName: 'bundled',
});
const { highlight } = runInNewContext(`${outputFiles[0].text}; bundled`);

/** Writes a token that has a kind as `<kind text>`. */
function marked(file: string, ...lines: string[]): string[] {
  return Array.from(highlight(file, lines), (tokens) =>
    tokens
      .map(({ text, kind }) => (kind ? `<${kind.replace('hljs-', '')} ${text}>` : text))
      .join(''),
  );
}

test.each(['ts', 'mjs', 'go', 'py', 'rs', 'c', 'cpp'])(
  'a .%s file has tokens in each line',
  (extension) => {
    expect(marked(`a.b.${extension}`, 'a * b;', 'return 1')).toEqual([
      'a * b;',
      '<keyword return> <number 1>',
    ]);
  },
);

test('a file in an unknown language stays plain', () => {
  expect(highlight('a.zig', ['return 1'])).toEqual([[{ text: 'return 1', kind: '' }]]);
});

test.each(['  * if', '*', ' */'])(
  'an excerpt that begins with "%s" is inside a comment',
  (line) => {
    expect(marked('a.c', line)).toEqual([`<comment ${line}>`]);
  },
);

test('a pointer begins no comment', () => {
  expect(marked('a.c', '*p = q;')).toEqual(['*p = q;']);
});
