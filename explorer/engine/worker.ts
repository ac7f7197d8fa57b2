/** The entry point of the worker, where the engine has no DOM access and cannot block the page. */
import { toProject, type Config } from '../../project/config/config.ts';
import type { Peer } from '../../contract/peer.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { loadValue, type StoredValue } from '../../lib/values/stored-value.ts';
import type { EngineInput, EngineResponse, EngineRequest } from '../data/protocol.ts';
import { Engine } from './engine.ts';
import { useProject } from '../../scenarios/project.ts';
import { peerUnderTest } from '../../scenarios/subject.ts';

declare function postMessage(answer: EngineResponse): void;
declare function addEventListener(
  type: 'message',
  listener: (event: { data: EngineRequest }) => void,
): void;

/** Sets up the same project as the command line, then serves requests. */
export function serve(
  stored: StoredValue,
  config: Config = {},
  peer = config.peer as Peer | undefined,
): void {
  const input = loadValue(stored) as EngineInput;
  useProject(toProject(config, peer));
  // A hand-built schedule may have any name. The page verifies that the peer repeats the run.
  const engine = new Engine(scenarioNamed(input.schedule.scenario)?.peer ?? peerUnderTest(), input);
  let isWarm = false;
  addEventListener('message', ({ data }) => {
    postMessage(answer(engine, data));
    if (!isWarm && data.method === 'choices') engine.warmUp();
    isWarm ||= data.method !== 'replay';
  });
  postMessage({ value: null });
}

function answer(engine: Engine, { method, args }: EngineRequest): EngineResponse {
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
