/** An adapter with a bug: it never persists the state that TimedRaft asks it to store. */
import type { Guest, Runtime } from '../../host/realm/runtime.ts';
import glue from './glue.ts';

export default function boot(runtime: Runtime): Guest {
  return glue({ ...runtime, disk: {}, store: () => Promise.resolve() });
}
