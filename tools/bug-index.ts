/** Generates the overview of the planted bugs, which also explains the notation of their pages. */
import { CLOCK_BUGS } from '../scenarios/bugs/clocks.ts';
import { BUG_PAGES, GENERATED_NOTE, type BugExample } from './bug-page.ts';
import { linkSources } from './source-links.ts';

/** The text of `docs/bugs/README.md`. */
export function printBugIndex(examples: readonly BugExample[]): string {
  return [
    '# The planted bugs',
    '',
    GENERATED_NOTE,
    '',
    `These are ${examples.length} mistakes that Raft implementations have made or that the literature warns about. Each is planted in an otherwise unchanged copy of the correct peer, to show its effect and that the [invariants](../reference/invariants.md) catch it. Each page shows the smallest run that the [shrinker](../architecture.md#the-shrinker) found, and the schedule file next to it replays that run:`,
    '',
    '```sh',
    `raft-sim replay ${BUG_PAGES}/commit-by-counting.json --trace`,
    '```',
    '',
    'The paths are relative to the root of the repository, or to `node_modules/raft-sim` in a project that installed the package.',
    '',
    '| bug | mistake | source | violation | servers | decisions |',
    '| --- | --- | --- | --- | --: | --: |',
    ...examples.map((each) => row(each)),
    '',
    ...HOW_TO_READ,
    '',
    '## Bugs that need a clock',
    '',
    'These bugs are planted in LeaseGuard (`scenarios/bugs/clocks.ts`), and each leads to a stale read. Their runs can be replayed but not shrunk, because a shrunk run keeps only the order of events, not their times. They therefore have no pages.',
    '',
    '| scenario | mistake | rule | source |',
    '| --- | --- | --- | --- |',
    ...CLOCK_BUGS.map(
      ({ name, description, rule, source }) =>
        `| \`bug-${name}\` | ${description} | ${rule} | ${linkSources(source)} |`,
    ),
    '',
  ].join('\n');
}

function row({ bug, counterexample }: BugExample): string {
  const { name, description, source } = bug;
  const { violation, servers } = counterexample.header;
  const decisions = counterexample.steps.length;
  const cells = [
    `[${name}](${name}.md)`,
    description,
    linkSources(source),
    `${violation?.property ?? ''} (${violation?.kind ?? ''})`,
    String(servers),
    String(decisions),
  ];
  return `| ${cells.join(' | ')} |`;
}

const HOW_TO_READ = [
  '## How to read a counterexample',
  '',
  'A counterexample lists _decisions_ as steps, each with the number of its first event: what happens, in which order, at which server. Nothing else happens. Durations do not matter, because a server has no clock and only sees its timers fire. Each page shows the steps twice, as a sequence diagram and as text.',
  '',
  'The header names the violated invariant and states the violation. `Cause` names a step that provably breaks a rule. If none is known, up to three `Suspect` steps follow. A liveness failure has the final states and one round of its exchange instead. The earlier facts that the violation contradicts are below the steps. A step looks like this:',
  '',
  '```text',
  ' #4 n1  receives RequestVote t1 last 0/0 from n2 (#2->):  | candidate t1 n2 0 1,1',
  '          votes for n2; sends n2 (->#6) its vote in term 1',
  '```',
  '',
  '| notation | meaning |',
  '| --- | --- |',
  '| `#4 n1` | Event 4, at server n1. |',
  '| `t1` | Term 1. |',
  '| `last 0/0`, `prev 4/2` | A log position as index/term. `0/0` is the start of the log. |',
  '| `[3-4/2] c0` | A message carries entries 3 to 4 of term 2, and the commit index 0. |',
  '| `match 4` | The log of the sender matches that of the leader up to index 4. |',
  '| `c1.2` | The second request of client 1. |',
  '| `no-op` | The empty entry with which a leader may begin its term (Raft §8). |',
  '| `(#2->)` | The received message was caused by event 2. |',
  '| `(->#6)`, `(->x)` | The sent message arrives in event 6, or never. Messages may be lost, delayed, duplicated and reordered (Raft §5.1, §5.5). |',
  '| `candidate t1 n2 0 1,1` | The state after the step: role, term, vote, commit index, and the term of each log entry. For a server that is down, it is the state on disk. |',
  '| `1*5,2`, `[7],3`, `-` | Logs: five entries of term 1 and one of term 2; a snapshot up to index 7 and an entry of term 3; an empty log. |',
  '| `x ...` | Why the loss of a message or write matters. The tool tries omitting each step, delivering each lost message and keeping each lost write. |',
  '| `writes (t1, vote n2)`, `write (...) is durable` | The start and end of a write; a crash in between loses it. Writes complete immediately unless the failure needs the delay. |',
  '',
  'For a liveness violation, the run continues after the last step in a heal phase without faults. Servers that have failed permanently stay down.',
];
