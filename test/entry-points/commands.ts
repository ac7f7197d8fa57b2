/** How the table of bad peers calls each command, and why it leaves the others out. */

/** The words of a cell. `peer` is the row's module, `seed` shows its fault, and `file` recorded it. */
type Call = (row: {
  readonly peer: string;
  readonly seed: number;
  readonly file: string;
}) => string;

const QUICK = '--jobs 1 --no-shrink';

/** The first word of a column is its command. Commands that `&&` joins run in order. */
export const COLUMNS: Readonly<Record<string, Call>> = {
  fuzz: ({ peer, seed }) => `fuzz --peer ${peer} --seeds ${seed} ${QUICK}`,
  'fuzz, configuration': ({ peer, seed }) =>
    `fuzz --config ${peer.replace('.js', '.config.js')} --seeds ${seed} ${QUICK}`,
  'fuzz, other peer': ({ peer }) => `fuzz --peer ${peer} --scenario audit --seeds 1 ${QUICK}`,
  'replay seed': ({ peer, seed }) => `replay ${seed} --peer ${peer}`,
  'replay file': ({ peer, file }) => `replay ${file} --peer ${peer}`,
  'replay, no peer': ({ file }) => `replay ${file}`,
  'replay, namesake': ({ file }) => `replay ${file} --config namesake.config.js`,
  bisect: ({ peer, file }) => `bisect ${file} --peer ${peer}`,
  'bisect, no peer': ({ file }) => `bisect ${file}`,
  'save, no peer': ({ file }) => `save ${file} --as refused --directory refused`,
  search: ({ peer }) => `search --peer ${peer} --servers 2 --depth 6 --crashes 0`,
  'crash-points': ({ peer, seed }) => `crash-points ${seed} --peer ${peer} --limit 4 --jobs 1`,
  lab: ({ peer }) => `lab TestBasicAgree2B --peer ${peer}`,
  coverage: ({ peer, seed }) => `coverage --peer ${peer} --seeds ${seed} --jobs 1`,
  ask: ({ peer, seed }) =>
    `ask crash --peer ${peer} --scenario adaptive-5 --seeds ${seed} --jobs 1`,
  merge: ({ peer, seed }) =>
    `fuzz --peer ${peer} --seeds ${seed} ${QUICK} --results ${peer}.results && merge ${peer}.results --peer ${peer}`,
};

export const WITHOUT_VERDICT: Readonly<Record<string, string>> = {
  init: 'writes a project',
  list: 'prints names',
  bugs: 'runs only planted bugs, and takes no --peer',
  trends: 'summarises stored results, and takes no --peer',
  'check-history': 'checks a history, and runs no peer',
  shrink: 'needs a violation, and is an error without one',
  blame: 'needs a violation, and is an error without one',
  step: 'shows a run',
  explore: 'shows a run',
  export: 'converts a run',
  diff: 'compares two runs',
  dap: 'shows a run',
  mcp: 'shows a run',
};
