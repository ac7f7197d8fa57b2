/** Creates what-if branches, switches between them and saves them. */
import { useEffect, useState } from 'preact/hooks';
import type { Departure, Branched } from '../../../data/protocol.ts';
import { unpackRun } from '../../../decode.ts';
import { buildScene, type Scene } from '../../diagram/scene.ts';
import {
  CHECKING,
  errorMessage,
  verifyReplay,
  type EngineCall,
  type Replay,
} from '../../model/engine-client.ts';
import type { View } from '../../model/view.ts';

export interface Branches {
  readonly replay: Replay;
  readonly all: readonly Branch[];
  /** The branch on display. */
  readonly current: Branch;
  readonly isBusy: boolean;
  /** Why the last request failed, or the empty string. */
  readonly problem: string;
  /** Displays a branch, by default where it diverges from the current one or from its parent. */
  readonly show: (current: Branch, at?: number) => void;
  readonly depart: (departure: Departure) => void;
  readonly save: () => void;
}

/** `name` is the branch that the view requests. The original run is displayed until it is ready. */
export function useBranches(
  scene: Scene,
  name: string,
  change: (part: Partial<View>) => void,
): Branches {
  const [replay, setReplay] = useState(CHECKING);
  const [all, setAll] = useState<readonly Branch[]>([{ number: 0, name: '', scene, origin: null }]);
  const [{ isBusy, problem }, setWork] = useState({ isBusy: false, problem: '' });
  const current = all.find((each) => each.name === name) ?? all[0]!;
  useEffect(() => void verifyReplay(scene.run).then(setReplay), [scene]);

  const attempt = (work: (ask: EngineCall) => Promise<void>): void => {
    if (replay.kind !== 'verified' || isBusy) return;
    setWork({ isBusy: true, problem: '' });
    work(replay.ask).then(
      () => setWork({ isBusy: false, problem: '' }),
      (error: unknown) => {
        change({ branch: current.name });
        setWork({ isBusy: false, problem: errorMessage(error) });
      },
    );
  };
  const reach = async (ask: EngineCall, parent: Branch, departure: Departure): Promise<Branch> => {
    const known = all.find((each) => each.name === branchName(parent, departure));
    if (known !== undefined) return known;
    const made = await runBranch(ask, parent, departure);
    setAll((old) => [...old, made]);
    return made;
  };
  const show = (to: Branch, at = divergencePosition(to, current)): void => {
    setWork((old) => ({ ...old, problem: '' }));
    change({
      branch: to.name,
      at,
      message: -1,
      range: null,
      index: to.scene.run.conflict?.index ?? 0,
    });
  };
  useEffect(() => {
    if (current.name === name) return;
    attempt(async (ask) => {
      let reached = current;
      for (const departure of parseDepartures(name)) reached = await reach(ask, reached, departure);
      change({ branch: reached.name });
    });
  }, [name, replay]);
  return {
    replay,
    all,
    current,
    isBusy,
    problem,
    show,
    depart: (departure) => attempt(async (ask) => show(await reach(ask, current, departure))),
    save: () => attempt(async (ask) => download(await ask('save', current.number))),
  };
}

function divergencePosition(to: Branch, from: Branch): number {
  for (let { origin } = from; origin !== null; { origin } = origin.parent) {
    if (origin.parent === to) return origin.leftAt + 1;
  }
  return to.origin?.position ?? 0;
}

function download({ name, text }: { readonly name: string; readonly text: string }): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([text], { type: 'application/json' }));
  link.download = name;
  link.click();
}

export interface Branch {
  /** The engine's number for the branch. The original run is 0. */
  readonly number: number;
  /**
   * The departures that lead to it, as JSON, so that a link can recreate it. Empty for the original
   * run.
   */
  readonly name: string;
  readonly scene: Scene;
  readonly origin: Origin | null;
}

export interface Origin extends Pick<Branched, 'text' | 'position' | 'skipped' | 'alignment'> {
  readonly parent: Branch;
  /** The position at which it leaves its parent. */
  readonly leftAt: number;
}

/** Parses a branch name. Throws Error if it is malformed. The engine validates the rest. */
function parseDepartures(name: string): readonly Departure[] {
  const parsed: unknown = name === '' ? [] : JSON.parse(name);
  if (Array.isArray(parsed) && parsed.every((each: Departure) => Number.isInteger(each.position)))
    return parsed as Departure[];
  throw new Error('The branch in the link is invalid.');
}

/** The name of the branch that leaves `parent` by `departure`. */
function branchName(parent: Branch, departure: Departure): string {
  return JSON.stringify([...parseDepartures(parent.name), departure]);
}

/** Runs a branch in the engine. Rejects if the departure is not possible. */
async function runBranch(ask: EngineCall, parent: Branch, departure: Departure): Promise<Branch> {
  const { line: number, bytes, ...rest } = await ask('branch', parent.number, departure);
  return {
    number,
    name: branchName(parent, departure),
    scene: buildScene(unpackRun(bytes)),
    origin: { ...rest, parent, leftAt: departure.position },
  };
}

export function branchTitle({ number }: Branch): string {
  return number === 0 ? 'Original run' : `Branch ${number}`;
}
