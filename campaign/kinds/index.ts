/** The kinds of campaigns, by the names that they go by between threads. */
import type { Kind } from '../engine/kind.ts';
import type { Task } from '../engine/workers.ts';
import { useSetup } from '../../project/config/under-test.ts';

type Doer = Pick<Kind<never, never, object>, 'run' | 'frozen'>;

/** A worker loads what it needs, and no other kind. */
const KINDS: Readonly<Record<string, () => Promise<Doer>>> = {
  fuzz: async () => (await import('./fuzz/runs.ts')).fuzz,
  lab: async () => (await import('./lab/runs.ts')).lab,
  hunt: async () => (await import('./bugs/trial.ts')).hunts,
  ask: async () => (await import('./ask/runs.ts')).ask,
  'crash-points': async () => (await import('./crash-points/runs.ts')).crashPoints,
};

/** In a worker: does a job, or what of it is to be done once more with everything frozen. */
export async function perform(task: Task): Promise<object> {
  const { kind: name, setup, isFrozen, spec, job } = task;
  await useSetup(setup);
  const load = KINDS[name];
  if (load === undefined) throw new Error(`no kind '${name}' of campaigns`);
  const kind = await load();
  return (isFrozen ? kind.frozen! : kind).run(spec as never, job as never);
}
