/**
 * A Jest reporter that accounts for the CPU time of a run, by file and by test. With `CPU_TIMES=1`, environment.ts
 * gives each test its CPU time as its duration.
 *
 * This is CommonJS so that both Node and Jest load it without transpiling.
 */
const path = require('node:path');

/** CI has room for every file that matters, and a terminal for a few. */
const COUNT = process.env['TIER'] === 'ci' ? 50 : 10;

/** A file that takes more than this share of all CPU time gets a warning. Unlike a time, it suits every machine. */
const MAX_PERCENT = 5;

/** @typedef {readonly [name: string, ms: number]} Cost */

/** @param {readonly Cost[]} costs */
const sumOf = (costs) => costs.reduce((sum, [, ms]) => sum + ms, 0);

/** @param {string} title @param {readonly Cost[]} costs */
function table(title, costs) {
  const lines = costs
    .toSorted(([, a], [, b]) => b - a)
    .slice(0, COUNT)
    .map(([name, ms]) => `${(ms / 1_000).toFixed(1).padStart(6)} s  ${name}\n`);
  return `\n${title}:\n${lines.join('')}`;
}

module.exports = class CostliestTests {
  /** @param {Pick<import('@jest/types').Config.GlobalConfig, 'shard'>} config */
  constructor({ shard }) {
    this.shards = shard?.shardCount ?? 1;
  }

  /**
   * @param {unknown} _contexts
   * @param {import('@jest/test-result').AggregatedResult} results
   */
  onRunComplete(_contexts, { testResults: suites }) {
    /** @type {[Cost[], Cost[]]} */
    const [files, tests] = [[], []];
    for (const { testFilePath, testResults } of suites) {
      const file = path.relative('.', testFilePath);
      /** @type {Cost[]} */
      const own = testResults.map(({ duration, fullName }) => [
        `${file}: ${fullName.replaceAll(/\s+/g, ' ')}`,
        duration ?? 0,
      ]);
      tests.push(...own);
      files.push([file, sumOf(own)]);
    }
    const totalMs = sumOf(files);
    // One shard estimates the whole.
    const percentOf = (/** @type {number} */ ms) => (100 * ms) / (totalMs * this.shards);
    const warnings = files
      .filter(([, ms]) => percentOf(ms) > MAX_PERCENT)
      .map(
        ([file, ms]) =>
          `warning: ${file} takes ${percentOf(ms).toFixed(1)}% of the CPU time, and a file should take at most ${MAX_PERCENT}%. See test/README.md.\n`,
      );
    const title = `The costliest files, of ${Math.round(totalMs / 1_000)} CPU seconds in all`;
    process.stderr.write(
      `${table(title, files)}${table('The costliest tests', tests)}\n${warnings.join('')}`,
    );
  }
};
