/** The entry point of the page. It decodes the embedded run and renders it. */
import { options, render } from 'preact';
import { decodeRun } from '../decode.ts';
import type { RunData } from '../data/run-data.ts';
import { buildScene } from './diagram/scene.ts';
import { App } from './ui/app.tsx';
import { applyTheme } from './ui/common/hooks.ts';
import type { View } from './model/view.ts';
import { escapeNode, visibleText } from './model/visible-text.ts';
import './styles/index.css';
import { errorMessage } from './model/engine-client.ts';

declare global {
  /** The current run and view, for tests and the browser console. */
  var __explorer: { readonly run: RunData; readonly view: View } | undefined;
}

options.vnode = escapeNode;
applyTheme(matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
const root = document.querySelector<HTMLElement>('#app')!;

try {
  const run = await decodeRun(document.querySelector('#run')?.textContent ?? '');
  const scene = buildScene(run);
  root.replaceChildren();
  render(<App trunk={scene} />, root);
} catch (error) {
  root.className = 'failed';
  root.textContent = `This page cannot show its run: ${visibleText(errorMessage(error))}`;
  throw error;
}
