/** The engine in its worker, where it has no document and cannot hold up the page. See ../code/engine-script.ts. */
import { projectOf, type Config } from '../../project/config/config.ts';
import type { Peer } from '../../contract/peer.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import type { Cargo } from '../data/cargo.ts';
import type { Answer, Question } from '../data/protocol.ts';
import { Engine } from './engine.ts';
import { useProject } from '../../scenarios/project.ts';

declare function postMessage(answer: Answer): void;
declare function addEventListener(type: 'message', hear: (event: { data: Question }) => void): void;

/** Puts under test what the command line had, and answers questions from then on. Throws Error if the scenario is unknown. */
export function serve(
  cargo: Cargo,
  config: Config = {},
  peer = config.peer as Peer | undefined,
): void {
  useProject(projectOf(config, peer));
  const scenario = scenarioNamed(cargo.schedule.scenario);
  if (scenario === undefined) throw new Error(`it lacks the scenario ${cargo.schedule.scenario}`);
  const engine = new Engine(scenario.peer, cargo);
  let isWarm = false;
  addEventListener('message', ({ data }) => {
    postMessage(answer(engine, data));
    if (!isWarm && data.method === 'choices') engine.rehearse();
    isWarm ||= data.method !== 'replay';
  });
  postMessage({ value: null });
}

function answer(engine: Engine, { method, args }: Question): Answer {
  try {
    return { value: Reflect.apply(engine[method], engine, args) };
  } catch (error) {
    if (error instanceof RaftSimError && error.code === 'E_INAPPLICABLE') {
      return {
        refused: `Not possible here (${error.source}): the simulator found ${error.found}.`,
      };
    }
    return { refused: error instanceof Error ? error.message : String(error) };
  }
}
