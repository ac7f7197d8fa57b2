/**
 * `npm run check [-- --shard SHARD/SHARDS]`. The static checks belong to the first shard. This is a
 * program because `cmd` cannot set a variable for one command.
 */
import { parseArgs } from 'node:util';
import { concurrently } from 'concurrently';
import { leftSince, listCheckout } from './leftovers.cjs';

const { shard } = parseArgs({ options: { shard: { type: 'string', default: '1/1' } } }).values;
if (!/^[1-9]\d*\/[1-9]\d*$/.test(shard)) {
  console.error(`found the shard '${shard}', expected one such as 2/6`);
  process.exit(2);
}

console.log('A skipped test needs a tool that this machine lacks.');

// One thread saves the type checker and the linter CPU time, while the tests occupy every core.
const env = { GOMAXPROCS: '1', GOGC: '400' };
const staticChecks = shard.startsWith('1/') ? [{ command: 'npm run check:static', env }] : [];
const tests = {
  command: `npm test -- --shard ${shard} --reporters default ./test/runner/costliest-tests.cjs`,
  env: { CPU_TIMES: '1' },
};

const before = listCheckout('.');
const { result } = concurrently([...staticChecks, tests], { raw: true });
await result.catch(() => (process.exitCode = 1));

const left = leftSince(before, listCheckout('.'));
if (left.length > 0) {
  console.error('\nThese appeared in the checkout. A test must write to a temporaryFolder().');
  for (const path of left) console.error(`  ${path}`);
  process.exitCode = 1;
}

if (process.env.TIER !== 'ci') console.log('To include the slower tests, run: npm run test:ci');
