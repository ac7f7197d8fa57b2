/**
 * Groups the selected test files into one batch per worker.
 *
 * Jest gives each file a fresh copy of every module, and the simulator is up to ten times slower
 * until V8 has optimised it. The files of a batch share one copy, so a worker warms up once. See
 * batch.ts for what a file must not do in a batch. `BATCH=0` runs every file by itself.
 *
 * This is JavaScript because Jest does not transpile a sequencer.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Sequencer from '@jest/test-sequencer';

/** @typedef {Parameters<Sequencer['cacheResults']>[0][number]} Test */

// The shape of the import depends on how Jest loaded the module.
const Base = Sequencer.default ?? Sequencer;

/** Fewer files than this gain little, and Jest's report per file is easier to read. */
const MIN_FILES_PER_BATCH = 4;

/** @param {Test} test */
function isRegression({ path }) {
  return /[\\/]scenarios[\\/]regressions(?:[\\/]|\.test\.ts$)/.test(path);
}

/**
 * These files are short but take minutes. Jest would start them last, and leave a worker idle.
 *
 * @param {Test} test
 */
function isInstalling({ path }) {
  return /[\\/]test[\\/]installed[\\/]/.test(path);
}

/**
 * Files of the higher tiers mostly wait for other processes, and even out the workers' load. A
 * snapshot file is found by the path of the test file, so a batch would write a new one and pass.
 *
 * @param {Test} test
 */
function runsAlone({ path }) {
  return (
    /\.(?:ci|nightly)\.test\.ts$/.test(path) ||
    /@isolated|with-tracing\.ts|Match(?:ing)?Snapshot\(/.test(readFileSync(path, 'utf8'))
  );
}

/**
 * Writes a test file that runs `members`.
 *
 * @param {readonly Test[]} members
 * @returns {Test}
 */
function batchOf(members) {
  const { context } = members[0];
  const { cacheDirectory, rootDir } = context.config;
  const runner = JSON.stringify(join(rootDir, 'test/batch.ts'));
  const files = JSON.stringify(members.map(({ path }) => path));
  const name = createHash('sha1').update(files).digest('hex').slice(0, 8);
  const path = join(cacheDirectory, `batch-${name}.cjs`);
  mkdirSync(cacheDirectory, { recursive: true });
  writeFileSync(path, `require(${runner}).describeFiles(${files}, require);\n`);
  return { context, path };
}

export default class BatchingSequencer extends Base {
  /** @param {ConstructorParameters<typeof Sequencer>[0]} options */
  constructor(options) {
    super(options);
    // These modes of Jest name or remember the test files themselves.
    const { listTests, onlyFailures, watch, watchAll, maxWorkers } = options.globalConfig;
    const isOff = process.env.BATCH === '0' || listTests || onlyFailures || watch || watchAll;
    this.maxBatches = isOff ? 0 : maxWorkers;
  }

  /**
   * Deals the files to the shards in turn, starting with those that are likely to take longest. The
   * order ignores measured times, because every machine must make the same shards.
   *
   * @param {Test[]} tests
   * @param {Parameters<Sequencer['shard']>[1]} options
   */
  shard(tests, { shardIndex, shardCount }) {
    const alone = new Set(tests.filter(runsAlone));
    const sizes = new Map(tests.map((test) => [test, statSync(test.path).size]));
    return tests
      .toSorted(
        (a, b) =>
          isInstalling(b) - isInstalling(a) ||
          alone.has(b) - alone.has(a) ||
          sizes.get(b) - sizes.get(a) ||
          (a.path < b.path ? -1 : 1),
      )
      .filter((_test, i) => i % shardCount === shardIndex - 1);
  }

  /** @param {Test[]} tests */
  async sort(tests) {
    // Saved regressions come first. The order is fixed, so that a failure in a batch repeats.
    const shared = tests
      .filter((test) => !runsAlone(test))
      .toSorted((a, b) => isRegression(b) - isRegression(a) || (a.path < b.path ? -1 : 1));
    const count = Math.min(this.maxBatches, Math.floor(shared.length / MIN_FILES_PER_BATCH));
    if (count === 0) return super.sort(tests);
    const batches = Array.from({ length: count }, (_, batch) =>
      batchOf(shared.filter((_test, i) => i % count === batch)),
    );
    const alone = await super.sort(tests.filter((test) => !shared.includes(test)));
    return [...batches, ...alone.toSorted((a, b) => isInstalling(b) - isInstalling(a))];
  }
}
