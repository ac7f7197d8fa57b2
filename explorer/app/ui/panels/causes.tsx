/** The Causes panel: links to the causal past and future of the selected event. */
import { useMemo } from 'preact/hooks';
import type { Scene } from '../../diagram/scene.ts';
import {
  causalCone,
  directCauses,
  directEffects,
  latestInPast,
  type Cause,
} from '../../model/causes.ts';
import { countText, serverName } from '../../model/text.ts';
import { EventLink, EventSummary } from '../common/components.tsx';

interface Props {
  readonly scene: Scene;
  readonly at: number;
  readonly shown: boolean;
  readonly go: (at: number) => void;
  readonly onShow: () => void;
}

export function CausesPanel({ scene, at, shown, go, onShow }: Props) {
  const { run, lanes } = scene;
  const event = at - 1;
  const cone = useMemo(
    () => (event < 0 || run.nodes[event] === 0 ? null : causalCone(run, event)),
    [run, event],
  );
  if (event < 0) return <p class="muted">Select an event to see its causes and effects.</p>;
  if (cone === null) {
    return (
      <p class="muted">
        #{event} did not happen at a server, so it is not part of the causal order.
      </p>
    );
  }
  const rest = run.length - 1 - cone.past - cone.future;
  const turns = latestInPast(run, lanes.roleChanges, event);
  return (
    <>
      <label class="check">
        <input type="checkbox" checked={shown} onChange={onShow} />
        Highlight in the diagram <kbd>c</kbd>
      </label>
      <ul class="cone">
        <li class="past">
          <b>{countText(cone.past)}</b> events in the causal past of #{event}{' '}
          <span class="share">{share(cone.past, run.length)}</span>
        </li>
        <li class="future">
          <b>{countText(cone.future)}</b> events in its causal future{' '}
          <span class="share">{share(cone.future, run.length)}</span>
        </li>
        <li>
          <b>{countText(rest)}</b> events concurrent with it{' '}
          <span class="share">{share(rest, run.length)}</span>
        </li>
      </ul>
      <Jumps title="Direct causes" list={directCauses(run, event)} scene={scene} go={go} />
      <Jumps title="Direct effects" list={directEffects(run, event)} scene={scene} go={go} />
      <Jumps
        title="Role changes in its past"
        list={turns.map((each) => ({ event: each, why: '' }))}
        scene={scene}
        go={go}
      />
      <Jumps
        title="Last event in its past, per server"
        list={cone.borders.flatMap(({ node, last }) =>
          last < 0 ? [] : [{ event: last, why: serverName(run, node) }],
        )}
        scene={scene}
        go={go}
      />
      <Jumps
        title="First event in its future, per server"
        list={cone.borders.flatMap(({ node, first }) =>
          first < 0 ? [] : [{ event: first, why: serverName(run, node) }],
        )}
        scene={scene}
        go={go}
      />
    </>
  );
}

function share(part: number, whole: number): string {
  return `${Math.round((100 * part) / Math.max(1, whole))} %`;
}

interface JumpsProps {
  readonly title: string;
  readonly list: readonly Cause[];
  readonly scene: Scene;
  readonly go: (at: number) => void;
}

function Jumps({ title, list, scene: { run }, go }: JumpsProps) {
  if (list.length === 0) return null;
  return (
    <>
      <h2>{title}</h2>
      <ul class="jumps">
        {list.map(({ event, why }) => (
          <li key={`${event} ${why}`}>
            <EventLink event={event} go={go} /> <EventSummary event={run.event(event)} />
            {why !== '' && <em> {why}</em>}
          </li>
        ))}
      </ul>
    </>
  );
}
