import { createHash } from 'node:crypto';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { decodeRun } from './decode.ts';
import { loadApp } from './bundle.ts';
import { explorerPage, runPage } from './run-page.ts';
import { HOSTILE, hostilePeer, recordScenario } from './testing.ts';

function sha256(text: string): string {
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
}

/** The text between two others, each of which occurs once. */
function between(html: string, begin: string, end: string): string {
  expect(html.split(begin)).toHaveLength(2);
  const from = html.indexOf(begin) + begin.length;
  return html.slice(from, html.indexOf(end, from));
}

describe("the explorer's page", () => {
  let html = '';

  beforeAll(async () => {
    const recording = recordScenario('canary', 2, { peer: hostilePeer });
    const commands = [{ label: HOSTILE, text: HOSTILE }];
    html = await runPage(recording, { commands });
  });

  test('allows only its own script and style', async () => {
    const { script, style } = await loadApp();
    expect(script.length).toBeGreaterThan(1_000);
    expect(style.length).toBeGreaterThan(100);
    expect(between(html, '<script type="module">', '</script>')).toBe(script);
    expect(between(html, '<style>', '</style>')).toBe(style);
    const policy = between(html, 'Content-Security-Policy" content="', '"');
    expect(policy.split('; ')).toEqual([
      "default-src 'none'",
      `script-src ${sha256(script)}`,
      `style-src ${sha256(style)}`,
      "base-uri 'none'",
      "form-action 'none'",
    ]);
  });

  test('makes no network requests', () => {
    const { script } = { script: between(html, '<script type="module">', '</script>') };
    expect(html.replace(script, '')).not.toMatch(/ (?:src|href|srcset)=|@import|url\(/);
    // These are XML namespaces, and addresses in the highlighter's warnings.
    expect(script).not.toMatch(/https?:\/\/(?!www\.w3\.org\/|github\.com\/highlightjs\/)/);
  });

  test('has three elements with code or data, whatever the texts of the run are', () => {
    expect(html.match(/<script/g)).toHaveLength(3);
    expect(html.match(/<\/script/g)).toHaveLength(3);
    expect(html).not.toContain('alert(1)');
    expect(between(html, ' id="run">', '</script>')).toMatch(/^[A-Za-z0-9+/]+=*$/);
  });

  test('embeds its run', async () => {
    const run = await decodeRun(between(html, ' id="run">', '</script>'));
    expect(run.commands).toEqual([{ label: HOSTILE, text: HOSTILE }]);
    expect(run.messages[0]!.says).toContain(HOSTILE);
  });

  test('is the same for the same run', async () => {
    const write = (): Promise<string> => runPage(recordScenario('canary', 2), { commands: [] });
    expect(await write()).toBe(await write());
  });

  test.each([false, true])('with code it allows a worker; WebAssembly: %s', (hasWasm) => {
    const app = { script: '1', style: '' };
    const page = explorerPage({
      title: '',
      payload: '',
      app,
      engine: { script: HOSTILE, hasWasm },
    });
    expect(page).toContain(
      `script-src ${sha256('1')}${hasWasm ? " 'wasm-unsafe-eval'" : ''}; worker-src blob:; style-src`,
    );
    expect(between(page, ' id="engine">', '</script>')).toMatch(/^[A-Za-z0-9+/]+=*$/);
  });

  test('shows its title as text', () => {
    const app = { script: '1', style: '' };
    const page = explorerPage({ title: HOSTILE, payload: 'AAAA', app, engine: { why: HOSTILE } });
    expect(page.match(/<\/?script/g)).toHaveLength(6);
    expect(page).toContain('<title>&lt;/script&gt;&lt;script&gt;alert(1)');
  });

  test.each(['</script>', '</SCRIPT ', '<!-- x', 'a\rb', 'a\0b'])(
    'rejects a script that HTML parsing would alter: %j',
    (script) => {
      const page = { title: '', payload: '', app: { script, style: '' }, engine: { why: '' } };
      expect(() => explorerPage(page)).toThrow("in the script of the explorer's page");
    },
  );
});
