/** Renders a counterexample as a Mermaid sequence diagram, for example for a GitHub comment. */
import { allServers, diagram, renderLast, note, type StepLines } from '../format/mermaid-frame.ts';
import { mermaidText } from '../format/mermaid-text.ts';
import { isNecessary } from './necessity.ts';
import { describeHealing, lostWriteReason, describeSize, nameOf } from './summary.ts';
import type { CounterexampleTrace, CounterexampleStep } from './counterexample.ts';

/** Mermaid rejects more arrows (`maxEdges`). */
const MAX_ARROWS = 500;

/**
 * Returns a `sequenceDiagram` without a code fence. A message is drawn where it arrives, a lost
 * message only if the violation depends on the loss, and a state only where it changes. If the
 * diagram is too long for Mermaid, its first steps are replaced by a note.
 */
export function printMermaid(counterexample: CounterexampleTrace): string {
  const { servers, violation, scenario } = counterexample.header;
  const { steps } = counterexample;
  const over = allServers(servers);
  const title =
    violation === null ? `No violation (${scenario})` : `${violation.property} is broken`;
  const { lines, omitted } = renderLast(steps.length, MAX_ARROWS, (at) =>
    stepLines(counterexample, steps[at]!),
  );
  const left =
    omitted === 0 ? [] : [note(over, `The first ${omitted} of ${steps.length} steps are omitted`)];
  const body = [
    note(over, `${title} (${describeSize(counterexample)})`),
    ...left,
    ...lines,
    ...describeHealing(counterexample).map((text) => note(over, text)),
  ];
  return diagram(servers, body, ending(counterexample, over));
}

function stepLines(counterexample: CounterexampleTrace, step: CounterexampleStep): StepLines {
  const { node, changes } = step;
  const name = nameOf(step);
  const lines: string[] = [];
  let arrows = 0;
  const message = counterexample.messages[step.arrival];
  const label = `${name} ${step.what}`;
  if (message !== undefined) {
    const { from, to, says } = message;
    arrows++;
    lines.push(`  n${from}->>n${to}: ${mermaidText(`${name} ${says}`)}`);
    // The arrow already shows the message.
    const after = `${name} ${changes.join(', ')}`;
    if (changes.length > 0) lines.push(note(`n${node}`, after));
  } else {
    lines.push(note(`n${node}`, label));
  }
  const reason = lostWriteReason(step);
  if (reason !== null) lines.push(note(`n${node}`, reason));
  for (const place of step.sends) {
    const sent = counterexample.messages[place]!;
    if (!isNecessary(sent.loss)) continue;
    arrows++;
    lines.push(
      `  n${sent.from}--xn${sent.to}: ${mermaidText(`${sent.says}, which must not arrive`)}`,
    );
  }
  return { lines, arrows };
}

function ending(
  { header: { violation }, steps, references }: CounterexampleTrace,
  over: string,
): string[] {
  if (violation === null) return [];
  const last = steps.at(-1);
  const place = violation.kind === 'liveness' || last === undefined ? over : `n${last.node}`;
  const referred = references.map((each) => `${nameOf(each)}: ${each.text}`);
  return [violation.message, ...referred].map((text) => note(place, text));
}
