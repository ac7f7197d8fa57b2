/** What can be done to a server: crash or restart it, propose a command, ask for another configuration. */
import { useState } from 'preact/hooks';
import type { Departure } from '../../../data/protocol.ts';
import type { RunData } from '../../../data/run-data.ts';

interface Props {
  readonly run: RunData;
  readonly position: number;
  readonly server: number;
  readonly canReconfigure: boolean;
  readonly depart: (departure: Departure) => void;
}

export function ServerActions(props: Props) {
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
          {idsOf(run).map((id) => (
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

function idsOf({ servers }: RunData): number[] {
  return Array.from({ length: servers }, (_, i) => i + 1);
}

function Reconfigure({ run, position, server: node, depart }: Props) {
  const [changed, setChanged] = useState<Readonly<Record<number, string>>>({});
  const ids = idsOf(run);
  const now = run.serverAt(node, position).configuration;
  const partOf = (id: number): string =>
    changed[id] ??
    (now === null || now.voters.includes(id)
      ? 'voter'
      : now.learners.includes(id)
        ? 'learner'
        : 'outside');
  const voters = ids.filter((id) => partOf(id) === 'voter');
  const learners = ids.filter((id) => partOf(id) === 'learner');
  // Named as the stepper names it, so that both make the same branch.
  const request = { type: 'reconfigure', id: `asked.${run.length}`, voters, learners } as const;
  return (
    <details>
      <summary>Ask n{node} to change the cluster</summary>
      <div class="controls">
        {ids.map((id) => (
          <select
            key={id}
            aria-label={`Part of n${id}`}
            value={partOf(id)}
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
