/** An adapter that reports a term that is not durable, as if it started an election at boot. */
import type { Guest, Runtime } from '../../host/realm/runtime.ts';
import glue from './glue.ts';

export default function boot(runtime: Runtime): Guest {
  const guest = glue(runtime);
  const show = (): ReturnType<Guest['show']> => {
    const shown = guest.show();
    return { ...shown, term: shown.term + 1 };
  };
  return { ...guest, show };
}
