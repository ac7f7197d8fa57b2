/** The events as rows of text, one plain sentence each. Only the rows that can be seen are in the document. */
import type { EventData } from '../../data/run-data.ts';
import { relationTo, type Relation } from '../diagram/relation.ts';
import { step } from '../model/moves.ts';
import { LINE, wordedIn } from '../diagram/shown-events.ts';
import type { View } from '../model/view.ts';
import { WORDS_FROM } from '../model/zoom.ts';
import type { Camera } from './parts/use-camera.ts';
import type { Scene } from '../diagram/scene.ts';
import { countText, durationText, whoText } from '../model/words.ts';
import { Pin, Term } from './parts/parts.tsx';
import { Scroller } from './parts/scroller.tsx';
import { pixels } from './parts/pixels.ts';

interface Props {
  readonly camera: Camera;
  readonly view: View;
  readonly change: (part: Partial<View>) => void;
}

export function EventList({ camera: { scene, window, scrollTo }, view, change }: Props) {
  const { run, rows } = scene;
  const selected = view.at - 1;
  const relate = relationTo(run, selected, view.causes);
  const isNear = rows.pitch >= WORDS_FROM;
  const height = isNear ? rows.pitch : LINE;
  const boxAt = (y: number) => pixels({ top: y - height / 2 - window.top, height });
  // Of events that share a row, the first has the words.
  const events = wordedIn(scene, window, selected).filter(
    (event, i, all) => i === 0 || rows.rowOf(event) !== rows.rowOf(all[i - 1]!),
  );
  const active = events.find((event) => rows.yOf(event) === rows.yOf(selected));
  const folds = isNear
    ? rows.folds.filter(({ before }) => before >= events[0]! && before <= events.at(-1)!)
    : [];
  return (
    <Scroller
      class="list"
      role={events.length === 0 ? 'group' : 'listbox'}
      tabIndex={0}
      aria-label={`${countText(rows.only?.length ?? run.length)} events`}
      {...(active === undefined ? {} : { 'aria-activedescendant': `event-${active}` })}
      rowsHeight={rows.height}
      top={window.top}
      onTop={scrollTo}
    >
      {rows.only?.length === 0 && <p class="empty">No event matches.</p>}
      {folds.map(({ before, gapUs }) => (
        <div key={before} class="fold" aria-hidden="true" style={boxAt(rows.yOf(before) - height)}>
          … {durationText(gapUs)}
        </div>
      ))}
      {events.map((event) => (
        <Row
          key={event}
          scene={scene}
          event={run.event(event)}
          box={boxAt(rows.yOf(event))}
          selected={event === active}
          relation={relate(event)}
          go={(at) => change({ at })}
        />
      ))}
    </Scroller>
  );
}

interface RowProps {
  readonly scene: Scene;
  readonly event: EventData;
  readonly box: Readonly<Record<'top' | 'height', string>>;
  readonly selected: boolean;
  readonly relation: Relation;
  readonly go: (at: number) => void;
}

function Row({ scene, event, box, selected, relation, go }: RowProps) {
  const { run, pins } = scene;
  const { number, node, what, outcome, name } = event;
  const broken = run.violation?.at === number;
  const classes = `row kind-${name} ${relation}${selected ? ' selected' : ''}${broken || pins.has(number) ? ' broken' : ''}`;
  return (
    // The list box has the keyboard; a row only tells where it is.
    <div
      id={`event-${number}`}
      class={classes}
      role="option"
      aria-selected={selected}
      aria-posinset={number + 1}
      aria-setsize={run.length}
      style={box}
      onClick={() => go(step(run, number, 1) ?? number + 1)}
    >
      <span class="number">
        <Pin sign={pins.get(number)} />
        {broken && !pins.has(number) && (
          <>
            <span aria-hidden="true">✖</span>
            <span class="unseen">Violation</span>{' '}
          </>
        )}
        {number}
      </span>{' '}
      {node === 0 ? (
        <span class="term none">·</span>
      ) : (
        <Term term={scene.lanes.at(node, number + 1).term} />
      )}
      <span class="who">{whoText(event)}</span>
      <span class="words">
        <span class="what">{what}</span>
        {outcome.length > 0 && <span class="outcome"> {outcome.join('; ')}</span>}
      </span>
    </div>
  );
}
