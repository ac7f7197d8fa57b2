/** The Logs panel: the logs of all servers after the selected event, newest entries last. */
import { useContext, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import type { RunData } from '../../../data/run-data.ts';
import {
  logMatrix,
  matrixRow,
  nextDisagreement,
  type Cell,
  type LogMatrix,
  type MatrixRow,
} from '../../model/log-matrix.ts';
import { ROLE_SIGNS, positionText, unlessHidden } from '../../model/text.ts';
import { clamp } from '../../model/view.ts';
import type { Commands } from '../common/commands.ts';
import { Scroller, pixels, Hues } from '../common/components.tsx';
import { HIDDEN_LOGS } from '../../../../record/hidden-fields.ts';

const HEIGHT = 24;

interface Props {
  readonly run: RunData;
  readonly at: number;
  /** The server in focus, or 0. */
  readonly server: number;
  /** The index to scroll to, or 0 for the end. */
  readonly index: number;
  readonly commands: Commands;
}

export function LogsPanel({ run, at, server, index, commands }: Props) {
  const matrix = useMemo(() => logMatrix(run, at), [run, at]);
  const [top, setTop] = useState(0);
  const [height, setHeight] = useState(0);
  // The extra row is for the nextIndex marker.
  const count = Math.max(0, matrix.last - matrix.first + 2);
  const end = Math.max(0, count * HEIGHT - height);
  // Most events concern the end of the logs.
  const aim =
    index === 0
      ? end
      : clamp(Math.round((index - matrix.first + 0.5) * HEIGHT - height / 2), 0, end);
  useLayoutEffect(() => setTop(aim), [aim, index]);
  const disagree = useMemo(() => nextDisagreement(matrix, 0, 1), [matrix]);
  const disputed = run.conflict?.index ?? 0;
  const isHidden = matrix.servers[0]?.hidden?.includes('log') === true;
  const first = Math.max(0, Math.floor(top / HEIGHT));
  const last = Math.min(count, Math.ceil((top + height) / HEIGHT));
  const rows = [];
  for (let row = first; row < last; row++) {
    rows.push(
      <Row
        key={row}
        row={matrixRow(matrix, matrix.first + row)}
        matrix={matrix}
        mark={`${matrix.first + row === disputed ? ' disputed' : ''}${matrix.first + row === index ? ' sought' : ''}`}
        y={row * HEIGHT - top}
        server={server}
      />,
    );
  }
  return (
    <>
      <div class="log-bar">
        <p>
          {disputed > 0 && <b class="broken">The conflict is at index {disputed}. </b>}
          {isHidden && `${HIDDEN_LOGS} `}
          {disagree > 0
            ? `The logs diverge at index ${disagree}.`
            : disputed === 0 && !isHidden && 'The logs agree.'}
        </p>
        {disagree > 0 && (
          <div class="switch">
            <button
              type="button"
              class="button"
              aria-label="Previous disagreement"
              title="Previous disagreement (N)"
              onClick={commands['previous-disagreement']}
            >
              ↑
            </button>
            <button
              type="button"
              class="button"
              aria-label="Next disagreement"
              title="Next disagreement (n)"
              onClick={commands['next-disagreement']}
            >
              ↓
            </button>
          </div>
        )}
      </div>
      <div
        class={run.servers > 5 ? 'logs many' : 'logs'}
        role="table"
        aria-label={`Logs ${positionText(at)}`}
        aria-rowcount={count + 1}
      >
        <Head matrix={matrix} server={server} />
        <Scroller
          class="matrix"
          role="rowgroup"
          tabIndex={0}
          aria-label="Entries"
          rowsHeight={count * HEIGHT}
          top={top}
          onTop={setTop}
          onSize={(size) => setHeight(size.height)}
        >
          {rows}
        </Scroller>
      </div>
      <Legend leader={matrix.leader} />
    </>
  );
}

function Head({
  matrix: { servers },
  server,
}: {
  readonly matrix: LogMatrix;
  readonly server: number;
}) {
  return (
    <div role="rowgroup">
      <div class="matrix-row head" role="row">
        <span class="index" role="columnheader">
          index
        </span>
        {servers.map(({ id, role, commitIndex, hidden }) => (
          <span key={id} class={id === server ? 'focus' : ''} role="columnheader" title={role}>
            {ROLE_SIGNS[role]} n{id}
            <small title="commit index">
              {servers.length <= 4 && 'commit '}
              {unlessHidden({ hidden }, 'commitIndex', commitIndex)}
            </small>
          </span>
        ))}
      </div>
    </div>
  );
}

interface RowProps {
  readonly row: MatrixRow;
  readonly matrix: LogMatrix;
  /** Extra CSS classes, each with a leading space. */
  readonly mark: string;
  readonly y: number;
  readonly server: number;
}

function Row({ row: { index, cells, differs }, matrix: { servers }, mark, y, server }: RowProps) {
  const hueOf = useContext(Hues);
  return (
    <div
      class={`matrix-row${differs ? ' differs' : ''}${mark}`}
      role="row"
      style={pixels({ top: y })}
    >
      <span class="index" role="rowheader">
        {differs && <abbr title="the servers disagree here">≠</abbr>} {index}
      </span>
      {cells.map((cell, i) => {
        const { id, commitIndex } = servers[i]!;
        const classes = ['cell', cell.kind, cell.committed ? 'committed' : 'uncommitted'];
        if (cell.kind === 'entry') classes.push(`t${hueOf(cell.term)}`);
        if (index === commitIndex) classes.push('commit-line');
        if (id === server) classes.push('focus');
        return (
          <span
            key={id}
            class={classes.join(' ')}
            role="cell"
            aria-label={cellText(cell, id)}
            title={cellText(cell, id)}
          >
            <span class="next" aria-hidden="true">
              {cell.isNext ? '▹' : ''}
            </span>
            {cell.term > 0 && <b>t{cell.term}</b>}
            {cell.kind === 'entry' && <span class="command">{cell.command}</span>}
            <span class="match" aria-hidden="true">
              {cell.isMatch ? '◂' : ''}
            </span>
          </span>
        );
      })}
    </div>
  );
}

export function cellText(
  { kind, term, command, committed, isMatch, isNext }: Cell,
  id: number,
): string {
  const words =
    kind === 'none'
      ? [`n${id} has no entry`]
      : [
          `n${id}: ${term > 0 ? `term ${term}, ` : ''}${command}`,
          committed ? 'committed' : 'not committed',
        ];
  if (isMatch) words.push('match index');
  if (isNext) words.push('next index');
  return words.join(', ');
}

function Legend({ leader }: { readonly leader: number }) {
  return (
    <p class="legend muted">
      <span class="sample committed" /> committed <span class="sample uncommitted" /> uncommitted{' '}
      <span class="sample snapshot" /> in a snapshot <b>≠</b> servers disagree
      {leader > 0 && (
        <>
          {' '}
          <b>◂</b>&nbsp;match, <b>▹</b>&nbsp;next index, according to n{leader}
        </>
      )}
    </p>
  );
}
