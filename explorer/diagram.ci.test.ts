import { describe, expect, test } from '@jest/globals';
import { diagramShapes } from './app/diagram/diagram-shapes.ts';
import { overviewShapes } from './app/diagram/overview-shapes.ts';
import { buildScene, type Emphasis, type Scene } from './app/diagram/scene.ts';
import type { Shape } from './app/diagram/shapes.ts';
import { unpackRun } from './decode.ts';
import { packRun } from './payload.ts';
import { recordScenario } from './testing.ts';
import { leading } from '../test/tier.ts';

const EMPHASIS: Emphasis = {
  event: 900,
  message: 3,
  server: 2,
  causes: true,
};

function sceneOfSeed(name: string, seed: number, peers: number): Scene {
  const recording = recordScenario(name, seed, { maxEvents: 2_000, peers });
  return buildScene(unpackRun(packRun(recording, { story: [], commands: [] })));
}

function expectNumbers(shapes: readonly Shape[]): void {
  for (const shape of shapes) {
    for (const value of Object.values(shape)) {
      if (typeof value === 'number') expect(Number.isFinite(value)).toBe(true);
    }
  }
}

const RUNS: readonly (readonly [string, number, number])[] = [
  ['portfolio', 2, 7],
  ['calm', 1, 1],
  ['chaos', 4, 5],
  ['crashes', 6, 3],
];

describe.each(leading(RUNS, 2, 2))('%s %d with %d servers', (name, seed, peers) => {
  const scene = sceneOfSeed(name, seed, peers);
  const { run, rows } = scene;

  test('every message of a window is drawn or counted, and no other', () => {
    for (let top = 0; top < rows.height; top += 3_777) {
      const shapes = diagramShapes(scene, { top, width: 700, height: 500 }, EMPHASIS);
      const drawn = new Set(shapes.flatMap((each) => (each.kind === 'line' ? [each.message] : [])));
      const first = rows.eventAt(top);
      const last = rows.eventAt(top + 500);
      let awaited = 0;
      for (const { number, sentIn, arrivals } of run.messages) {
        const end = arrivals.at(-1) ?? sentIn + 1;
        const crosses = sentIn <= last && end >= first;
        const leaves = rows.yOf(sentIn) - top;
        const ends = arrivals.map((event) => rows.yOf(event) - top);
        const isSelected = number === 3 || sentIn === 900 || arrivals.includes(900);
        const late = ends.filter(
          (y) => crosses && !isSelected && y > 500 && y - leaves > 500,
        ).length;
        awaited += late;
        const passesOver = leaves < 0 && late > 0 && late === ends.length;
        expect(drawn.has(number)).toBe(crosses && !passesOver);
      }
      const counts = shapes.map((each) =>
        each.kind === 'label' && each.background === 'muted' ? parseInt(each.text.slice(1), 10) : 0,
      );
      expect(counts.reduce((a, b) => a + b)).toBe(awaited);
      expectNumbers(shapes);
    }
  });

  test('the strip can be drawn at any width', () => {
    for (const width of [0, 10, 300, 2_000]) expectNumbers(overviewShapes(scene, width, null));
    expectNumbers(overviewShapes(scene, 800, [0, 5, run.length - 1]));
  });
});
