/** Every server's log after the selected event, one below the other, as in the figures of the Raft paper. */
import { useContext, useMemo } from 'preact/hooks';
import type { RunData } from '../../../data/run-data.ts';
import { logMatrix, matrixRow } from '../../model/log-matrix.ts';
import { positionText } from '../../model/text.ts';
import { clamp } from '../../model/view.ts';
import { Hues } from '../common/components.tsx';
import { useSize } from '../common/hooks.ts';
import { cellText } from '../panels/logs.tsx';

/** The widths of an entry and of the two outer columns together, in CSS pixels. */
const ENTRY = 28;
const MARGINS = 150;

/** Shows as many entries as fit, around the disputed index or else at the end. */
export function LogStrip({ run, at }: { readonly run: RunData; readonly at: number }) {
  const hueOf = useContext(Hues);
  const [element, { width }] = useSize<HTMLDivElement>();
  const matrix = useMemo(() => logMatrix(run, at), [run, at]);
  const isHidden = matrix.servers[0]?.hidden?.includes('log') === true;
  const disputed = run.conflict?.index ?? 0;
  const count = clamp(Math.floor((width - MARGINS) / ENTRY), 1, matrix.last - matrix.first + 1);
  const first = clamp((disputed || Infinity) - (count >> 1), matrix.first, matrix.last - count + 1);
  const columns = Array.from({ length: count }, (_, i) => matrixRow(matrix, first + i));
  // The final logs decide the size, so that stepping moves nothing.
  const entries = useMemo(() => logMatrix(run, run.length).last, [run]) || matrix.last;
  return (
    <div
      class="log-strip"
      ref={element}
      hidden={entries === 0}
      style={{ width: `${MARGINS + ENTRY * entries}px` }}
    >
      <h2 title="Each entry shows its term, and is dashed if it is uncommitted">
        Logs {positionText(at)}{' '}
        <span class="muted">{isHidden ? '(unknown, inferred)' : '(terms)'}</span>
      </h2>
      <table>
        <tbody>
          <tr class="muted">
            <th scope="row">index</th>
            {columns.map(({ index }) => (
              <th key={index} scope="col" class={index === disputed ? 'broken' : ''}>
                {index}
              </th>
            ))}
          </tr>
          {matrix.servers.map(({ id, role, log }) => {
            const last = log.snapshotIndex + log.entries.length;
            return (
              <tr key={id}>
                <th scope="row">
                  <b>n{id}</b> {role}
                </th>
                {columns.map(({ index, cells }) => {
                  const cell = cells[id - 1]!;
                  return (
                    <td key={index} title={cellText(cell, id)}>
                      <span
                        class={`cell ${cell.kind} t${hueOf(cell.term)}${cell.committed ? '' : ' uncommitted'}`}
                      >
                        {cell.term > 0 ? cell.term : cell.kind === 'entry' && '?'}
                      </span>
                    </td>
                  );
                })}
                <td class="muted">
                  {last > 0 && (last < first || last >= first + count) && `to ${last}`}
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </div>
  );
}
