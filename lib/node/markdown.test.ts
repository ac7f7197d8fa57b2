import { expect, test } from '@jest/globals';
import { codeBlock, htmlText, inlineCode, markdownText } from './markdown.ts';

test.each([
  ['<u>x</u> &lt; ~~y~~ $z$ a|b', '\\<u\\>x\\</u\\> \\&lt; \\~\\~y\\~\\~ \\$z\\$ a\\|b'],
  ['one\r\n\r\n- two\n```', 'one - two \\`\\`\\`'],
  ['- item', '\\- item'],
  ['    1. item', '1\\. item'],
  [':smile: ![a](b)', '\\:smile: !\\[a\\](b)'],
  ['Vote Once: n1, 1.5 s (§5.2)', 'Vote Once: n1, 1.5 s (§5.2)'],
])('%j stays text', (text, escaped) => {
  expect(markdownText(text)).toBe(escaped);
});

test('no text ends its element, span or block', () => {
  expect(htmlText('</summary>\n\n&lt;')).toBe('&lt;/summary&gt; &amp;lt;');
  expect(inlineCode('`a``b')).toBe('``` `a``b ```');
  expect(codeBlock('sh', ['````'])).toEqual(['`````sh', '````', '`````']);
});
