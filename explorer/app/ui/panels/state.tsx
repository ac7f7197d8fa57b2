/** The State panel: what the selected event changed, and the state of the servers after it. */
import { plural } from '../../../../record/format/format.ts';
import { describeConfiguration } from '../../../../sim/node/clients.ts';
import type { EventData, RunData, ChangeData, ServerData } from '../../../data/run-data.ts';
import {
  whenText,
  whoText,
  positionText,
  serverName,
  ROLE_SIGNS,
  unlessHidden,
} from '../../model/text.ts';
import { KnownTerm, Term } from '../common/components.tsx';
import { HIDDEN_LOGS } from '../../../../record/hidden-fields.ts';
import { formatPosition } from '../../../../sim/node/values.ts';

interface Props {
  readonly run: RunData;
  readonly at: number;
  /** The server in focus, or 0. */
  readonly server: number;
}

export function StatePanel({ run, at, server }: Props) {
  const changes = at === 0 ? [] : run.changesIn(at - 1);
  if (run.test !== undefined) {
    return (
      <>
        {at > 0 && <Sentence event={run.event(at - 1)} />}
        {changes.length > 0 && <Table changes={changes} />}
        {server > 0 && (
          <>
            <h2>
              {serverName(run, server)} <span class="muted">{positionText(at)}</span>
            </h2>
            <pre class="values">{run.serverAt(server, at).state}</pre>
          </>
        )}
      </>
    );
  }
  const touched = [...new Set(changes.map(({ node }) => node))];
  // The server in focus comes first.
  touched.sort((a, b) => Number(b === server) - Number(a === server) || a - b);
  return (
    <>
      <ViolationNotice run={run} at={at} />
      {at > 0 && <Sentence event={run.event(at - 1)} />}
      {touched.map((node) => (
        <Changes
          key={node}
          node={node}
          changes={changes.filter((change) => change.node === node)}
        />
      ))}
      <Cluster run={run} at={at} />
      <Services run={run} at={at} />
      <Faults run={run} at={at} />
      {server > 0 && <ServerCard server={run.serverAt(server, at)} at={at} />}
      {server === 0 && <p class="muted">Keys 1 to {Math.min(9, run.servers)} select a server.</p>}
    </>
  );
}

/** Reports the violation at its event or, if that event did not complete, at the one before. */
function ViolationNotice({
  run: { violation, length },
  at,
}: {
  readonly run: RunData;
  readonly at: number;
}) {
  if (violation === null || at !== Math.min(length, violation.at + 1)) return null;
  const what =
    violation.at < length
      ? 'This event violates'
      : violation.kind === 'liveness'
        ? 'The run as a whole violates'
        : 'The next event did not complete, and violates';
  return (
    <p class="alarm">
      ✖ {what} {violation.property}: {violation.message}
    </p>
  );
}

/** Describes the event in full. */
function Sentence({ event }: { readonly event: EventData }) {
  return (
    <div class="sentence">
      <p class="head">
        {whenText(event)} {whoText(event)}
      </p>
      <p>{event.what}</p>
      <ul>
        {event.outcome.map((each) => (
          <li key={each}>{each}</li>
        ))}
      </ul>
      {event.logs.length > 0 && (
        <pre class="peer-output" tabIndex={0} aria-label="Log lines of this event">
          {event.logs.join('\n')}
        </pre>
      )}
    </div>
  );
}

/** Lists the active faults. */
function Faults({ run: { stretches }, at }: { readonly run: RunData; readonly at: number }) {
  const faults = stretches.filter(
    ({ kind, from, to }) => kind === 'fault' && from < at && at <= to,
  );
  if (faults.length === 0) return null;
  return (
    <>
      <h2>Active faults</h2>
      <ul>
        {faults.map(({ from, text }) => (
          <li key={`${from} ${text}`}>
            {text} <span class="muted">since #{from}</span>
          </li>
        ))}
      </ul>
    </>
  );
}

const INTERNAL_PATH = /^(state|progress|incarnation)(\.|$)/;
const SERVERS = new Set(['votedFor', 'leader']);

/** Lists an event's changes at one server. Implementation-specific state is collapsed. */
function Changes({
  node,
  changes,
}: {
  readonly node: number;
  readonly changes: readonly ChangeData[];
}) {
  const plain = changes.filter(({ path }) => !INTERNAL_PATH.test(path));
  const own = changes.filter(({ path }) => INTERNAL_PATH.test(path));
  return (
    <>
      <h2>Changed at n{node}</h2>
      {plain.length > 0 && <Table changes={plain} />}
      {own.length > 0 && (
        <details class="bookkeeping" open={plain.length === 0 && own.length <= 3}>
          <summary>{plural(own.length, 'change')} to internal state</summary>
          <Table changes={own} />
        </details>
      )}
    </>
  );
}

export function Table({ changes }: { readonly changes: readonly ChangeData[] }) {
  return (
    <table class="changes">
      <tbody>
        {changes.map(({ path, before, after }) => (
          <tr key={path}>
            <th scope="row">{path}</th>
            <td class="values">
              <span class="muted">{before === null ? 'new: ' : `${shown(path, before)} → `}</span>
              <b>{after === null ? 'removed' : shown(path, after)}</b>
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function shown(path: string, value: string): string {
  if (!SERVERS.has(path)) return value;
  return value === '0' ? 'none' : `n${value}`;
}

/** Shows all servers at a position, one per row. */
function Cluster({ run, at }: { readonly run: RunData; readonly at: number }) {
  const servers = Array.from({ length: run.servers }, (_, i) => run.serverAt(i + 1, at));
  return (
    <table class="plain">
      <caption>The cluster {positionText(at)}</caption>
      <thead>
        <tr>
          {['server', 'term', 'vote', 'last entry', 'commit'].map((title) => (
            <th key={title} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {servers.map(({ id, role, preCandidate, term, votedFor, commitIndex, log, hidden }) => (
          <tr key={id}>
            <th scope="row">
              <b>n{id}</b> {roleText(role, preCandidate)}
            </th>
            <td>
              <Term term={term} />
            </td>
            <td>{unlessHidden({ hidden }, 'votedFor', named(votedFor))}</td>
            <td>
              {unlessHidden(
                { hidden },
                'log',
                formatPosition(
                  log.snapshotIndex + log.entries.length,
                  log.entries.at(-1)?.term ?? log.snapshotTerm,
                ),
              )}
            </td>
            <td>{unlessHidden({ hidden }, 'commitIndex', commitIndex)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** Shows the state of the user's service at each running server. */
function Services({ run, at }: { readonly run: RunData; readonly at: number }) {
  const servers = Array.from({ length: run.servers }, (_, i) => run.serverAt(i + 1, at));
  const known = servers.filter(({ up, service }) => up && service !== undefined);
  if (known.length === 0) return null;
  return (
    <table class="plain">
      <caption>The service {positionText(at)}</caption>
      <tbody>
        {known.map(({ id, service }) => (
          <tr key={id}>
            <th scope="row">n{id}</th>
            <td class="values">{service}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** Shows the full state of one server. */
function ServerCard({ server, at }: { readonly server: ServerData; readonly at: number }) {
  const { id, role, term, votedFor, leader, commitIndex, lastApplied, configuration, log } = server;
  const lastIndex = log.snapshotIndex + log.entries.length;
  return (
    <>
      <h2>
        n{id} <span class="muted">{positionText(at)}</span>
      </h2>
      <dl class="fields">
        <dt>role</dt>
        <dd>
          {ROLE_SIGNS[role]} {roleText(role, server.preCandidate)}
        </dd>
        <dt>term</dt>
        <dd>
          <Term term={term} />
        </dd>
        <dt>voted for</dt>
        <dd>{unlessHidden(server, 'votedFor', named(votedFor))}</dd>
        <dt>leader</dt>
        <dd>{unlessHidden(server, 'leader', named(leader))}</dd>
        <dt>commit index</dt>
        <dd>{unlessHidden(server, 'commitIndex', commitIndex)}</dd>
        <dt>last applied</dt>
        <dd>{unlessHidden(server, 'lastApplied', lastApplied)}</dd>
        <dt>snapshot</dt>
        <dd>
          {(server.storedSnapshot ?? log.snapshotIndex) === 0
            ? unlessHidden(server, 'log', '–')
            : `up to ${server.storedSnapshot ?? log.snapshotIndex}${log.snapshotTerm === 0 ? '' : `, t${log.snapshotTerm}`}`}
        </dd>
        <dt>config</dt>
        <dd>{configuration === null ? '–' : describeConfiguration(configuration)}</dd>
        <dt>log</dt>
        <dd>
          {unlessHidden(
            server,
            'log',
            log.entries.length === 0 ? 'empty' : `${log.snapshotIndex + 1} … ${lastIndex}`,
          )}
        </dd>
      </dl>
      {server.state !== undefined && (
        <pre class="peer-output" tabIndex={0} aria-label={`State reported by n${id}`}>
          {server.state}
        </pre>
      )}
      {server.files !== undefined && (
        <>
          <h2>Files of n{id}</h2>
          <pre class="peer-output" tabIndex={0} aria-label={`Files of n${id}`}>
            {server.files}
          </pre>
        </>
      )}
      <Progress server={server} />
      {server.hidden?.includes('log') === true && <p class="muted">{HIDDEN_LOGS}</p>}
      <Tail server={server} />
    </>
  );
}

function roleText(role: ServerData['role'], preCandidate = false): string {
  return role === 'follower' && preCandidate ? 'pre-candidate' : role;
}

function named(id: number): string {
  return id === 0 ? '–' : `n${id}`;
}

/** Shows a leader's replication progress. */
function Progress({ server }: { readonly server: ServerData }) {
  const { id, progress } = server;
  if (progress === null) return null;
  return (
    <table class="plain">
      <caption>Replication progress according to n{id}</caption>
      <thead>
        <tr>
          <th scope="col">server</th>
          <th scope="col">match</th>
          <th scope="col">next</th>
        </tr>
      </thead>
      <tbody>
        {progress.map((each, node) =>
          each === null || node === 0 ? null : (
            <tr key={node}>
              <th scope="row">n{node}</th>
              <td>{each.matchIndex}</td>
              <td>{unlessHidden(server, 'nextIndex', each.nextIndex)}</td>
            </tr>
          ),
        )}
      </tbody>
    </table>
  );
}

const TAIL = 12;

/** Shows the newest entries of a log. The Logs panel has all of them. */
function Tail({ server: { log, commitIndex } }: { readonly server: ServerData }) {
  const hidden = Math.max(0, log.entries.length - TAIL);
  if (log.entries.length === 0) return null;
  return (
    <table class="plain">
      <caption>{hidden === 0 ? 'Log' : `The last ${TAIL} entries of the log`}</caption>
      <thead>
        <tr>
          <th scope="col">index</th>
          <th scope="col">term</th>
          <th scope="col">command</th>
          <th scope="col">committed</th>
        </tr>
      </thead>
      <tbody>
        {log.entries.slice(hidden).map(({ term, command }, i) => {
          const index = log.snapshotIndex + 1 + hidden + i;
          return (
            <tr key={index}>
              <th scope="row">{index}</th>
              <td>
                <KnownTerm term={term} />
              </td>
              <td class="command">{command}</td>
              <td>{index <= commitIndex ? 'yes' : '–'}</td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}
