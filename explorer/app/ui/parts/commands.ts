/** What the commands of the keyboard do to the view. */
import type { Command } from '../../model/keyboard.ts';
import {
  followBack,
  followOn,
  step,
  stepAlong,
  stepAtServer,
  stepRole,
  stepTerm,
  stepViolation,
  type Direction,
} from '../../model/moves.ts';
import { logMatrix, nextDisagreement } from '../../model/log-matrix.ts';
import { ROW } from '../../model/rows.ts';
import type { Camera } from './use-camera.ts';
import { TABS, causePosition, serverInFocus, type View } from '../../model/view.ts';

export interface Desk {
  readonly camera: Camera;
  readonly view: View;
  readonly change: (part: Partial<View>) => void;
  /** What concerns the page and not the view. */
  readonly always: Readonly<Record<PageCommand, () => void>>;
}

type PageCommand = 'go-to' | 'filter' | 'story' | 'theme' | 'help' | 'parent';

export type Commands = Readonly<Record<Command, () => void>>;

const ZOOM_STEP = 1.4;

export function commandsOf(desk: Desk): Commands {
  const { camera, view, change } = desk;
  const { run, lanes, rows } = camera.scene;
  const { top, height } = camera.window;
  const found = rows.only;
  const page = Math.max(1, Math.floor(height / rows.pitch) - 2);
  const { at, message, tab, causes } = view;
  const go = (to: number | null): void => {
    if (to !== null) change({ at: to });
  };
  const goAtServer = (direction: Direction): void =>
    go(stepAtServer(run, at, serverInFocus(run, view), direction));
  const goFound = (direction: Direction): void =>
    go(found === null ? null : stepAlong(found, at, direction));
  const goDisagreement = (direction: Direction): void =>
    change({
      tab: 'log',
      index: nextDisagreement(logMatrix(run, at), view.index, direction) || view.index,
    });
  return {
    ...desk.always,
    next: () => (found === null ? go(step(run, at, 1)) : goFound(1)),
    previous: () => (found === null ? go(step(run, at, -1)) : goFound(-1)),
    'next-at-server': () => goAtServer(1),
    'previous-at-server': () => goAtServer(-1),
    'to-sending': () => change(followBack(run, at) ?? {}),
    'to-arrival': () => change(followOn(run, at, message) ?? {}),
    'next-disagreement': () => goDisagreement(1),
    'previous-disagreement': () => goDisagreement(-1),
    'zoom-in': () => camera.zoomBy(ZOOM_STEP),
    'zoom-out': () => camera.zoomBy(1 / ZOOM_STEP),
    'zoom-back': () => camera.zoomBy(ROW / rows.pitch),
    'zoom-to-fit': () => camera.fit(view.range ?? [0, Math.max(0, run.length - 1)]),
    'pan-up': () => camera.scrollTo(top - height / 5),
    'pan-down': () => camera.scrollTo(top + height / 5),
    'what-if': () => change({ tab: 'what-if' }),
    cause: () => go(causePosition(run)),
    violation: () => go(stepViolation(run, at)),
    'next-role': () => go(stepRole(lanes, at, 1)),
    'previous-role': () => go(stepRole(lanes, at, -1)),
    'next-term': () => go(stepTerm(lanes, at, 1)),
    'previous-term': () => go(stepTerm(lanes, at, -1)),
    'next-match': () => goFound(1),
    'previous-match': () => goFound(-1),
    'page-down': () => go(step(run, at, page)),
    'page-up': () => go(step(run, at, -page)),
    first: () => go(0),
    last: () => go(run.length),
    causes: () => change({ causes: !causes }),
    'next-tab': () => change({ tab: TABS[(TABS.indexOf(tab) + 1) % TABS.length]! }),
    escape: () => {
      if (document.activeElement instanceof HTMLInputElement) document.activeElement.blur();
      else change(letGo(view));
    },
  };
}

/** One thing after another, the most special first. */
function letGo({ message, causes, server, range }: View): Partial<View> {
  if (range !== null) return { range: null };
  if (message >= 0) return { message: -1 };
  if (causes) return { causes: false };
  return server > 0 ? { server: 0 } : { filter: '' };
}
