/** Renders a run as one HTML file that contains its script, style and data and works offline. */
import type { PeerMessage } from '../contract/peer.ts';
import { argumentsOf } from '../lib/arguments.ts';
import type { CounterexampleTrace } from '../record/counterexample/counterexample.ts';
import type { Recording } from '../record/recording.ts';
import { formatSeed } from '../sim/random/choose.ts';
import { loadApp, type App } from './bundle.ts';
import { engineScript, type PageCode, type EngineScript } from './code/engine-script.ts';
import { Packer } from './columns/pack.ts';
import { zip } from './columns/zip.ts';
import { counterexampleLines } from './counterexample.ts';
import { PAYLOAD_VERSION, type RunData } from './data/run-data.ts';
import type { TestRunData } from './data/test-run.ts';
import { digest, escapeHtml } from './html.ts';
import { packRun } from './payload.ts';
import { evidenceOf, executedIn } from './sources.ts';
import { tokenOf } from '../sim/random/seed-token.ts';

export interface PageOptions {
  /** Command lines that lead to the run, which the page offers to copy. Default: none. */
  readonly commands?: RunData['commands'];
  /** The counterexample of the same schedule, if it has already been computed. */
  readonly story?: CounterexampleTrace | undefined;
  /** Where the page of a failing run opens. Default: at the cause. */
  readonly opensAt?: RunData['opensAt'];
  /**
   * The code to embed so that the page can run branches and show source lines; `{}` for a built-in scenario. Default:
   * none.
   */
  readonly code?: PageCode | undefined;
}

/** Returns the HTML of the page. It is deterministic for a given run and version of Node. */
export async function runPage<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  options: PageOptions = {},
): Promise<string> {
  argumentsOf('runPage')
    .recording('recording', recording)
    .known(options, ['commands', 'story', 'opensAt', 'code']);
  const { commands = [], story, opensAt = 'cause', code } = options;
  const evidence = evidenceOf(recording, code !== undefined);
  const payload = zip(
    packRun(recording, {
      story: counterexampleLines(recording, story),
      commands,
      opensAt,
      ...evidence,
      executed: code && executedIn(recording, evidence),
    }),
  );
  const [app, engine] = await Promise.all([loadApp(), engineScript(recording, code)]);
  return explorerPage({ title: pageTitle(recording), payload, app, engine });
}

/** Returns the HTML of the page of a Go test. */
export async function testRunPage(data: TestRunData): Promise<string> {
  const packer = new Packer();
  packer.json({ version: PAYLOAD_VERSION, ...data });
  const engine = { why: 'A Go test cannot run in a browser.' };
  const title = `${data.scenario}, seed ${data.seed}`;
  return explorerPage({ title, payload: zip(packer.finish()), app: await loadApp(), engine });
}

/** `Election Safety violated: seed canary:2, 5 servers`. */
function pageTitle<S, M extends PeerMessage>({
  violation,
  schedule,
  size,
  canResume,
}: Recording<S, M>): string {
  const { scenario, seed } = schedule;
  const name = canResume ? `seed ${tokenOf(schedule)}` : `${scenario}, seed ${formatSeed(seed)}`;
  const run = `${name}, ${size} server${size === 1 ? '' : 's'}`;
  return violation === null ? run : `${violation.property} violated: ${run}`;
}

export interface ExplorerPage {
  readonly title: string;
  /** The output of `packRun`, compressed. */
  readonly payload: string;
  readonly app: App;
  readonly engine: EngineScript;
}

/**
 * Assembles the HTML. Its Content Security Policy allows only the app's script and style, whatever
 * strings the run contains. Throws Error if the app cannot be inlined safely.
 */
export function explorerPage({ title, payload, app, engine }: ExplorerPage): string {
  const script = inline(app.script, 'script');
  const style = inline(app.style, 'style');
  const isLive = 'script' in engine;
  const policy = [
    `default-src 'none'`,
    [
      `script-src '${digest(script)}'`,
      ...(isLive && engine.hasWasm ? [`'wasm-unsafe-eval'`] : []),
      // Express 4 and Fastify compile functions from strings as they start.
      ...(isLive && engine.hasProgram ? [`'unsafe-eval'`] : []),
    ].join(' '),
    // Only the page's script can create a blob, and its worker inherits this policy.
    ...(isLive ? ['worker-src blob:'] : []),
    `style-src '${digest(style)}'`,
    `base-uri 'none'`,
    `form-action 'none'`,
  ].join('; ');
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="referrer" content="no-referrer">
<title>${escapeHtml(title)}</title>
<style>${style}</style>
</head>
<body>
<noscript>This page shows a run of raft-sim, ${escapeHtml(title)}. It needs JavaScript, but no network.</noscript>
<div id="app"></div>
<script type="application/octet-stream" id="run">${payload}</script>
<script type="application/octet-stream" id="engine"${isLive ? `>${zip(engine.script)}` : ` data-why="${escapeHtml(engine.why)}">`}</script>
<script type="module">${script}</script>
</body>
</html>
`;
}

/** Checks that `code` contains nothing that would close its element or that the parser alters. */
function inline(code: string, element: 'script' | 'style'): string {
  const text = code.replaceAll('\r\n', '\n');
  const danger = element === 'script' ? /<\/script|<!--|\r|\0/i : /<\/style|\r|\0/i;
  const found = danger.exec(text);
  if (found === null) return text;
  throw new Error(`found ${JSON.stringify(found[0])} in the ${element} of the explorer's page`);
}
