/** The key bindings. The help dialog is generated from the same table. */

export const BINDINGS = [
  { keys: ['j', 'ArrowDown', 'ArrowRight'], command: 'next', meaning: 'next event' },
  { keys: ['k', 'ArrowUp', 'ArrowLeft'], command: 'previous', meaning: 'previous event' },
  { keys: ['.'], command: 'next-at-server', meaning: 'next event of the selected server' },
  { keys: [','], command: 'previous-at-server', meaning: 'previous event of the selected server' },
  { keys: [']'], command: 'to-arrival', meaning: 'follow the message to its arrival' },
  { keys: ['['], command: 'to-sending', meaning: 'follow the message back to its send' },
  { keys: ['x'], command: 'cause', meaning: 'the cause of the violation, or its first suspect' },
  { keys: ['X'], command: 'violation', meaning: 'where the violation was detected' },
  { keys: ['n'], command: 'next-disagreement', meaning: 'next index at which logs disagree' },
  {
    keys: ['N'],
    command: 'previous-disagreement',
    meaning: 'previous index at which logs disagree',
  },
  { keys: ['w'], command: 'zoom-in', meaning: 'zoom in (or Ctrl and the wheel)' },
  { keys: ['s'], command: 'zoom-out', meaning: 'zoom out' },
  { keys: ['a'], command: 'pan-up', meaning: 'pan to earlier events' },
  { keys: ['d'], command: 'pan-down', meaning: 'pan to later events' },
  {
    keys: ['z'],
    command: 'zoom-to-fit',
    meaning: 'zoom to the dragged range, or to the whole run',
  },
  { keys: ['0'], command: 'zoom-back', meaning: 'zoom back to 100 %' },
  { keys: ['i'], command: 'what-if', meaning: 'what if something else happened here?' },
  { keys: ['u'], command: 'parent', meaning: 'from a branch back to its parent' },
  { keys: ['r'], command: 'next-role', meaning: 'next role change' },
  { keys: ['R'], command: 'previous-role', meaning: 'previous role change' },
  { keys: ['t'], command: 'next-term', meaning: 'next new term' },
  { keys: ['T'], command: 'previous-term', meaning: 'previous new term' },
  { keys: ['f'], command: 'next-match', meaning: 'next event that matches the filter' },
  { keys: ['F'], command: 'previous-match', meaning: 'previous event that matches the filter' },
  { keys: ['PageDown'], command: 'page-down', meaning: 'one page of events forwards' },
  { keys: ['PageUp'], command: 'page-up', meaning: 'one page of events back' },
  { keys: ['Home'], command: 'first', meaning: 'the start' },
  { keys: ['End'], command: 'last', meaning: 'the end' },
  {
    keys: ['g'],
    command: 'go-to',
    meaning: 'go to an event (#811) or a time (12.5s)',
  },
  { keys: ['/'], command: 'filter', meaning: 'filter the events' },
  { keys: ['c'], command: 'causes', meaning: 'causal past and future, on or off' },
  { keys: ['v'], command: 'next-tab', meaning: 'next details panel' },
  { keys: ['y'], command: 'outcome', meaning: 'expand or collapse the counterexample' },
  { keys: ['p'], command: 'details', meaning: 'expand or collapse the details panel' },
  { keys: ['o'], command: 'theme', meaning: 'light or dark' },
  { keys: ['?'], command: 'help', meaning: 'this help' },
  { keys: ['Escape'], command: 'escape', meaning: 'close, or clear the selection' },
] as const;

export type Command = (typeof BINDINGS)[number]['command'];

const COMMANDS: ReadonlyMap<string, Command> = new Map(
  BINDINGS.flatMap(({ keys, command }) => keys.map((key) => [key, command] as const)),
);

/** The fields of a KeyboardEvent that are used. */
interface Key {
  readonly key: string;
  readonly ctrlKey: boolean;
  readonly metaKey: boolean;
  readonly altKey: boolean;
}

/** Returns the command bound to a key, a server number (1 to 9), or null. */
export function commandForKey({ key, ctrlKey, metaKey, altKey }: Key): Command | number | null {
  if (ctrlKey || metaKey || altKey) return null;
  if (/^[1-9]$/.test(key)) return Number(key);
  return COMMANDS.get(key) ?? null;
}
