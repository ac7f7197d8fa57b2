/** Options that several commands have. */
import { availableParallelism } from 'node:os';
import { Option } from 'commander';
import { parseInteger, parseSeedRange, usage } from './parse.ts';

/** `--jobs N`: 1..256, by default one for each processor. */
export function jobsOption(description = 'worker threads'): Option {
  return new Option('--jobs <N>', description)
    .argParser((text) => parseInteger('--jobs', text, 1, 256))
    .default(availableParallelism());
}

/** `--seeds A..B` for commands that run them all, by default the first thousand. */
export function boundedSeedsOption(): Option {
  return new Option('--seeds <A..B>', 'the seeds to run, both ends included')
    .argParser((text) => {
      const { first, last } = parseSeedRange(text);
      if (last !== undefined) return { first, last };
      throw usage('--seeds', `${first}..`, 'a range that ends, such as 1..1000');
    })
    .default({ first: 1n, last: 1_000n }, '1..1000');
}
