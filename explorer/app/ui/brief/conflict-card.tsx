/** The two facts that cannot both be, side by side, each with the event that made it; and the step that went wrong first. */
import { useContext } from 'preact/hooks';
import type { Conflict, Side } from '../../../../record/cause/conflict.ts';
import type { ServerData } from '../../../data/run-data.ts';
import type { Scene } from '../../diagram/scene.ts';
import { EventLink, EventWords, Hues, Pin, Term } from '../parts/parts.tsx';

/** A fact of more characters is a paragraph rather than a heading. */
const LONG = 110;

interface Props {
  readonly scene: Scene;
  readonly conflict: Conflict;
  readonly go: (at: number) => void;
}

export function ConflictCard(props: Props) {
  const { scene, conflict, go } = props;
  const { earlier, later, misstep } = conflict;
  const drawing = scene.run.violation?.drawing ?? [];
  return (
    <div class="conflict">
      <div class="facts">
        {earlier !== null && (
          <>
            <Fact {...props} side={earlier} sign="A" />
            <span class="versus">and yet</span>
          </>
        )}
        <Fact {...props} side={later} sign={earlier === null ? 'A' : 'B'} />
      </div>
      {misstep !== null && (
        <p class="misstep">
          <Pin sign={scene.pins.get(misstep.event)} /> <b>Cause</b>{' '}
          <EventLink event={misstep.event} go={go} /> {misstep.text}.{' '}
          <span class="muted">[{misstep.rule}]</span>
        </p>
      )}
      {drawing.length > 0 && <pre tabIndex={0}>{drawing.join('\n')}</pre>}
    </div>
  );
}

function Fact({
  scene: { run },
  conflict,
  side,
  sign,
  go,
}: Props & { readonly side: Side; readonly sign: string }) {
  const { event, node, text } = side;
  return (
    <div class={text.length > LONG ? 'side-of long' : 'side-of'}>
      <h3>
        <Pin sign={sign} /> {text}
      </h3>
      <p class="made">
        {event >= 0 && event < run.length ? (
          <>
            <EventLink event={event} go={go} /> <EventWords event={run.event(event)} />
          </>
        ) : (
          <button type="button" class="link" onClick={() => go(event + 1)}>
            {event < 0 ? 'as the run began' : 'at the end of the run'}
          </button>
        )}
      </p>
      {node > 0 && (
        <Standing
          server={run.serverAt(node, Math.min(run.length, event + 1))}
          index={conflict.index}
        />
      )}
    </div>
  );
}

/** So many entries of a log are shown. */
const ENTRIES = 4;

/** The server after the event, with its log around the disputed index. */
function Standing({
  server,
  index,
}: {
  readonly server: ServerData;
  readonly index: number | null;
}) {
  const hueOf = useContext(Hues);
  const { id, role, term, votedFor, commitIndex, log } = server;
  const { snapshotIndex, entries } = log;
  const end = Math.min(entries.length, Math.max(ENTRIES, (index ?? Infinity) + 1 - snapshotIndex));
  const start = Math.max(0, end - ENTRIES);
  return (
    <p class="standing muted">
      n{id} then: {role} <Term term={term} /> · {votedFor === 0 ? 'no vote' : `vote n${votedFor}`} ·
      commit {commitIndex} · {snapshotIndex > 0 && `snapshot to ${snapshotIndex} · `}log{' '}
      {entries.length === 0 ? 'empty' : '(index/term) '}
      {start > 0 && '… '}
      {entries.slice(start, end).map((entry, i) => {
        const own = snapshotIndex + start + i + 1;
        return (
          <span
            key={own}
            class={`cell entry t${hueOf(entry.term)}${own > commitIndex ? ' uncommitted' : ''}${own === index ? ' disputed' : ''}`}
            title={`index ${own}, term ${entry.term}: ${entry.command}`}
          >
            {own}/{entry.term}
          </span>
        );
      })}
      {end < entries.length && ' …'}
    </p>
  );
}
