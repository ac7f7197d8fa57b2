/** The branches of the page: making them, going from one to another, saving them. */
import { useEffect, useState } from 'preact/hooks';
import type { Departure } from '../../data/protocol.ts';
import type { Scene } from '../diagram/scene.ts';
import type { View } from '../model/view.ts';
import type { Ask } from './engine-client.ts';
import { departuresOf, grow, nameOf, type Line } from './lines.ts';
import { CHECKING, messageOf, verify, type Replay } from './replay.ts';

export interface Branches {
  readonly replay: Replay;
  readonly lines: readonly Line[];
  /** The one that is shown. */
  readonly line: Line;
  readonly isBusy: boolean;
  /** Why the last thing that was asked for could not be done; else empty. */
  readonly problem: string;
  /** Shows a line; by default where it parts from the one that is shown, or from its parent. */
  readonly show: (line: Line, at?: number) => void;
  readonly depart: (departure: Departure) => void;
  readonly save: () => void;
}

/** `name`: the branch that the view asks for. Until that has been run, the run itself is shown. */
export function useBranches(
  scene: Scene,
  name: string,
  change: (part: Partial<View>) => void,
): Branches {
  const [replay, setReplay] = useState(CHECKING);
  const [lines, setLines] = useState<readonly Line[]>([
    { number: 0, name: '', scene, origin: null },
  ]);
  const [{ isBusy, problem }, setWork] = useState({ isBusy: false, problem: '' });
  const line = lines.find((each) => each.name === name) ?? lines[0]!;
  useEffect(() => void verify(scene.run).then(setReplay), [scene]);

  const attempt = (work: (ask: Ask) => Promise<void>): void => {
    if (replay.kind !== 'verified' || isBusy) return;
    setWork({ isBusy: true, problem: '' });
    work(replay.ask).then(
      () => setWork({ isBusy: false, problem: '' }),
      (error: unknown) => {
        change({ branch: line.name });
        setWork({ isBusy: false, problem: messageOf(error) });
      },
    );
  };
  const reach = async (ask: Ask, parent: Line, departure: Departure): Promise<Line> => {
    const known = lines.find((each) => each.name === nameOf(parent, departure));
    if (known !== undefined) return known;
    const made = await grow(ask, parent, departure);
    setLines((old) => [...old, made]);
    return made;
  };
  const show = (to: Line, at = placeIn(to, line)): void => {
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
    if (line.name === name) return;
    attempt(async (ask) => {
      let reached = line;
      for (const departure of departuresOf(name)) reached = await reach(ask, reached, departure);
      change({ branch: reached.name });
    });
  }, [name, replay]);
  return {
    replay,
    lines,
    line,
    isBusy,
    problem,
    show,
    depart: (departure) => attempt(async (ask) => show(await reach(ask, line, departure))),
    save: () => attempt(async (ask) => download(await ask('save', line.number))),
  };
}

function placeIn(to: Line, from: Line): number {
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
