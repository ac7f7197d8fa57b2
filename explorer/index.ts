/** The explorer: a recorded run as one HTML page, which opens from disk and asks nobody for anything. */
export { runPage } from './run-page.ts';
export type { PageOptions } from './run-page.ts';
export type { PageCode } from './code/engine-script.ts';
