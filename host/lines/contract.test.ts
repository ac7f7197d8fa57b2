/**
 * The line protocol is as wide as the peer interface. These tests read the interface's sources, so
 * they fail when it gains a member that programs and WebAssembly modules cannot express.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { parseSync } from '@swc/core';
import { z } from 'zod';
import { answering } from './testing/over-lines.ts';
import { reply } from './reply.ts';
import { lineSchema } from './testing/schema.ts';

// oxlint-disable-next-line typescript/no-explicit-any -- syntax trees and parsed JSON
type Json = any;

const DECLARATIONS = new Map<string, Json>(
  ['effects', 'inputs', 'log', 'peer', 'view']
    .flatMap((file) => {
      const text = readFileSync(`contract/${file}.ts`, 'utf8');
      return parseSync(text, { syntax: 'typescript' }).body as Json[];
    })
    .map((item) => item.declaration ?? item)
    .map((declaration) => [declaration.id?.value, declaration]),
);

/** The members of each object type that the contract's type `name` consists of. */
function objectsOf(name: string): Json[][] {
  const { body, typeAnnotation } = DECLARATIONS.get(name);
  return body === undefined ? typeAnnotation.types.map((each: Json) => each.members) : [body.body];
}

const typeOf = (member: Json): Json => member.typeAnnotation.typeAnnotation;

/** Lists members as `name`, or as `variant.name` for a type whose `type` field selects a variant. */
function listMembers(objects: readonly Json[][]): string[] {
  return objects.flatMap((members) => {
    const tag = members.find(({ key }) => key.value === 'type');
    const prefix = tag === undefined ? '' : `${typeOf(tag).literal.value}.`;
    return members.map(({ key }) => prefix + key.value);
  });
}

const SCHEMA = lineSchema() as Json;
const { $defs } = SCHEMA;

/** The same for the properties of a schema. */
function listFields(schema: Json): string[] {
  if (schema.properties === undefined) return schema.oneOf.flatMap(listFields);
  const tag = schema.properties.type?.const;
  return Object.keys(schema.properties).map((key) => (tag === undefined ? key : `${tag}.${key}`));
}

const ENVELOPE = listFields($defs.input);
const INIT = Object.keys($defs.body.oneOf[0].properties);
const BODIES = [...listFields($defs.body), ...ENVELOPE];
const OPTIONAL_INPUTS = objectsOf('OptionalInputs')[0]!.map((member) => typeOf(member).members);

/**
 * Each type of the contract, the fields of the lines that carry it, and the members that travel
 * under another name. The host itself keeps track of those that map to null.
 */
const TYPES: readonly (readonly [string, Json[][], string[], Record<string, string | null>])[] = [
  [
    'Effect',
    objectsOf('Effect'),
    listFields($defs.effect),
    {
      'send.to': 'send.dest',
      'send.message': 'send.body',
      'saveHardState.token': null,
      'appendEntries.token': null,
      'saveSnapshot.token': null,
      'saveBlob.token': null,
      'saveBlob.says': null,
      // Internal: only hosted classes mix blocking and other writes.
      'saveHardState.background': null,
      'appendEntries.background': null,
      'saveSnapshot.background': null,
      'saveBlob.background': null,
      // Internal: only a class has simulated files.
      'saveHardState.isInstant': null,
      'appendEntries.isInstant': null,
      'appendEntries.writtenEnd': null,
      'saveSnapshot.isInstant': null,
      'saveBlob.isInstant': null,
      'saveBlob.file': null,
      // Internal: only hosts set these.
      'requestDropped.isPending': null,
      'requestDropped.isTimedOut': null,
      'requestDropped.isInferred': null,
      'callReturned.isInferred': null,
      'callReturned.isDeferred': null,
      'callReturned.isPending': null,
      'callReturned.isWrite': null,
      'stop.exit': null,
      'log.incident': null,
      'log.isStubGap': null,
      'log.isOfService': null,
      'log.snapshotError': null,
      'readReady.isPending': null,
      // Only a hosted class runs its own store.
      'callReturned.call': null,
      'callReturned.output': null,
      'storeApplied.type': null,
      'storeApplied.index': null,
      'storeApplied.previous': null,
      'storeApplied.state': null,
      'storeApplied.after': null,
    },
  ],
  [
    'Input',
    [...objectsOf('CommonInput'), ...OPTIONAL_INPUTS],
    BODIES,
    {
      'message.type': 'src',
      'message.from': 'src',
      'message.message': 'body',
      'propose.call': null,
      'read.call': null,
    },
  ],
  [
    'PeerConfig',
    objectsOf('PeerConfig'),
    [...INIT, ...ENVELOPE],
    {
      id: 'node_id',
      peers: 'node_ids',
      bootstrap: 'voters',
      chance: 'random',
      sharedClock: null,
      probes: null,
      // These concern only a class in a realm, or a lab solution.
      without: null,
      unread: null,
      comparedIndices: null,
      courseTiming: null,
      pauseVariant: null,
    },
  ],
  ['StepResult', objectsOf('StepResult'), listFields($defs.reply), { state: null }],
  ['Clock', objectsOf('Clock'), listFields($defs.clock), {}],
  ['Durable', objectsOf('Durable'), listFields($defs.durable), { files: null, process: null }],
  [
    'PeerView',
    objectsOf('PeerView'),
    listFields($defs.view),
    {
      lastApplied: null,
      countedCommit: null,
      finding: null,
      hiddenCommit: null,
      lag: null,
      applies: null,
      storedSnapshot: null,
      clockUs: null,
    },
  ],
  [
    'ProgressView',
    objectsOf('ProgressView'),
    listFields($defs.view.properties.progress.anyOf[0].additionalProperties.anyOf[0]),
    {},
  ],
  ['LogEntry', objectsOf('LogEntry'), listFields($defs.entry), {}],
  ['Snapshot', objectsOf('Snapshot'), listFields($defs.snapshot), {}],
  ['Configuration', objectsOf('Configuration'), listFields($defs.configuration), {}],
];

test.each(TYPES)('the lines carry every member of %s', (_, objects, fields, renamed) => {
  const members = listMembers(objects);
  expect(members.length).toBeGreaterThan(1);
  const missing = members.filter((member) => {
    return renamed[member] !== null && !fields.includes(renamed[member] ?? member);
  });
  expect(missing).toEqual([]);
});

test('every declaration of a peer is passed on', () => {
  const implemented = ['init', 'step', 'view', 'states', 'save', 'restore', 'needs'];
  const names = listMembers(objectsOf('Peer')).filter((name) => !implemented.includes(name));
  const declarations = {
    ...Object.fromEntries(names.map((name) => [name, `the ${name}`])),
    // The host adds to these.
    adapterTraits: { notes: ['a note'] },
  };
  expect(answering(() => String, { ...declarations, needs: ['clock'] })).toMatchObject({
    ...declarations,
    needs: ['chance', 'clock'],
  });
});

test('the published schema is current: run tools/line-schema.ts', () => {
  expect(JSON.parse(readFileSync('docs/reference/lines.schema.json', 'utf8'))).toEqual(SCHEMA);
});

describe('the examples of the reference page', () => {
  const page = readFileSync('docs/reference/lines.md', 'utf8');
  const lines = [...page.matchAll(/^```jsonl\n(.*?)\n```$/gms)].flatMap(([, all]) =>
    all!.split('\n'),
  );
  const examples = lines.map((line) => JSON.parse(line));
  const inputs = examples.filter((each) => 'src' in each);
  const replies = examples.filter((each) => !('src' in each));

  test('conform to the schema, and the host accepts the replies', () => {
    const schema = z.fromJSONSchema(SCHEMA);
    expect(examples.filter((each) => !schema.safeParse(each).success)).toEqual([]);
    expect(schema.safeParse({ effects: [{ type: 'stop', now: true }] }).success).toBe(false);
    for (const each of replies) reply.read(structuredClone(each));
  });

  test('show every field of every line', () => {
    const tagged = (objects: Json[]): string[] =>
      objects.flatMap((each) => Object.keys(each).map((key) => `${each.type}.${key}`));
    const shown = [
      ...examples.flatMap(Object.keys),
      ...tagged(inputs.map(({ body }) => body)),
      ...tagged(replies.flatMap(({ effects = [] }) => effects)),
      ...replies.flatMap(({ view = {} }) => Object.keys(view)),
      ...inputs.flatMap(({ body }) => Object.keys(body.durable ?? {})),
    ];
    const all = ['input', 'body', 'durable', 'reply', 'effect', 'view'].flatMap((name) =>
      listFields($defs[name]),
    );
    expect(all.filter((field) => !shown.includes(field))).toEqual([]);
  });
});
