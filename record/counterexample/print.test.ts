import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { Peer } from '../../contract/peer.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { mermaidText } from '../format/mermaid-text.ts';
import { printMermaid } from './mermaid.ts';
import { printCounterexample } from './print.ts';
import { buildCounterexample, type CounterexampleTrace } from './counterexample.ts';
import {
  crash,
  decided,
  deliver,
  drawn,
  restart,
  saying,
  timeout,
  TWO_VOTES,
  findNecessity,
} from './testing.ts';
import { anyText } from '../../test/any-text.ts';
import { ciTest } from '../../test/tiered-test.ts';

const canary = scenarioNamed('canary')!.peer;

function toldInFull(peer: Peer, decisions: Parameters<typeof decided>[0]): CounterexampleTrace {
  const schedule = decided(decisions);
  return buildCounterexample(peer, schedule, { necessity: findNecessity(peer, schedule, 100) });
}

const HOSTILE: readonly [name: string, text: string][] = [
  ['the end of a block', 'end'],
  ['lines', 'a\nend\nb\r\u2028c'],
  ['a statement', '; n1->>n2: forged'],
  ['a directive', '%%{init: {"theme": "dark"}}%%'],
  ['entities and HTML', '#35;#59; <script>alert(1)</script> <br/>'],
  ['the end of a code fence', '```\n# heading'],
  ['marks of other languages', '$$x$$ "quoted" `code` \\ {a} [b] ~c~ *d* _e_'],
  ['colours and directions', '\u001b[31mred\u001b[0m \u202egnp.exe \u{1d54f} \ud800'],
  ['words of the grammar', 'wrap: nowrap: Note over n1: x'],
  ['a flood', 'x'.repeat(5_000)],
  ['nothing', ''],
];

/** Characters allowed in a label: none with a special meaning, except in entities and line breaks. */
const LABEL = '(?:[A-Za-z0-9 .,()/+=-]|#\\d+;)*';

/** All forms of printed lines. Mermaid's own parser accepts each of them. */
const SHAPES = [
  /^sequenceDiagram$/,
  /^ {2}participant n\d+$/,
  new RegExp(`^ {2}Note over n\\d+(?:,n\\d+)?: ${LABEL}$`),
  new RegExp(`^ {2}n\\d+(?:->>|--x)n\\d+: ${LABEL}$`),
  /^ {2}rect rgb\(\d+, \d+, \d+\)$/,
  /^ {2}end$/,
];

/** Returns the first error in the diagram source, or null if there is none. */
function faultOf(text: string): string | null {
  if (text.length > 50_000) return `${text.length} characters`;
  const lines = text.split('\n');
  if (lines.pop() !== '') return 'no line end';
  if (lines[0] !== 'sequenceDiagram') return 'no head';
  let depth = 0;
  let arrows = 0;
  const names = new Set<string>();
  for (const line of lines) {
    if (!SHAPES.some((shape) => shape.test(line))) return `unknown line ${line}`;
    if (line.startsWith('  participant ')) names.add(line.slice(14));
    if (line.startsWith('  rect')) depth++;
    if (line === '  end') depth--;
    else if (/\bend\b/i.test(line)) return `an end in ${line}`;
    if (depth < 0) return 'too many ends';
    const ends =
      /^ {2}(n\d+)(?:->>|--x)(n\d+)/.exec(line) ?? /^ {2}Note over (n\d+)(?:,(n\d+))?/.exec(line);
    if (ends?.slice(1).some((name) => name !== undefined && !names.has(name)) === true) return line;
    if (/^ {2}n\d/.test(line)) arrows++;
  }
  if (depth !== 0) return 'not closed';
  return arrows > 500 ? `${arrows} arrows` : null;
}

/** The text that a reader of the diagram sees. */
function shown(label: string): string {
  return label.replaceAll(/#(\d+);/g, (_, code: string) => String.fromCodePoint(Number(code)));
}

describe('a printed counterexample', () => {
  test.each(HOSTILE)('%s from a peer is printed as plain text', (_name, text) => {
    const story = toldInFull(saying(canary, text), TWO_VOTES);
    const lines = printCounterexample(story);
    // oxlint-disable-next-line no-control-regex -- that is the point
    expect(lines.filter((line) => /[\u0000-\u001f\u007f-\u009f\u202e]/.test(line))).toEqual([]);
    expect(lines.filter((line) => line.length > 78)).toEqual([]);
    expect(faultOf(printMermaid(story))).toBeNull();
  });

  test('a diagram shows any text verbatim', async () => {
    await fc.assert(
      fc.property(anyText(60), (text) => {
        const label = mermaidText(text);
        expect(label).toMatch(new RegExp(`^${LABEL}$`));
        expect(label).not.toMatch(/\bend\b/i);
        if (/^[ -~]*$/.test(text)) expect(shown(label)).toBe(text);
      }),
    );
    expect(mermaidText('the END; #1')).toBe('the #69;ND#59; #35;1');
  });

  test('the validator detects invalid diagrams', () => {
    const good = printMermaid(toldInFull(canary, TWO_VOTES));
    expect(faultOf(good)).toBeNull();
    expect(faultOf(good.replace('  end\n', ''))).toBe('not closed');
    expect(faultOf(good.replace('n2->>n1', 'n2->>n9'))).not.toBeNull();
    expect(faultOf(good.replace('t1', 't1; x'))).not.toBeNull();
    expect(faultOf(good.replace('->>', '=>'))).not.toBeNull();
  });

  test('draws a double vote', () => {
    expect(printMermaid(toldInFull(canary, TWO_VOTES)).split('\n')).toEqual([
      'sequenceDiagram',
      '  participant n1',
      '  participant n2',
      '  participant n3',
      '  Note over n1,n3: Vote Once is broken (3 steps, 3 servers, no crashes, no proposals)',
      '  Note over n1: #35;0 election timer fires#58; becomes candidate in term 1#59; asks n2,n3 (-#62;x) for their votes in term 1',
      '  n1--xn2: RequestVote t1 last 0/0, which must not arrive',
      '  Note over n2: #35;2 election timer fires#58; becomes candidate in term 1#59; asks n1 (-#62;#35;4) and n3 (-#62;x) for their votes in term 1',
      '  n2->>n1: #35;4 RequestVote t1 last 0/0',
      '  Note over n1: #35;4 votes for n2',
      '  rect rgb(255, 225, 225)',
      '  Note over n1: n1 voted for n2 in term 1 after it had voted for n1.',
      '  Note over n1: #35;0#58; n1 voted for n1 in term 1',
      '  end',
      '',
    ]);
  });

  test('marks necessary steps if some are not, and steps outside the causal past', () => {
    const lines = printCounterexample(toldInFull(canary, [timeout(3), ...TWO_VOTES]));
    const marks = lines.flatMap((line) => /^ #\d ([*~ ]) n/.exec(line)?.[1] ?? []);
    expect(marks).toEqual(['~', '*', '*', '*']);
    const text = lines.join(' ');
    expect(text).toContain(
      '~ outside the causal past of the violation, so irrelevant to it: 1 step (25 %).',
    );
    expect(text).toContain('* marks the 3 of 4 steps that the violation needs (9 runs).');
  });

  test('does not call a step irrelevant if the violation needs it', () => {
    const trace = toldInFull(canary, [timeout(3), ...TWO_VOTES]);
    const steps = trace.steps.map((step) => ({ ...step, necessary: trace.steps[1]!.necessary }));
    const text = printCounterexample({ ...trace, steps }).join(' ');
    expect(text).toContain('but matters if marked *');
    expect(text).not.toContain('irrelevant');
  });

  test('a style changes only the styling', () => {
    const story = toldInFull(canary, [
      timeout(3),
      crash(3),
      restart(3),
      timeout(1),
      ...TWO_VOTES.slice(1),
    ]);
    const parts = new Set<string>();
    const styled = printCounterexample(story, (part, text) => {
      parts.add(part);
      return `<${text}>`;
    });
    expect(styled.map((line) => line.replaceAll(/[<]|>$/g, ''))).toEqual(
      printCounterexample(story),
    );
    expect([...parts].toSorted()).toEqual(['broken', 'faint', 'lost', 'reference']);
  });

  ciTest('a long counterexample fits as text and as a diagram that reports what it omits', () => {
    const scenario = scenarioNamed('canary')!;
    const story = buildCounterexample(scenario.peer, drawn(scenario, 11));
    const lines = printCounterexample(story);
    expect(lines.length).toBeGreaterThan(story.steps.length);
    expect(lines.filter((line) => line.length > 78)).toEqual([]);
    const diagram = printMermaid(story);
    expect(faultOf(diagram)).toBeNull();
    expect(diagram).toMatch(/Note over n1,n5: The first \d+ of 2715 steps are omitted\n/);
    expect(diagram).toContain(`#35;${story.steps.length - 1} `);
    expect(diagram.length).toBeGreaterThan(40_000);
  });
});

test.each([30, 50, 80, 120])('every line of a counterexample fits %d columns', (columns) => {
  const story = toldInFull(saying(canary, 'a long description '.repeat(9)), TWO_VOTES);
  const drawing = ['-'.repeat(150), `${' '.repeat(140)}marker`];
  const violation = { ...story.header.violation!, property: 'Long Name '.repeat(15), drawing };
  for (const each of [violation, null]) {
    const header = { ...story.header, scenario: 'x'.repeat(130), violation: each };
    const lines = printCounterexample({ ...story, header }, undefined, columns);
    expect(lines.filter((line) => line.length + 2 > columns)).toEqual([]);
  }
});

test('in a diagram, a delivery has a note only if it changes its receiver', () => {
  const vote = deliver('RequestVote', 1, 2);
  const schedule = decided([timeout(1), vote, { ...vote, again: true }]);
  const diagram = printMermaid(buildCounterexample(canary, schedule));
  expect(diagram.match(/n1->>n2|Note over n2:/g)).toEqual(['n1->>n2', 'Note over n2:', 'n1->>n2']);
});
