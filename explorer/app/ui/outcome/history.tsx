/** The history of the violated fact, as in a report. Each row leads to its event and its line. */
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Stall } from '../../../../record/cause/stall.ts';
import { plural } from '../../../../record/format/format.ts';
import type { FactHistory, HistoryRow } from '../../../../record/source.ts';
import { printStates } from '../../../../record/history/print-stall.ts';
import { describeStack } from '../../../../record/history/print.ts';
import type { Scene } from '../../diagram/scene.ts';
import { Pin } from '../common/components.tsx';

const TABLE_COLUMNS = 200;

interface Props {
  readonly history: FactHistory;
  readonly stall: Stall | undefined;
  readonly pins: Scene['pins'];
  readonly at: number;
  readonly onRow: (row: HistoryRow) => void;
}

export function History({ history: { subject, rows }, stall, pins, at, onRow }: Props) {
  const list = useRef<HTMLOListElement>(null);
  // The last rows are the closest to the violation, but a stall begins with what matters most.
  useLayoutEffect(() => list.current?.scrollTo(0, stall ? 0 : list.current.scrollHeight), [rows]);
  useLayoutEffect(() => {
    const pane = list.current!;
    const row = [...pane.querySelectorAll('[aria-current="true"]')].at(-1)?.getBoundingClientRect();
    const { top, bottom } = pane.getBoundingClientRect();
    // The selected event stays in sight. `scrollIntoView` would scroll the whole page too.
    if (row) pane.scrollTop += Math.max(0, row.bottom - bottom) + Math.min(0, row.top - top);
  }, [rows, at]);
  const files = [...new Set(rows.flatMap(({ stack }) => stack.map(({ file }) => file)))];
  return (
    <details class="history" open>
      <summary>
        History of {subject} <span class="muted">({plural(rows.length, 'row')})</span>
      </summary>
      <ol ref={list}>
        {stall?.awaited && (
          <li>
            <p>
              <b>Awaited</b> {stall.awaited}
            </p>
          </li>
        )}
        {rows.map((row, i) => {
          const { event, node, text, stack } = row;
          const where = describeStack(stack, files);
          return (
            <li key={i}>
              <button type="button" aria-current={event === at - 1} onClick={() => onRow(row)}>
                <span class="number">
                  {event !== rows[i - 1]?.event && (
                    <>
                      <Pin sign={pins.get(event)} />
                      {event < 0 ? 'start' : `#${event}`}
                    </>
                  )}
                </span>
                <span>
                  <b>n{node}</b> {text}
                </span>
                <code class="muted" title={where.replaceAll(' < ', ', called from ')}>
                  {where}
                </code>
              </button>
            </li>
          );
        })}
        {stall !== undefined && (
          <li>
            <p>
              <b>In the end</b>
            </p>
            <pre>{printStates(stall, TABLE_COLUMNS).join('\n')}</pre>
          </li>
        )}
      </ol>
    </details>
  );
}
