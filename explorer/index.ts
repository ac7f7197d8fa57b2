/** The explorer: renders a recorded run as one self-contained HTML page that works offline. */
export { runPage } from './run-page.ts';
export type { PageOptions } from './run-page.ts';
export type { PageCode } from './code/engine-script.ts';
