/** Whether a run of the lab comes out the same again, and if not, where it takes another way. */
import type { LabRun } from '../../../lab/run.ts';
import { AnswerLog, partingOf, type Parting } from '../../../record/parting.ts';
import { toSeed } from '../../engine/seeds.ts';
import { unrepeated } from '../../failures/nondeterminism.ts';
import type { LabSubject } from '../../../project/config/lab-subject.ts';
import { registeredTest, type LabRunId } from './runs.ts';

const HINT =
  "Something outside the seed decides: a clock, chance, or state kept between runs. In the lab's own style, env.sleep takes the place of setTimeout, env.int that of Math.random, and env.nowMs that of Date.now.";

/**
 * The run, as which `recorded` came out when everything was frozen. Throws RaftSimError E_NONDETERMINISM if they are not
 * the same.
 */
export async function sameRun(
  subject: LabSubject,
  id: LabRunId,
  run: LabRun,
  recorded: LabRun,
): Promise<LabRun> {
  // A peer that changes what it was given may well break something else when that is not frozen, as there it is.
  if (recorded.violation?.kind === 'contract') return recorded;
  if (recorded.hash === run.hash) return run;
  throw unrepeated({
    source: `${id.test}, seed ${id.seed}`,
    first: `hash ${run.hash} after ${run.events} events`,
    second: `hash ${recorded.hash} after ${recorded.events} events`,
    parting: await labPartingIn(subject, id),
    hint: HINT,
  });
}

/** Where two further runs part; null: these two are the same. */
export async function labPartingIn(subject: LabSubject, id: LabRunId): Promise<Parting | null> {
  return partingOf(await answersIn(subject, id), await answersIn(subject, id));
}

async function answersIn(subject: LabSubject, { test, seed }: LabRunId): Promise<AnswerLog> {
  const log = new AnswerLog();
  await subject.run(registeredTest(test), {
    seed: toSeed(seed),
    strict: true,
    observer: log,
    onReady: (world) => log.attach(world),
  });
  return log;
}
