/** `npm run check`. This is a program because `cmd` cannot set a variable for one command. */
import concurrently from 'concurrently';

console.log(
  'Jest counts few suites because most test files run in one batch per worker, and it skips the tests that belong to a higher tier or need a missing tool.',
);

// One thread saves the type checker and the linter CPU time, while the tests occupy every core.
const env = { GOMAXPROCS: '1', GOGC: '400' };
const { result } = concurrently([{ command: 'npm run check:static', env }, 'npm test'], {
  raw: true,
});
await result.catch(() => (process.exitCode = 1));
