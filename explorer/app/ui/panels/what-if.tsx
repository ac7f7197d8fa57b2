/** The What if panel: alternatives to the selected event. Each button runs a new branch. */
import { useEffect, useState } from 'preact/hooks';
import type { Choices, Departure } from '../../../data/protocol.ts';
import type { RunData } from '../../../data/run-data.ts';
import { errorMessage, type EngineCall } from '../../model/engine-client.ts';
import { countText } from '../../model/text.ts';
import type { Branches } from '../common/branches.ts';
import { Switch } from '../common/components.tsx';

interface Props {
  readonly branches: Branches;
  readonly at: number;
  /** The server in focus, or 0. */
  readonly server: number;
}

export function WhatIfPanel(props: Props) {
  const { replay } = props.branches;
  if (replay.kind === 'verified') return <Alternatives {...props} ask={replay.ask} />;
  return (
    <>
      <h2>{replay.kind === 'checking' ? 'Replaying…' : 'This page has only the recording'}</h2>
      <p>{replay.words}</p>
      {replay.kind !== 'checking' && (
        <p class="muted">“Copy…” above has the command that opens this event in the stepper.</p>
      )}
    </>
  );
}

function Alternatives({
  branches: { current, isBusy, depart },
  at,
  server,
  ask,
}: Props & { readonly ask: EngineCall }) {
  const [when, setWhen] = useState<'before' | 'after'>('before');
  const position = when === 'before' ? Math.max(0, at - 1) : at;
  const place = `${current.number} ${position}`;
  const [known, setKnown] = useState<{ place: string; choices: Choices | string }>({
    place: '',
    choices: 'Finding the pending events…',
  });
  useEffect(() => {
    void ask('choices', current.number, position)
      .catch(errorMessage)
      .then((choices) => setKnown({ place, choices }));
  }, [place]);
  const { choices } = known;
  if (typeof choices === 'string') return <p class="muted">{choices}</p>;
  return (
    // The previous choices stay visible, but disabled, until the new ones arrive.
    <fieldset disabled={isBusy || known.place !== place} aria-label="What if">
      <div class="controls">
        {at > 0 && (
          <Switch
            label="When"
            titles={{ before: `Before #${at - 1}`, after: 'After it' }}
            value={when}
            onChange={setWhen}
          />
        )}
        {isBusy && <span>Running…</span>}
      </div>
      <ServerActions
        key={server}
        run={current.scene.run}
        position={position}
        server={server || 1}
        canReconfigure={choices.canReconfigure}
        depart={depart}
      />
      <PendingEvents pending={choices.pending} position={position} depart={depart} />
    </fieldset>
  );
}

interface ServerActionsProps {
  readonly run: RunData;
  readonly position: number;
  readonly server: number;
  readonly canReconfigure: boolean;
  readonly depart: (departure: Departure) => void;
}

/** Offers to crash or restart a server, propose a command, or change the configuration. */
function ServerActions(props: ServerActionsProps) {
  const { run, position, server, canReconfigure, depart } = props;
  const [node, setNode] = useState(server);
  const [command, setCommand] = useState('');
  const { up } = run.serverAt(node, position);
  return (
    <>
      <div class="controls">
        <select
          aria-label="Server"
          value={node}
          onChange={({ currentTarget }) => setNode(Number(currentTarget.value))}
        >
          {serverIds(run).map((id) => (
            <option key={id} value={id}>
              n{id} {run.serverAt(id, position).role}
            </option>
          ))}
        </select>
        <button
          type="button"
          class="button"
          onClick={() => depart({ position, turn: { kind: up ? 'crash' : 'restart', node } })}
        >
          {up ? 'Crash' : 'Restart'}
        </button>
        <span class="switch">
          <input
            aria-label="Command"
            placeholder="x"
            value={command}
            disabled={!up}
            onInput={({ currentTarget }) => setCommand(currentTarget.value)}
          />
          <button
            type="button"
            class="button"
            disabled={!up}
            onClick={() =>
              depart({ position, turn: { kind: 'propose', node, command: command || 'x' } })
            }
          >
            Propose
          </button>
        </span>
      </div>
      {canReconfigure && up && <Reconfigure key={`${run.hash} ${node}`} {...props} server={node} />}
    </>
  );
}

function serverIds({ servers }: RunData): number[] {
  return Array.from({ length: servers }, (_, i) => i + 1);
}

function Reconfigure({ run, position, server: node, depart }: ServerActionsProps) {
  const [changed, setChanged] = useState<Readonly<Record<number, string>>>({});
  const ids = serverIds(run);
  const now = run.serverAt(node, position).configuration;
  const membership = (id: number): string =>
    changed[id] ??
    (now === null || now.voters.includes(id)
      ? 'voter'
      : now.learners.includes(id)
        ? 'learner'
        : 'outside');
  const voters = ids.filter((id) => membership(id) === 'voter');
  const learners = ids.filter((id) => membership(id) === 'learner');
  // Use the same request ID as the stepper, so that both produce the same branch.
  const request = { type: 'reconfigure', id: `asked.${run.length}`, voters, learners } as const;
  return (
    <details>
      <summary>Ask n{node} to change the cluster</summary>
      <div class="controls">
        {ids.map((id) => (
          <select
            key={id}
            aria-label={`Membership of n${id}`}
            value={membership(id)}
            onChange={({ currentTarget }) => setChanged({ ...changed, [id]: currentTarget.value })}
          >
            {['voter', 'learner', 'outside'].map((part) => (
              <option key={part} value={part}>
                n{id} {part}
              </option>
            ))}
          </select>
        ))}
        <button
          type="button"
          class="button"
          disabled={voters.length === 0}
          onClick={() => depart({ position, turn: { kind: 'ask', node, request } })}
        >
          Reconfigure
        </button>
      </div>
    </details>
  );
}

interface PendingEventsProps {
  readonly pending: Choices['pending'];
  readonly position: number;
  readonly depart: (departure: Departure) => void;
}

/** The page size. Every lost message could still arrive, and a long run has thousands. */
const PAGE_SIZE = 30;

/** Lists the events that could happen next, with the actions available for each. */
function PendingEvents({ pending, position, depart }: PendingEventsProps) {
  const [limit, setLimit] = useState(PAGE_SIZE);
  const [by, setBy] = useState(10);
  const offer = (title: string, departure: Departure) => (
    <button type="button" class="button" onClick={() => depart(departure)}>
      {title}
    </button>
  );
  return (
    <>
      <div class="controls apart">
        <h2>Pending events</h2>
        <label class="muted">
          delay by{' '}
          <input
            type="number"
            min={1}
            value={by}
            onChange={({ currentTarget }) =>
              setBy(Math.max(1, Math.floor(Number(currentTarget.value))))
            }
          />{' '}
          decisions
        </label>
      </div>
      <ul class="pending">
        {pending.slice(0, limit).map(({ text, message, happensIn }, pick) => (
          <li key={pick}>
            <p>
              {text}{' '}
              <span class="muted">
                {happensIn < 0 ? 'never happens' : `happens as #${happensIn}`}
              </span>
            </p>
            <div class="switch" role="group" aria-label={text}>
              {happensIn !== position && offer('Now', { position, pick })}
              {message >= 0 && happensIn >= 0 && (
                <>
                  {offer('Drop', { position, turn: { kind: 'drop', message } })}
                  {offer('Duplicate', { position, turn: { kind: 'duplicate', message } })}
                  {offer('Delay', { position, turn: { kind: 'delay', message, by } })}
                </>
              )}
            </div>
          </li>
        ))}
      </ul>
      {pending.length > limit && (
        <button type="button" class="button" onClick={() => setLimit(2 * limit)}>
          Show more ({countText(pending.length - limit)} left)
        </button>
      )}
    </>
  );
}
