/**
 * A Jest reporter that accounts for the CPU time of a run, by file and by test. With `CPU_TIMES=1`, environment.ts
 * gives each test its CPU time as its duration.
 *
 * This is CommonJS so that both Node and Jest load it without transpiling.
 */
const path = require('node:path');

/** CI has room for every file that matters, and a terminal for a few. */
const COUNT = process.env['TIER'] === undefined ? 10 : 100;

/** @param {string} title @param {Iterable<readonly [string, number]>} costs */
function table(title, costs) {
  const lines = [...costs]
    .toSorted(([, a], [, b]) => b - a)
    .slice(0, COUNT)
    .map(([name, ms]) => `${(ms / 1_000).toFixed(1).padStart(6)} s  ${name}\n`);
  return `\n${title}:\n${lines.join('')}`;
}

module.exports = class CostliestTests {
  /**
   * @param {unknown} _contexts
   * @param {import('@jest/test-result').AggregatedResult} results
   */
  onRunComplete(_contexts, { testResults: suites }) {
    /** @type {Map<string, number>} */
    const files = new Map();
    const tests = suites.flatMap(({ testFilePath, testResults }) =>
      testResults.map(({ duration, fullName }) => {
        // In a batch, the name of a test already starts with its file.
        const own = testFilePath.endsWith('.test.ts')
          ? `${path.relative('.', testFilePath)}: `
          : '';
        const name = own + fullName.replaceAll(/\s+/g, ' ');
        const file = name.slice(0, name.indexOf(':'));
        files.set(file, (files.get(file) ?? 0) + (duration ?? 0));
        return /** @type {const} */ ([name, duration ?? 0]);
      }),
    );
    const seconds = Math.round([...files.values()].reduce((sum, ms) => sum + ms, 0) / 1_000);
    const title = `The costliest files, of ${seconds} CPU seconds in all`;
    process.stderr.write(`${table(title, files)}${table('The costliest tests', tests)}\n`);
  }
};
