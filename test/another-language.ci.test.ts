// @isolated: it mocks modules.
/**
 * Translates every sentence and checks that failures are still distinguished, shrunk, explained and
 * drawn as before. Fails if one module parses the text of another.
 */
import { beforeAll, describe, expect, test } from '@jest/globals';
// Must be imported before the text that it replaces.
import { whileScrambled, scramble, scramblePeer, scrambleProperty } from './another-language.ts';
import type { Peer } from '../contract/peer.ts';
import { diagramShapes } from '../explorer/app/diagram/diagram-shapes.ts';
import { overviewShapes } from '../explorer/app/diagram/overview-shapes.ts';
import { buildScene } from '../explorer/app/diagram/scene.ts';
import { unpackRun } from '../explorer/decode.ts';
import { packRun } from '../explorer/payload.ts';
import { faultsOf } from '../record/fault-intervals.ts';
import { Recording } from '../record/recording.ts';
import { printMermaidRun } from '../record/exports/mermaid.ts';
import { recordSteps } from '../record/counterexample/record.ts';
import { normalise } from '../record/counterexample/settle.ts';
import { buildCounterexample } from '../record/counterexample/counterexample.ts';
import { pastOfViolation, findWitnesses } from '../record/counterexample/witnesses.ts';
import { describeNote } from '../record/format/notes.ts';
import { PLANTED_BUGS } from '../scenarios/bugs/index.ts';
import { scenarioNamed } from '../scenarios/index.ts';
import { shrink } from '../search/shrink/shrink.ts';
import { strategyNamed } from '../search/strategies/index.ts';
import { peerContract } from '../sim/check/contract.ts';
import { allInvariants } from '../sim/check/invariants/index.ts';
import { livenessAfterHeal } from '../sim/check/liveness/liveness.ts';
import { signatureOf } from '../sim/check/signature.ts';
import { runSchedule } from '../sim/run.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { leading, sized } from './tier.ts';
import { findNecessity } from '../record/counterexample/testing.ts';

/** A planted bug, a seed that shows it, and the violated invariant. */
const FAILURES = [
  ['double-vote', 'uniform', 1, 'Vote Once'],
  ['half-a-quorum', 'chaos', 3, 'Elected By Majority'],
  ['length-only-comparison', 'uniform', 17, 'Election Restriction'],
  ['commit-to-end-of-log', 'uniform', 10, 'State Machine Safety'],
  ['entries-appended-not-placed', 'uniform', 4, 'Log Matching'],
  ['snapshot-past-applied', 'chaos', 18, 'Replica Agreement'],
  ['most-frequent-match', 'uniform', 1, 'Commit Durability'],
  ['entries-appended-not-placed', 'uniform', 1, 'Match Truth'],
  ['term-from-snapshot', 'uniform', 1, 'Monotone Term'],
  ['match-goes-back', 'uniform', 1, 'Monotone Match'],
  ['truncates-always', 'uniform', 2, 'Committed Never Truncated'],
  ['request-below-snapshot-refused', 'uniform', 15, 'Acknowledged Kept'],
  ['unchecked-heartbeat', 'uniform', 2, 'Effect Ordering'],
  ['vote-cleared-by-append', 'uniform', 1, 'Restart Truth'],
  ['snapshot-past-applied', 'uniform', 1, 'Snapshot Truth'],
  ['vote-kept-in-new-term', 'uniform', 2, 'Liveness After Heal'],
] as const;

/** The ones that shrink quickly. */
const SHRUNK: readonly string[] = ['Vote Once', 'Effect Ordering', 'Match Truth', 'Monotone Match'];

function scheduleOf(bug: string, strategy: string, low: number): Schedule {
  const seed = { high: 0, low };
  const drawn = (strategyNamed(strategy) ?? scenarioNamed(strategy)!).draw(seed, sizeFor(bug));
  return { scenario: `bug-${bug}`, seed, ...drawn };
}

const sizeFor = (bug: string): number => PLANTED_BUGS.find(({ name }) => name === bug)!.peers ?? 3;

const quietPeerOf = (bug: string): Peer => scenarioNamed(`bug-${bug}`)!.peer;

const peerOf = (bug: string): Peer => scramblePeer(quietPeerOf(bug));

/** All findings about a failing run, without the sentences. */
function findings(peer: Peer, schedule: Schedule) {
  const { violation } = runSchedule(peer, schedule);
  const record = recordSteps(peer, normalise(peer, schedule));
  const { roots } = findWitnesses(record);
  const { steps, references, past } = buildCounterexample(peer, schedule);
  return {
    signature: signatureOf(violation!),
    property: violation!.property,
    facts: violation!.facts,
    roots,
    inside: pastOfViolation(record, findWitnesses(record))?.inside,
    references: references.map(({ step }) => step),
    past,
    inPast: steps.map(({ inPast }) => inPast),
  };
}

beforeAll(() => {
  for (const property of [...allInvariants, peerContract, livenessAfterHeal])
    scrambleProperty(property);
});

/** The page's drawing of a run, without the texts of its labels. */
function drawingsOf(recording: Recording): readonly object[] {
  const scene = buildScene(unpackRun(packRun(recording, { story: [], commands: [] })));
  const window = { top: 0, width: 1_000, height: scene.rows.height };
  const emphasis = { event: 40, message: 3, server: 0, causes: true };
  return [...diagramShapes(scene, window, emphasis), ...overviewShapes(scene, 1_000, null)].map(
    (shape) => ({ ...shape, text: '' }),
  );
}

/** The arrows and notes of a Mermaid diagram, without their texts. */
function sequenceOf(recording: Recording): readonly string[] {
  return printMermaidRun(recording)
    .split('\n')
    .map((line) => line.split(':')[0]!);
}

describe('in another language', () => {
  test.each(FAILURES)('%s, %s seed %i: %s is the same failure', (bug, strategy, low, property) => {
    const peer = peerOf(bug);
    const schedule = scheduleOf(bug, strategy, low);
    const found = findings(peer, schedule);
    expect(found.property).toBe(property);
    expect(whileScrambled(() => findings(peer, schedule))).toEqual(found);
  });

  test.each(FAILURES)(
    '%s, %s seed %i: %s does not depend on `describe`',
    (bug, strategy, low, _property) => {
      const peer = quietPeerOf(bug);
      const [own, blank] = [peer, { ...peer, describe: () => '' }].map((each) => {
        const { hash, violation } = runSchedule(each, scheduleOf(bug, strategy, low));
        return [hash, signatureOf(violation!)];
      });
      expect(blank).toEqual(own);
    },
  );

  test('sentences do differ', () => {
    const [bug, strategy, low] = FAILURES[0];
    const told = (): string[] => {
      const { header, steps } = buildCounterexample(peerOf(bug), scheduleOf(bug, strategy, low));
      return [header.violation!.message, ...steps.map(({ what }) => what)];
    };
    const words = told();
    whileScrambled(told).forEach((each, i) => expect(each).not.toBe(words[i]));
    const note = { kind: 'lost-for-good', node: 1 } as const;
    expect(whileScrambled(() => describeNote(note))).toBe(scramble(describeNote(note)));
  });

  test.each(
    leading(
      FAILURES.filter(([, , , property]) => SHRUNK.includes(property)),
      2,
      2,
    ),
  )(
    '%s, %s seed %i: %s is shrunk to the same, and needs the same',
    (bug, strategy, low, _property) => {
      const peer = peerOf(bug);
      const shrunk = () => {
        const { best, runs } = shrink(peer, scheduleOf(bug, strategy, low), 200)!;
        const { decisions, losses, lostWrites } = findNecessity(peer, best.schedule, 100);
        const left = best.decisions.map((each) => ({ ...each, says: '' }));
        return { runs, left, config: best.schedule.config, decisions, losses, lostWrites };
      };
      expect(whileScrambled(shrunk)).toEqual(shrunk());
    },
  );

  test('an exception from a peer is the same failure', () => {
    const peer = peerOf('double-vote');
    const throwing: Peer = {
      ...peer,
      step: (config, state, input) => {
        if (config.id === 2 && input.type === 'message') throw new TypeError('boom 1');
        return peer.step(config, state, input);
      },
    };
    const schedule = scheduleOf('double-vote', 'uniform', 1);
    const thrown = (): string => signatureOf(runSchedule(throwing, schedule).violation!);
    expect(thrown()).toBe('Peer Contract: threw during=message error=TypeError: boom #');
    expect(whileScrambled(thrown)).toBe(thrown());
  });

  test.each(FAILURES.filter(([, strategy]) => strategy === 'uniform').slice(0, sized(2)))(
    '%s, %s seed %i: %s is drawn with the same shapes in the same colours',
    (bug, strategy, low, _property) => {
      const schedule = scheduleOf(bug, strategy, low);
      const drawn = () => {
        // The length of a peer's text for a message decides where it fits.
        const recording = new Recording(quietPeerOf(bug), schedule);
        return { page: drawingsOf(recording), mermaid: sequenceOf(recording) };
      };
      const found = drawn();
      expect(found.page.length).toBeGreaterThan(100);
      expect(whileScrambled(drawn)).toEqual(found);
    },
  );

  test('faults start and end at the same times', () => {
    const schedule = scheduleOf('snapshot-past-applied', 'chaos', 18);
    const stretches = () => faultsOf(new Recording(peerOf('snapshot-past-applied'), schedule));
    const found = stretches();
    expect(found.length).toBeGreaterThan(3);
    expect(whileScrambled(stretches)).toEqual(found);
  });
});
