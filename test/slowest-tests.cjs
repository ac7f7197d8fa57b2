/**
 * A Jest reporter that lists the slowest tests of a run.
 *
 * This is CommonJS so that both Node and Jest load it without transpiling.
 */
const path = require('node:path');

const COUNT = 15;

module.exports = class SlowestTests {
  /**
   * @param {unknown} _contexts
   * @param {import('@jest/test-result').AggregatedResult} results
   */
  onRunComplete(_contexts, { testResults: suites }) {
    const tests = suites.flatMap(({ testFilePath, testResults }) => {
      // In a batch, the name of a test already starts with its file.
      const file = testFilePath.endsWith('.test.ts') ? `${path.relative('.', testFilePath)}: ` : '';
      return testResults.map(({ duration, fullName }) => ({
        durationMs: duration ?? 0,
        name: file + fullName.replaceAll(/\s+/g, ' '),
      }));
    });
    const lines = tests
      .toSorted((a, b) => b.durationMs - a.durationMs)
      .slice(0, COUNT)
      .map(({ durationMs, name }) => `${(durationMs / 1_000).toFixed(1).padStart(6)} s  ${name}\n`);
    process.stderr.write(`\nThe slowest tests:\n${lines.join('')}\n`);
  }
};
