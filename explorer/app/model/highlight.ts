/** Splits an excerpt of source code into tokens for syntax highlighting. */
import c from 'highlight.js/lib/languages/c';
import go from 'highlight.js/lib/languages/go';
import python from 'highlight.js/lib/languages/python';
import rust from 'highlight.js/lib/languages/rust';
import typescript from 'highlight.js/lib/languages/typescript';
import { createLowlight } from 'lowlight';

export interface Token {
  readonly text: string;
  /** The class that highlight.js gives the text, such as `hljs-keyword`, or '' for plain text. */
  readonly kind: string;
}

const lowlight = createLowlight({ c, go, python, rust, typescript });
// Each grammar already knows its own file extensions.
lowlight.registerAlias({ typescript: ['js', 'jsx', 'mjs', 'cjs'], c: ['cc', 'cpp', 'hpp'] });

type Nodes = ReturnType<typeof lowlight.highlight>['children'];

/** Returns the tokens of each line. A file in an unknown language stays plain. */
export function highlight(file: string, lines: readonly string[]): Token[][] {
  const language = file.slice(file.lastIndexOf('.') + 1);
  if (!lowlight.registered(language)) return lines.map((text) => [{ text, kind: '' }]);
  // An excerpt may begin inside a block comment, which an extra first line then opens.
  const opening = /^\s*\*(?:[ /]|$)/.test(lines[0] ?? '') ? '/*' : '';
  const result: Token[][] = [[]];
  const collect = (nodes: Nodes, kind: string): void => {
    for (const node of nodes) {
      if (node.type === 'element')
        collect(node.children, (node.properties['className'] as string[])[0]!);
      if (node.type !== 'text') continue;
      const [first, ...others] = node.value.split('\n').map((text) => ({ text, kind }));
      result.at(-1)!.push(first!);
      result.push(...others.map((token) => [token]));
    }
  };
  collect(lowlight.highlight(language, [opening, ...lines].join('\n')).children, '');
  return result.slice(1);
}
