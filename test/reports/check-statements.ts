/**
 * Checks the sentences of a report against its run. It reads their text, and shares only the notation
 * with the modules that write them. A sentence that it does not know counts as false.
 */
import type { PeerView } from '../../contract/peer.ts';
import type { Diagnosis } from '../../record/counterexample/diagnosis.ts';
import { describeEvent } from '../../record/format/events.ts';
import { valueAt } from '../../record/paths.ts';
import type { RunEvent, RunMessage } from '../../record/recorder/run-event.ts';
import type { Recording } from '../../record/recording.ts';
import type { HistoryRow } from '../../record/source.ts';
import { describeConfiguration } from '../../sim/node/clients.ts';
import { formatPosition } from '../../sim/node/values.ts';

/** What the run shows about the server and the event of a row. */
interface Facts {
  readonly run: Recording;
  readonly node: number;
  readonly event: RunEvent;
  readonly before: PeerView;
  readonly after: PeerView;
  /** The messages that the step asked for, and that left the server at any time. */
  readonly sent: readonly RunMessage[];
}

type Rule = (facts: Facts, ...parts: string[]) => boolean;

const membersIn = ({ configuration }: PeerView): string | undefined =>
  configuration && describeConfiguration(configuration);

const roleIn = ({ role, preCandidate }: PeerView): string =>
  preCandidate ? 'pre-candidate' : role;

function termAt({ log }: PeerView, index: string): number | undefined {
  return +index > log.snapshotIndex && +index <= log.lastIndex
    ? log.entryAt(+index)?.term
    : undefined;
}

function serverNamed({ node }: Facts, name: string | undefined): number {
  return name === 'itself' ? node : Number(name?.slice(1) ?? 0);
}

function hasEffect({ event }: Facts, type: string, members: object = {}): boolean {
  return event.effects.some((effect) =>
    Object.entries({ type, ...members }).every(
      ([name, value]) => Reflect.get(effect, name) === value,
    ),
  );
}

function valueIn(view: PeerView, name: string, id: string): string {
  const values: Record<string, number | string | undefined> = {
    term: view.term,
    'last index': view.log.lastIndex,
    snapshot: view.log.snapshotIndex,
    commit: view.commitIndex,
    configuration: membersIn(view),
    match: view.progress?.[+id]?.matchIndex,
    next: view.progress?.[+id]?.nextIndex,
  };
  return String(values[name] ?? 'none');
}

const OUTCOMES: Record<string, string> = {
  success: 'acknowledged',
  'a refusal': 'refused',
  'an error': 'unknown',
};

const ANSWERS: Record<string, string> = {
  accepts: 'proposalAccepted',
  forwards: 'proposalForwarded',
  refuses: 'requestDropped',
  'allows the read': 'readReady',
  'returns from': 'callReturned',
};

/** The first pattern that matches a whole clause decides. */
const RULES: readonly (readonly [RegExp, Rule])[] = [
  [
    /(.*) \(durable before the crash\)/,
    (f, rest) => {
      const later = f.run.events.slice(f.event.number).filter(({ node }) => node === f.node);
      const life = later.slice(
        0,
        later.findIndex(({ crashes }) => crashes.length > 0),
      );
      const isOwn = ({ name, what }: RunEvent): boolean =>
        name === 'persisted' &&
        f.event.effects.some((it) => 'token' in it && `w${it.token}` === what);
      return holds(f, rest) && life.some(isOwn);
    },
  ],
  [
    /changes (.*)/,
    ({ run, node, event: { number } }, list) =>
      [...list.matchAll(/(?:^|; )([\w.]+): /g)].every(([, path]) => {
        const [before, after] = [number, number + 1].map((at) =>
          valueAt(run.ownStateIn(run.touchAt(node, at)), path!.split('.')),
        );
        return before !== after;
      }),
  ],
  [
    /sends nothing( new)?/,
    (f, isNew) => !hasEffect(f, 'send') && f.event.sent.length > 0 === Boolean(isNew),
  ],
  [
    /answers request (.*) with (.*)/,
    (f, id, words) => hasEffect(f, 'callReturned', { id, outcome: OUTCOMES[words] }),
  ],
  [/sets no timer/, (f) => !hasEffect(f, 'setTimer')],
  [
    /gives no answer as (\S+)/,
    (f, role) => roleIn(f.before) === role && !f.event.effects.some((it) => 'id' in it),
  ],
  [
    /keeps resetting its (.*) timer/,
    (f, timer) =>
      hasEffect(f, 'setTimer', { timer }) &&
      !f.run.events
        .slice(f.event.number)
        .some((it) => it.node === f.node && it.name === 'timer' && it.what === timer),
  ],
  [/(set|cancel)s its (.*) timer/, (f, verb, timer) => hasEffect(f, `${verb}Timer`, { timer })],
  [
    /(term|last index|snapshot|commit|configuration|match|next)(?:\[n(\d+)\])? (.* -> .*)/,
    (f, name, id, change) =>
      change === `${valueIn(f.before, name, id)} -> ${valueIn(f.after, name, id)}`,
  ],
  [
    /becomes (\S+) (?:of|in) term (\d+)/,
    (f, role, term) =>
      roleIn(f.before) !== role && roleIn(f.after) === role && f.after.term === +term,
  ],
  [
    /goes on leading in term (\d+)/,
    (f, term) => f.after.role === 'leader' && f.after.term === +term,
  ],
  [
    /stops leading term (\d+)/,
    (f, term) => f.before.role === 'leader' && f.after.role !== 'leader' && f.before.term === +term,
  ],
  [
    /enters term (\d+)(?: (?:and votes|with a vote) for (\w+))?/,
    (f, term, vote) =>
      f.before.term !== +term &&
      f.after.term === +term &&
      (!vote || f.after.votedFor === serverNamed(f, vote)),
  ],
  [
    /(?:(?:votes|has a vote) for (\w+)|clears its vote) in term (\d+)/,
    (f, vote, term) => f.after.votedFor === serverNamed(f, vote) && f.after.term === +term,
  ],
  [
    /(?:appends|overwrites with|with) entry (\d+) of term (\d+).*/,
    (f, index, term) => termAt(f.after, index) === +term,
  ],
  [
    /drops entry (\d+) of term (\d+).*/,
    (f, index, term) => termAt(f.before, index) === +term && termAt(f.after, index) === undefined,
  ],
  [
    /(?:commits up to entry|lowers its commit index to|with commit index) (\d+)/,
    (f, index) => f.after.commitIndex === +index,
  ],
  [
    /sets the match index for n(\d+) to (\d+)/,
    (f, id, index) => valueIn(f.after, 'match', id) === index,
  ],
  [/has match index (\d+) for n(\d+)/, (f, index, id) => valueIn(f.after, 'match', id) === index],
  [
    /has a snapshot up to entry (\d+) of term (\d+)/,
    ({ after: { log } }, index, term) => log.snapshotIndex === +index && log.snapshotTerm === +term,
  ],
  [/(?:uses|with) the configuration (.*)/, (f, members) => membersIn(f.after) === members],
  [
    /now has the configuration (.*) in its (?:log|snapshot)/,
    (f, members) => loggedMembers(f) === members,
  ],
  [
    /applies entry (\d+)/,
    (f, index) =>
      f.event.effects.some(
        (it) => it.type === 'apply' && +index >= it.first && +index < it.first + it.entries.length,
      ),
  ],
  [
    /restores a snapshot up to entry (\d+)/,
    (f, index) =>
      f.event.effects.some((it) => it.type === 'applySnapshot' && it.snapshot.index === +index),
  ],
  [
    /begins to save entry (\d+)/,
    (f, index) =>
      f.event.effects.some(
        (it) =>
          it.type === 'appendEntries' &&
          +index > it.after &&
          +index <= it.after + it.entries.length,
      ),
  ],
  [
    /begins to delete its stored entries after (\d+)/,
    (f, after) => hasEffect(f, 'appendEntries', { after: +after }),
  ],
  [
    /begins to save term (\d+) and (?:no vote|a vote for (\w+))/,
    (f, term, vote) =>
      hasEffect(f, 'saveHardState', { term: +term, votedFor: serverNamed(f, vote) }),
  ],
  [
    /(accepts|forwards|refuses|allows the read|returns from) (.+?)(?: at index (\d+))?/,
    (f, verb, id, index) => hasEffect(f, ANSWERS[verb]!, { id, ...(index && { index: +index }) }),
  ],
  [
    /acknowledges up to entry (\d+) to n(\d+)/,
    (f, index, to) => f.sent.some((it) => it.to === +to && it.match === +index),
  ],
  [
    /sends n(\d+) its vote for term (\d+)/,
    (f, to, term) => f.sent.some((it) => it.vote === +to && it.term === +term),
  ],
  [
    /sends (\w+) of term (\d+) to n(\d+)/,
    (f, type, term, to) =>
      f.sent.some((it) => it.message.type === type && it.term === +term && it.to === +to),
  ],
  [
    /(sends|queues) (.*) to (n[\d, n]+)/,
    (f, verb, says, names) =>
      f.sent.length > 0 === (verb === 'sends') &&
      names
        .split(', ')
        .every((name) =>
          f.event.effects.some(
            (it) =>
              it.type === 'send' &&
              `n${it.to}` === name &&
              says.split('[...]').every((part) => f.run.peer.describe(it.message).includes(part)),
          ),
        ),
  ],
  [
    /receives the vote of n(\d+) for term (\d+)/,
    ({ event: { arrived }, node }, from, term) =>
      arrived?.from === +from && arrived.term === +term && arrived.vote === node,
  ],
  [
    /receives (\w+)(?: of term (\d+))? from n(\d+)/,
    ({ event: { arrived } }, type, term, from) =>
      arrived?.from === +from && arrived.message.type === type && (!term || arrived.term === +term),
  ],
  [
    /(?:receives request|handles the (?:proposal|request)) "?(.*?)"?(?: from a client)?/,
    (f, request) => f.event.what.includes(request),
  ],
  [/handles its (.*) timer/, ({ event }, name) => event.name === 'timer' && event.what === name],
  [/handles its service's \w+ \w+ (\d+)/, ({ event }, index) => event.what === index],
  [
    /finishes (?:a write|the write that held its message back)/,
    (f) => f.event.name === 'persisted',
  ],
  [/crashes/, (f) => f.event.crashes.some(({ node }) => node === f.node)],
  [/gets a new, empty disk/, (f) => f.after.term === 0],
  [
    /(?:re)?starts:? ?(.*)/,
    (f, rest) =>
      f.event.asides.some((it) => it.kind === 'restart' && it.node === f.node) &&
      (rest === '' || rest.split(/, (?=with)/).every((part) => holds(f, part))),
  ],
  [/in term (\d+)/, (f, term) => f.after.term === +term],
  [/with (?:no vote|a vote for (\w+))/, (f, vote) => f.after.votedFor === serverNamed(f, vote)],
  [/with entry (\d+) in its snapshot/, (f, index) => f.after.log.snapshotIndex >= +index],
  [/without entry (\d+)/, (f, index) => f.after.log.lastIndex < +index],
];

function loggedMembers({ run, node, event, after: { log } }: Facts): string | undefined {
  for (let index = log.lastIndex; index > log.snapshotIndex; index--) {
    const entry = log.entryAt(index);
    if (entry?.kind === 'config') return describeConfiguration(entry.configuration);
  }
  const stored = run.events
    .slice(0, event.number + 1)
    .flatMap((each) => (each.node === node ? each.effects : []))
    .flatMap((each) => (each.type === 'saveSnapshot' ? each.snapshot : []))
    .findLast(({ index }) => index === log.snapshotIndex)?.configuration;
  return stored ? describeConfiguration(stored) : membersIn(run.touchAt(1, 0).view);
}

function holds(facts: Facts, clause: string): boolean {
  for (const [pattern, rule] of RULES) {
    const match = new RegExp(`^${pattern.source}$`).exec(clause);
    if (match !== null) return rule(facts, ...match.slice(1));
  }
  return false;
}

function isTrueRow(run: Recording, { event: number, node, text }: HistoryRow): boolean {
  const event = run.events[number];
  if (event === undefined)
    return text.startsWith('starts: sets no timer') && timersAt(run, node, 0) === 'none';
  const asked = new Set(event.effects.map((each) => each.type === 'send' && each.message));
  const sent = run.messages.filter(({ message }) => asked.has(message));
  const [before, after] = [run.touchAt(node, number).view, run.touchAt(node, number + 1).view];
  const { arrived } = event;
  const input = arrived
    ? `n${event.node} receives ${arrived.kind} from n${arrived.from}`
    : describeEvent(event);
  const whole = `n${node} ${text}`;
  const clause = whole.startsWith(`${input}: `) ? whole.slice(input.length + 2) : text;
  return whole === input || holds({ run, node, event, before, after, sent }, clause);
}

function timersAt(run: Recording, node: number, position: number): string {
  const { timers } = run.worldAt(position).nodes[node]!;
  const armed = timers.names.filter((_, slot) => timers.deadline(slot) !== undefined);
  return [...new Set(armed.map((name) => name.replace(/ \d+$/, '')))].join(', ') || 'none';
}

/** A count covers the events that it names. */
function isTrueCount(run: Recording, repeats: string): boolean {
  const match = /n(\d+) receives (.*) from n(\d+) (\d+) times, from #(\d+) to #(\d+)/.exec(repeats);
  if (match === null) return repeats.includes(' keeps handling ');
  const [to, , from, count, first, last] = match.slice(1).map(Number);
  const alike = run.events
    .slice(first, last! + 1)
    .filter(
      ({ node, arrived, discarded }) =>
        node === to && discarded === null && arrived?.from === from && arrived?.kind === match[2],
    );
  return alike.length === count && alike[0]!.number === first && alike.at(-1)!.number === last;
}

function isTrueCell(run: Recording, node: number, title: string, cell: string): boolean {
  const untilUs = Number(run.violation!.facts['untilUs'] ?? Infinity);
  const end = run.events.find(({ timeUs }) => timeUs >= untilUs)?.number ?? run.length;
  const view = run.viewAt(node, end);
  if (title === 'server') return cell === `n${node}`;
  if (view === null) return cell === 'down';
  const { nodes } = run.worldAt(end);
  if (title === 'match' || title === 'next')
    return nodes.some(
      (it) => it.up && it.view.role === 'leader' && valueIn(it.view, title, String(node)) === cell,
    );
  const cells: Record<string, string | undefined> = {
    role: roleIn(view),
    durable: String(nodes[node]!.disk.log.lastIndex),
    vote: `n${view.votedFor}`,
    last: formatPosition(view.log.lastIndex, view.log.lastTerm),
    applied: String(nodes[node]!.service.appliedIndex),
    timers: timersAt(run, node, end),
    members: membersIn(view),
  };
  return cell === (cells[title] ?? valueIn(view, title, ''));
}

/** What is known about the code of the peer. */
export interface Code {
  readonly lines: readonly string[];
  /** Whether the function ran in the event, and returned `result` if that is given. */
  hasRun(event: number, name: string, result?: string): boolean;
}

/** Returns each row, count, cell and named function of a diagnosis, with whether the run confirms it. */
export function checkStatements(
  run: Recording,
  { history, stall, repeats }: Pick<Diagnosis, 'history' | 'stall' | 'repeats'>,
  code?: Code,
): [statement: string, isTrue: boolean][] {
  const checked: [string, boolean][] = [];
  const [titles = [], ...servers] = stall?.servers ?? [];
  for (const [at, cells] of servers.entries()) {
    for (const [column, title] of titles.entries()) {
      const cell = cells[column]!;
      if (cell !== '')
        checked.push([`n${at + 1} ${title} ${cell}`, isTrueCell(run, at + 1, title, cell)]);
    }
  }
  if (repeats !== undefined) checked.push([repeats, isTrueCount(run, repeats)]);
  for (const row of history?.rows ?? []) {
    const { event, node, text, stack } = row;
    const add = (words: string, isTrue: boolean): void =>
      void checked.push([`#${event} n${node} ${words}`, isTrue]);
    const [, tested, result] = /^after (\w+) returned (\S+)$/.exec(text) ?? [];
    if (tested !== undefined) add(text, code!.hasRun(event, tested, result));
    else add(text, isTrueRow(run, row));
    for (const { function: name = '' } of stack) add(`runs ${name}`, code!.hasRun(event, name));
  }
  return checked;
}
