/** What the product remembers of the user's code. It expects to serve one command, or one test file, in a process. */
import { declaredOptions } from '../host/optional-runs/find-notes.ts';
import { loadedModules } from '../host/wasm/loaded-modules.ts';
import { hostedCode, hostedKeys } from '../lib/hosted-code.ts';
import { countableCode } from '../lib/node/code-counters.ts';
import { warned } from '../lib/warnings.ts';
import { postponeOptimising } from '../project/config/postponed.ts';

const TABLES = [countableCode, declaredOptions, hostedCode, hostedKeys, loadedModules];

/** Makes the product forget all of it, as a new process would. Returns a function that reminds it. */
export function forgetLoadedCode(): () => void {
  warned.clear();
  postponeOptimising(false);
  const reminders = TABLES.map((table: Map<unknown, unknown>) => {
    const entries = [...table];
    table.clear();
    return (): void => entries.forEach(([key, value]) => table.set(key, value));
  });
  return () => {
    forgetLoadedCode();
    for (const remind of reminders) remind();
  };
}
