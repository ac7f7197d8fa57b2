import { describe, expect, test } from '@jest/globals';
import { THEMES, resolveInk, type Theme } from './colours.ts';

/** Contrast of two colours as WCAG 2.2 defines it. */
function contrastOf(one: string, other: string): number {
  const [darker, lighter] = [luminance(one), luminance(other)].sort((a, b) => a - b);
  return (lighter! + 0.05) / (darker! + 0.05);
}

function luminance(colour: string): number {
  const [red, green, blue] = [1, 3, 5].map((place) => {
    const share = parseInt(colour.slice(place, place + 2), 16) / 255;
    return share <= 0.03928 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red! + 0.7152 * green! + 0.0722 * blue!;
}

const themes: [name: string, theme: Theme][] = Object.entries(THEMES);

describe.each(themes)('the %s theme', (_, theme) => {
  test('has readable text', () => {
    const { panel, page, raised, selected, text, muted, accent, violation, violationWash } = theme;
    for (const background of [panel, page, raised, selected]) {
      expect(contrastOf(text, background)).toBeGreaterThanOrEqual(4.5);
    }
    for (const background of [panel, page, raised, selected]) {
      expect(contrastOf(muted, background)).toBeGreaterThanOrEqual(4.5);
    }
    const { past, future, stale, dropped, added, removed } = theme;
    for (const ink of [accent, violation, past, future, stale, dropped, added, removed]) {
      expect(contrastOf(ink, panel)).toBeGreaterThanOrEqual(4.5);
    }
    expect(contrastOf(violation, violationWash)).toBeGreaterThanOrEqual(4.5);
  });

  test('has eight visible term colours with readable numbers', () => {
    expect(new Set(theme.terms).size).toBe(8);
    theme.terms.forEach((colour, i) => {
      expect(contrastOf(colour, theme.panel)).toBeGreaterThanOrEqual(3);
      expect(contrastOf(colour, theme.onTerms[i]!)).toBeGreaterThanOrEqual(4.5);
    });
  });

  test('gives the ninth term the colour of the first', () => {
    expect(resolveInk(9, theme)).toBe(resolveInk(1, theme));
    expect(resolveInk(9, theme)).not.toBe(resolveInk(2, theme));
  });
});
