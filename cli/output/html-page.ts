/**
 * The frame of static report pages: one HTML file with no scripts and no external resources, which
 * follows the reader's light or dark theme.
 */
import { digest, escapeHtml } from '../../explorer/html.ts';
import { printable } from '../../lib/errors.ts';

/**
 * Text colours have the contrast of at least 4.5:1 that WCAG requires. `--tint` is a background.
 */
const BASE = `
:root { color-scheme: light dark; --back: #fff; --text: #1f2937; --faint: #5b6472; --line: #d8dce2; --link: #1d4ed8; --bar: #3b76c4; --bad: #b91c1c; --maybe: #92400e; --good: #15803d; --tint: #dcf1e1; }
@media (prefers-color-scheme: dark) { :root { --back: #15181d; --text: #e5e7eb; --faint: #9aa4b2; --line: #343a43; --link: #93b8f8; --bar: #6ea8ee; --bad: #f87171; --maybe: #fbbf24; --good: #4ade80; --tint: #1d3a29; } }
* { box-sizing: border-box; }
body { font: 15px/1.5 system-ui, sans-serif; margin: 0 auto; max-width: 64rem; padding: 1.5rem 1rem 3rem; background: var(--back); color: var(--text); }
a { color: var(--link); } .wide { overflow-x: auto; }
.good { color: var(--good); } .bad { color: var(--bad); } .maybe { color: var(--maybe); } .faint { color: var(--faint); }
`;

interface HtmlPage {
  readonly title: string;
  /** CSS that is added to the base style. */
  readonly style: string;
  /** HTML. */
  readonly body: string;
}

/** Renders a complete page. */
export function htmlPage({ title, style, body }: HtmlPage): string {
  const all = BASE + style;
  // The policy allows only this stylesheet, whatever text a run contains.
  const policy = `default-src 'none'; style-src '${digest(all)}'; base-uri 'none'; form-action 'none'`;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${escapeHtml(policy)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>raft-sim${htmlText(title)}</title>
<style>${all}</style>
</head>
<body>
<main>
${body}
</main>
</body>
</html>
`;
}

/** Wraps wide content in a region that scrolls by itself, also with the keyboard. */
export function wideHtml(label: string, body: string): string {
  return `<div class="wide" tabindex="0" role="region" aria-label="${htmlText(label)}">${body}</div>`;
}

/** Escapes text for HTML and makes control characters visible. */
export function htmlText(words: string): string {
  return escapeHtml(printable(words));
}
