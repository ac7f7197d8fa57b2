/** The JSON Schema of the line protocol, version 2. `tools/line-schema.ts` publishes it. */
import { DISK_ERRORS, type AnyInput } from '../../../contract/index.ts';
import { SIMULATOR } from '../input.ts';
import { entries, message, reply, servers, snapshot } from '../reply.ts';
import {
  anything,
  base64,
  count,
  flag,
  list,
  named,
  nullable,
  oneOf,
  optional,
  pairs,
  record,
  server,
  serverOrNone,
  tag,
  text,
  variants,
  type JsonSchema,
  type Shape,
} from '../shape.ts';

const durable = named(
  'durable',
  record({
    term: count,
    votedFor: serverOrNone,
    commitIndex: optional(count),
    snapshot: nullable(snapshot),
    trailing: optional(entries),
    entries,
    blobs: optional(pairs(text, anything)),
    bytes: optional(pairs(text, base64)),
  }),
);

const BODIES: Readonly<Record<'init' | Exclude<AnyInput['type'], 'message'>, Shape<unknown>>> = {
  init: record({
    type: tag('init'),
    protocol: { ...count, schema: { const: 2 } },
    node_id: server,
    node_ids: servers,
    voters: servers,
    learners: servers,
    electionTimeoutMinUs: count,
    electionTimeoutMaxUs: count,
    heartbeatUs: count,
    tickUs: count,
    electionTicks: count,
    heartbeatTicks: count,
    noopOnElection: flag,
    maxEntriesPerMessage: count,
    maxInflight: count,
    clockDriftPpm: count,
    options: pairs(text, anything),
    diagnostics: flag,
    sources: optional(flag),
    durable,
  }),
  timer: record({ type: tag('timer'), timer: text }),
  propose: record({ type: tag('propose'), id: text, command: anything }),
  persisted: record({ type: tag('persisted'), token: count }),
  applied: record({ type: tag('applied'), index: count }),
  snapshot: record({ type: tag('snapshot'), index: count, data: anything }),
  read: record({ type: tag('read'), id: text }),
  reconfigure: record({ type: tag('reconfigure'), id: text, voters: servers, learners: servers }),
  transfer: record({ type: tag('transfer'), to: server }),
  writeFailed: record({ type: tag('writeFailed'), token: count, reason: oneOf(DISK_ERRORS) }),
  sendFailed: record({ type: tag('sendFailed'), to: server, message }),
};

/** An instant. The start of a clock's interval is negative early in a run. */
const instant: Shape<unknown> = { ...anything, schema: { type: 'integer' } };

function envelope(src: Shape<unknown>, body: Shape<unknown>): JsonSchema {
  const clock = optional(named('clock', record({ earliestUs: instant, latestUs: instant })));
  const deferred = { deferredTicks: optional(list(count)), deferredToken: optional(count) };
  return record({ src, dest: server, body, random: count, clock, ...deferred }).schema;
}

/** Returns the schema. `#/$defs/input` and `#/$defs/reply` describe the two directions. */
export function lineSchema(): JsonSchema {
  const input = {
    title: 'input',
    oneOf: [
      envelope(server, message),
      envelope(tag(SIMULATOR), named('body', variants('type', BODIES))),
    ],
  };
  const $defs: Record<string, unknown> = {};
  /** Replaces each named schema with a reference to its one definition. */
  const share = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map(share);
    const { title, ...rest } = value as JsonSchema;
    const copy = Object.fromEntries(Object.entries(rest).map(([key, each]) => [key, share(each)]));
    if (typeof title !== 'string') return copy;
    $defs[title] = copy;
    return { $ref: `#/$defs/${title}` };
  };
  return {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    title: 'A line of the raft-sim line protocol, version 2',
    oneOf: share([input, reply.schema]),
    $defs,
  };
}
