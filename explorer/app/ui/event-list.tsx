/** The event list and its filter bar. Only the visible rows are in the document. */
import type { RefObject } from 'preact';
import type { EventData } from '../../data/run-data.ts';
import { relationTo, type Relation } from '../diagram/relation.ts';
import { LINE, labelledEvents, type Scene } from '../diagram/scene.ts';
import { step } from '../model/moves.ts';
import { MIN_TEXT_PITCH } from '../model/rows.ts';
import { countText, durationText, rowText, whoText, sentenceText } from '../model/text.ts';
import type { View } from '../model/view.ts';
import type { Camera } from './common/camera.ts';
import { Pin, Term, Scroller, pixels } from './common/components.tsx';
import type { Matches } from './common/hooks.ts';

interface Props {
  readonly camera: Camera;
  readonly view: View;
  readonly change: (part: Partial<View>) => void;
}

export function EventList({ camera: { scene, window, scrollTo }, view, change }: Props) {
  const { run, rows } = scene;
  const selected = view.at - 1;
  const relate = relationTo(run, selected, view.causes);
  const isNear = rows.pitch >= MIN_TEXT_PITCH;
  const height = isNear ? rows.pitch : LINE;
  const boxAt = (y: number) => pixels({ top: y - height / 2 - window.top, height });
  // The first of the events that share a row describes them all.
  const events = labelledEvents(scene, window, selected).filter(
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
  const { number, node, name } = event;
  const [what, result] = rowText(run, event);
  const term = node === 0 ? 0 : scene.lanes.at(node, number + 1).term;
  const broken = run.violation?.at === number;
  const classes = `row kind-${name} ${relation}${selected ? ' selected' : ''}${broken || pins.has(number) ? ' broken' : ''}`;
  return (
    // The list box holds the keyboard focus, so a row needs no key handler.
    <div
      id={`event-${number}`}
      class={classes}
      role="option"
      aria-selected={selected}
      aria-posinset={number + 1}
      aria-setsize={run.length}
      title={sentenceText(event)}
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
        #{number}
      </span>{' '}
      {node === 0 || (run.test !== undefined && term === 0) ? (
        <span class="term none">·</span>
      ) : (
        <Term term={term} />
      )}
      <span class="words">
        <span class="who">{whoText(event)}</span> <span class="what">{what}</span>
        {result !== '' && <span class="outcome">: {result}</span>}
      </span>
    </div>
  );
}

interface FilterBarProps {
  readonly text: string;
  readonly matches: Matches;
  readonly length: number;
  readonly input: RefObject<HTMLInputElement | null>;
  readonly onText: (text: string) => void;
  /** Called on Enter (next match) and Shift+Enter (previous match). */
  readonly onStep: (direction: 1 | -1) => void;
}

export function FilterBar({
  text,
  matches: { found, seen, why },
  length,
  input,
  onText,
  onStep,
}: FilterBarProps) {
  const key = (event: KeyboardEvent): void => {
    if (event.key === 'Enter') onStep(event.shiftKey ? -1 : 1);
  };
  return (
    <div class="filter">
      <input
        ref={input}
        type="search"
        placeholder="Filter: text, /regex/, node:n2 …"
        aria-label="Filter the events"
        aria-invalid={why !== null}
        aria-describedby="filter-result"
        value={text}
        spellcheck={false}
        onInput={({ currentTarget }) => onText(currentTarget.value)}
        onKeyDown={key}
      />
      <span id="filter-result" class={why === null ? 'muted' : 'wrong'}>
        {why ?? resultText(found, seen, length)}
      </span>
    </div>
  );
}

function resultText(found: readonly number[] | null, seen: number, length: number): string {
  if (found === null) return `${countText(length)} events`;
  const count = `${countText(found.length)} of ${countText(length)}`;
  return seen < length ? `${count}, searching …` : count;
}
