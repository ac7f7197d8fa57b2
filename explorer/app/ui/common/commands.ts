/** Implements the keyboard commands and listens for their keys. */
import { useEffect, useRef } from 'preact/hooks';
import { commandForKey, type Command } from '../../model/keyboard.ts';
import { logMatrix, nextDisagreement } from '../../model/log-matrix.ts';
import {
  followBack,
  followForward,
  step,
  stepAlong,
  stepAtServer,
  stepRole,
  stepTerm,
  stepViolation,
  type Direction,
} from '../../model/moves.ts';
import { causePosition, serverInFocus, tabsOf, type View } from '../../model/view.ts';
import type { Camera } from './camera.ts';

interface CommandContext {
  readonly camera: Camera;
  readonly view: View;
  readonly change: (part: Partial<View>) => void;
  /** The commands that act on the page rather than on the view. */
  readonly pageCommands: Readonly<Record<PageCommand, () => void>>;
}

type PageCommand = 'go-to' | 'filter' | 'outcome' | 'details' | 'theme' | 'help' | 'parent';

export type Commands = Readonly<Record<Command, () => void>>;

const ZOOM_STEP = 1.4;

export function createCommands(context: CommandContext): Commands {
  const { camera, view, change } = context;
  const { run, lanes, rows } = camera.scene;
  const { top, height } = camera.window;
  const found = rows.only;
  const tabs = tabsOf(run);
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
    ...context.pageCommands,
    next: () => (found === null ? go(step(run, at, 1)) : goFound(1)),
    previous: () => (found === null ? go(step(run, at, -1)) : goFound(-1)),
    'next-at-server': () => goAtServer(1),
    'previous-at-server': () => goAtServer(-1),
    'to-sending': () => change(followBack(run, at) ?? {}),
    'to-arrival': () => change(followForward(run, at, message) ?? {}),
    'next-disagreement': () => goDisagreement(1),
    'previous-disagreement': () => goDisagreement(-1),
    'zoom-in': () => camera.zoomBy(ZOOM_STEP),
    'zoom-out': () => camera.zoomBy(1 / ZOOM_STEP),
    'zoom-back': () => camera.zoomBy(1 / camera.scale),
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
    'next-tab': () => change({ tab: tabs[(tabs.indexOf(tab) + 1) % tabs.length]! }),
    escape: () => {
      if (document.activeElement instanceof HTMLInputElement) document.activeElement.blur();
      else change(clearSelection(view));
    },
  };
}

/** Clears one selection per call, the most specific first. */
function clearSelection({ message, causes, server, range }: View): Partial<View> {
  if (range !== null) return { range: null };
  if (message >= 0) return { message: -1 };
  if (causes) return { causes: false };
  return server > 0 ? { server: 0 } : { filter: '' };
}

/**
 * Calls `act` with the command or server of each key press, unless the focused element needs the
 * key.
 */
export function useKeyboard(act: (asked: Command | number) => void): void {
  const latest = useRef(act);
  latest.current = act;
  useEffect(() => {
    const press = (event: KeyboardEvent): void => {
      if (event.defaultPrevented || targetNeedsKey(event)) return;
      const asked = commandForKey(event);
      if (asked === null) return;
      event.preventDefault();
      latest.current(asked);
    };
    addEventListener('keydown', press);
    return () => removeEventListener('keydown', press);
  }, []);
}

const SCROLLING = /^(ArrowUp|ArrowDown|Page|Home|End)/;

function targetNeedsKey({ key, target }: KeyboardEvent): boolean {
  if (!(target instanceof HTMLElement)) return false;
  if (target.closest('dialog') !== null) return true;
  if (target.matches('select, input:not([type=checkbox])')) return key !== 'Escape';
  // These elements use the keys to scroll themselves.
  if (/^Arrow(Left|Right)/.test(key))
    return target.scrollWidth > target.clientWidth && getComputedStyle(target).overflowX === 'auto';
  return SCROLLING.test(key) && target.closest('.side, .brief, .popover') !== null;
}
