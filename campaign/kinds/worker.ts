/**
 * The entry point of a worker thread. It does nothing but load a task as an ES module: run from sources, a worker would
 * otherwise get everything translated to CommonJS, where each use of an import is a getter call (measured: two to three
 * times slower), and its thread does not know the loader of the main one.
 */
import type { Delivery } from '../engine/errors.ts';
import type { AtDesk } from '../engine/threads.ts';
import type { Task } from '../engine/workers.ts';

/** See subjects/library.ts, which cannot be imported before the loader is registered. */
declare const CHECKOUT_BUILD: string | undefined;

async function prepare(): Promise<void> {
  if (typeof CHECKOUT_BUILD === 'string') return process.setSourceMapsEnabled(true);
  if (!import.meta.url.endsWith('.ts')) return;
  const { register } = await import('tsx/esm/api');
  register();
}

const prepared = prepare();

/** Does a job of whatever kind. */
export default async function work({ task, desk }: AtDesk<Task>): Promise<Delivery<object>> {
  await prepared;
  const [{ deliver }, { sitDownAt }, { perform }] = await Promise.all([
    import('../engine/errors.ts'),
    import('../watchdog/status.ts'),
    import('./index.ts'),
  ]);
  sitDownAt(desk);
  return deliver(() => perform(task));
}
