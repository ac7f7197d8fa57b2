/** Everything that could happen here instead. Each button makes a branch and runs it. */
import { useEffect, useState } from 'preact/hooks';
import type { Choices } from '../../../data/protocol.ts';
import type { Ask } from '../../live/engine-client.ts';
import { messageOf } from '../../live/replay.ts';
import type { Branches } from '../../live/use-branches.ts';
import { Switch } from '../parts/switch.tsx';
import { PendingEvents } from './pending-events.tsx';
import { ServerActions } from './server-actions.tsx';

interface Props {
  readonly branches: Branches;
  readonly at: number;
  /** The server in focus; 0: none. */
  readonly server: number;
}

export function WhatIfPanel(props: Props) {
  const { replay } = props.branches;
  if (replay.kind === 'verified') return <Offers {...props} ask={replay.ask} />;
  return (
    <>
      <h2>{replay.kind === 'checking' ? 'One moment' : 'This page shows the recording only'}</h2>
      <p>{replay.words}</p>
      {replay.kind !== 'checking' && (
        <p class="muted">“Copy…” above has the command that opens this position in the stepper.</p>
      )}
    </>
  );
}

function Offers({
  branches: { line, isBusy, depart },
  at,
  server,
  ask,
}: Props & { readonly ask: Ask }) {
  const [when, setWhen] = useState<'before' | 'after'>('before');
  const position = when === 'before' ? Math.max(0, at - 1) : at;
  const place = `${line.number} ${position}`;
  const [known, setKnown] = useState<{ place: string; choices: Choices | string }>({
    place: '',
    choices: 'Looking for what could happen…',
  });
  useEffect(() => {
    void ask('choices', line.number, position)
      .catch(messageOf)
      .then((choices) => setKnown({ place, choices }));
  }, [place]);
  const { choices } = known;
  if (typeof choices === 'string') return <p class="muted">{choices}</p>;
  return (
    // The choices of the last place stay in sight until the new ones come, but cannot be taken.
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
        run={line.scene.run}
        position={position}
        server={server || 1}
        canReconfigure={choices.canReconfigure}
        depart={depart}
      />
      <PendingEvents pending={choices.pending} position={position} depart={depart} />
    </fieldset>
  );
}
