/** The names of the servers above their lanes, with what they are at the cursor. */
import { hasRuler, laneSpacing, laneX, type Scene } from '../../diagram/scene.ts';
import type { ServerData } from '../../../data/run-data.ts';
import { membershipOf } from '../../account/membership.ts';
import { Term } from './parts.tsx';
import { pixels } from './pixels.ts';

interface Props {
  readonly scene: Scene;
  readonly at: number;
  readonly selected: number;
  readonly width: number;
  readonly onServer: (server: number) => void;
}

/** Shape beside colour and word: what a server is can be seen at a glance. */
export const ROLE_SIGNS: Readonly<Record<ServerData['role'], string>> = {
  leader: '★',
  candidate: '◌',
  follower: '·',
  down: '✕',
};

export function LaneHeads({ scene: { run }, at, selected, width, onServer }: Props) {
  if (width === 0) return <div class="lane-heads" />;
  const spacing = laneSpacing(run.servers, width);
  return (
    <div class="lane-heads" role="group" aria-label="Servers">
      {hasRuler(width) && run.timedFrom < run.length && <span class="unit">seconds</span>}
      {Array.from({ length: run.servers }, (_, i) => (
        <LaneHead
          key={i}
          server={run.serverAt(i + 1, at)}
          isSelected={selected === i + 1}
          left={laneX(run.servers, width, i + 1) - spacing / 2 + 1}
          spacing={spacing}
          onServer={onServer}
        />
      ))}
    </div>
  );
}

interface LaneHeadProps extends Pick<Props, 'onServer'> {
  readonly server: ServerData;
  readonly isSelected: boolean;
  readonly left: number;
  readonly spacing: number;
}

function LaneHead({ server, isSelected, left, spacing, onServer }: LaneHeadProps) {
  const { id, role, term, commitIndex } = server;
  const membership = membershipOf(server);
  const what = membership === null ? role : `${role} (${membership})`;
  return (
    <button
      type="button"
      class={`lane-head ${role}`}
      aria-pressed={isSelected}
      title={`n${id}: ${what} in term ${term}, has committed up to ${commitIndex}. Key ${id} selects it.`}
      style={pixels({ left, width: spacing - 2 })}
      onClick={() => onServer(id)}
    >
      <span class="name">
        <span aria-hidden="true">{ROLE_SIGNS[role]}</span> n{id}
        {membership !== null && (
          <span class={`membership${spacing > 74 ? '' : ' unseen'}`}> {membership}</span>
        )}
      </span>
      <span class="detail">
        <span class={spacing > 84 ? '' : 'unseen'}>{role}</span> <Term term={term} />
        {spacing > 120 && ` c${commitIndex}`}
      </span>
    </button>
  );
}
