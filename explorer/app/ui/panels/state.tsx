/** What the selected event changed, then the cluster and the whole server as they are after it. */
import type { EventData, RunData } from '../../../data/run-data.ts';
import { Changes } from './changes.tsx';
import { Cluster } from './cluster.tsx';
import { whenText, whoText } from '../../model/words.ts';
import { ServerCard } from './server-card.tsx';

interface Props {
  readonly run: RunData;
  readonly at: number;
  /** The server in focus; 0: none. */
  readonly server: number;
}

export function StatePanel({ run, at, server }: Props) {
  const changes = at === 0 ? [] : run.changesIn(at - 1);
  const touched = [...new Set(changes.map(({ node }) => node))];
  // The server in focus comes first.
  touched.sort((a, b) => Number(b === server) - Number(a === server) || a - b);
  return (
    <>
      <Alarm run={run} at={at} />
      {at > 0 && <Sentence event={run.event(at - 1)} />}
      {touched.map((node) => (
        <Changes
          key={node}
          node={node}
          changes={changes.filter((change) => change.node === node)}
        />
      ))}
      <Cluster run={run} at={at} />
      <Faults run={run} at={at} />
      {server > 0 && <ServerCard server={run.serverAt(server, at)} at={at} />}
      {server === 0 && <p class="muted">Keys 1 to {Math.min(9, run.servers)} select a server.</p>}
    </>
  );
}

/** What the selected event broke; of a step that was not completed, the event before it tells. */
function Alarm({ run: { violation, length }, at }: { readonly run: RunData; readonly at: number }) {
  if (violation === null || at !== Math.min(length, violation.at + 1)) return null;
  const what =
    violation.at < length
      ? 'This breaks'
      : violation.kind === 'liveness'
        ? 'The run as a whole breaks'
        : 'The next step was not completed and breaks';
  return (
    <p class="alarm">
      ✖ {what} {violation.property}: {violation.message}
    </p>
  );
}

/** The event in words, all of them. */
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
    </div>
  );
}

/** What is wrong with the world at the moment. */
function Faults({ run: { stretches }, at }: { readonly run: RunData; readonly at: number }) {
  const faults = stretches.filter(
    ({ kind, from, to }) => kind === 'fault' && from < at && at <= to,
  );
  if (faults.length === 0) return null;
  return (
    <>
      <h2>Faults in effect</h2>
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
