/** The replies of the line protocol, version 2. docs/reference/lines.md describes each field. */
import {
  ROLES,
  SOURCE_ACTIONS,
  type Configuration,
  type Effect,
  type LogEntry,
  type PeerMessage,
  type Snapshot,
  type SourceNote,
} from '../../contract/index.ts';
import { isRecord } from '../../lib/arguments.ts';
import {
  anything,
  base64,
  converted,
  count,
  flag,
  list,
  named,
  nullable,
  oneOf,
  optional,
  pairs,
  record,
  reject,
  server,
  serverOrNone,
  tag,
  text,
  variants,
  type Shape,
  type ValueOf,
} from './shape.ts';

/** The `token` of a write, or the `requires` of a message, before the host has assigned it. */
export const UNNUMBERED = -1;

export const servers: Shape<number[]> = list(server);

const configuration: Shape<Configuration> = named(
  'configuration',
  converted(
    record({ voters: servers, outgoing: optional(servers), learners: optional(servers) }),
    ({ voters, outgoing = [], learners = [] }) => ({ voters, outgoing, learners }),
  ),
);

/** The program's own data. It is stored and returned, but never compared. */
const context = optional(anything);

export const entries: Shape<LogEntry[]> = list(
  named(
    'entry',
    variants(
      'kind',
      {
        command: record({
          term: count,
          kind: optional(tag('command')),
          command: anything,
          context,
        }),
        noop: record({ term: count, kind: tag('noop'), context }),
        config: record({ term: count, kind: tag('config'), configuration, context }),
      },
      'command',
    ),
  ),
);

export const snapshot: Shape<Snapshot> = named(
  'snapshot',
  record({
    index: count,
    term: count,
    configuration: optional(configuration),
    data: anything,
    context,
  }),
);

export const message: Shape<PeerMessage> = named('message', {
  read(value) {
    if (!isRecord(value)) reject(value, 'an object');
    const { type } = value;
    return typeof type === 'string'
      ? (value as typeof value & PeerMessage)
      : reject(type, 'a string', 'type');
  },
  schema: { type: 'object', properties: { type: text.schema }, required: ['type'] },
});

type EffectOf<T extends Effect['type']> = Extract<Effect, { readonly type: T }>;

function write<T extends object>(shape: Shape<T>): Shape<T & { token: number }> {
  return converted(shape, (fields) => Object.assign(fields, { token: UNNUMBERED }));
}

const saveBlob: Shape<EffectOf<'saveBlob'>> = converted(
  record({
    type: tag('saveBlob'),
    key: text,
    data: optional(anything),
    bytes: optional(base64),
    append: optional(flag),
  }),
  ({ type, key, data, bytes, append = false }) => {
    if ((data === undefined) === (bytes === undefined)) {
      reject(data, 'either `data` or `bytes`', 'data');
    }
    return { type, token: UNNUMBERED, key, data: bytes ?? data, append } as EffectOf<'saveBlob'>;
  },
  {
    oneOf: ['data', 'bytes'].map((name) => ({
      type: 'object',
      properties: { [name]: {} },
      required: [name],
    })),
  },
);

const EFFECTS: { readonly [T in Exclude<Effect['type'], 'storeApplied'>]: Shape<EffectOf<T>> } = {
  saveHardState: write(
    record({
      type: tag('saveHardState'),
      term: count,
      votedFor: serverOrNone,
      commitIndex: optional(count),
    }),
  ),
  appendEntries: write(record({ type: tag('appendEntries'), after: count, entries })),
  saveSnapshot: write(record({ type: tag('saveSnapshot'), snapshot, keep: optional(count) })),
  saveBlob,
  send: converted(
    record({ type: tag('send'), dest: server, body: message, requires: optional(count) }),
    ({ type, dest, body, requires = UNNUMBERED }) => ({ type, to: dest, message: body, requires }),
  ),
  setTimer: record({ type: tag('setTimer'), timer: text, minUs: count, maxUs: count }),
  cancelTimer: record({ type: tag('cancelTimer'), timer: text }),
  apply: record({ type: tag('apply'), first: count, entries }),
  applySnapshot: record({ type: tag('applySnapshot'), snapshot }),
  proposalAccepted: record({ type: tag('proposalAccepted'), id: text, index: count, term: count }),
  proposalForwarded: record({ type: tag('proposalForwarded'), id: text, leader: server }),
  readReady: record({ type: tag('readReady'), id: text, index: count }),
  requestDropped: record({ type: tag('requestDropped'), id: text, leader: serverOrNone }),
  callReturned: record({
    type: tag('callReturned'),
    id: text,
    outcome: oneOf(['acknowledged', 'refused', 'unknown'] as const),
    reason: optional(text),
  }),
  transferResult: record({ type: tag('transferResult'), to: server, succeeded: flag }),
  requestSnapshot: record({ type: tag('requestSnapshot') }),
  stop: record({ type: tag('stop') }),
  log: record({ type: tag('log'), text }),
};

const effects: Shape<Effect[]> = list(named('effect', variants('type', EFFECTS)));

/** A change to the log in memory that no write has caught up with. */
const logChange = converted(
  record({
    snapshotIndex: optional(count),
    snapshotTerm: optional(count),
    after: optional(count),
    entries: optional(entries),
  }),
  (change) => {
    requireTogether(change, 'snapshotIndex', 'snapshotTerm');
    requireTogether(change, 'after', 'entries');
    return change;
  },
  { description: '`snapshotIndex` goes with `snapshotTerm`, and `after` with `entries`.' },
);

function requireTogether(fields: object, one: string, other: string): void {
  if (one in fields === other in fields) return;
  const [given, missing] = one in fields ? [one, other] : [other, one];
  reject(undefined, `a value, because \`${given}\` is present`, missing);
}

/** The members of the view that have changed. */
const viewChange = named(
  'view',
  record({
    role: optional(oneOf(ROLES)),
    term: optional(count),
    votedFor: optional(serverOrNone),
    leader: optional(serverOrNone),
    commitIndex: optional(count),
    configuration: optional(configuration),
    log: optional(logChange),
    progress: optional(
      nullable(pairs(server, nullable(record({ matchIndex: count, nextIndex: count })))),
    ),
    preCandidate: optional(flag),
    tickLease: optional(flag),
    state: optional(anything),
  }),
);

const source: Shape<SourceNote> = named(
  'source',
  converted(
    record({
      action: oneOf(SOURCE_ACTIONS),
      dest: optional(server),
      text: optional(text),
      stack: list(record({ file: text, line: count, function: optional(text) })),
    }),
    ({ dest, ...note }) => ({ ...note, to: dest }),
  ),
);

export const reply = named(
  'reply',
  record({
    effects: optional(effects),
    view: optional(viewChange),
    sources: optional(list(source)),
    quietTicks: optional(count),
    quietWrites: optional(flag),
    panic: optional(record({ reason: text, at: optional(text), stack: optional(text) })),
  }),
);

export type Reply = Omit<ValueOf<typeof reply>, 'effects'> & {
  readonly effects?: readonly Effect[] | undefined;
};
export type ViewChange = ValueOf<typeof viewChange>;
export type LogChange = ValueOf<typeof logChange>;
