/** What an event changed at one server: first what every Raft has, and the peer's own bookkeeping folded below. */
import type { ChangeData } from '../../../data/run-data.ts';
import { counted } from '../../model/words.ts';

const BOOKKEEPING = /^(state|progress|incarnation)(\.|$)/;
const SERVERS = new Set(['votedFor', 'leader']);

export function Changes({
  node,
  changes,
}: {
  readonly node: number;
  readonly changes: readonly ChangeData[];
}) {
  const plain = changes.filter(({ path }) => !BOOKKEEPING.test(path));
  const own = changes.filter(({ path }) => BOOKKEEPING.test(path));
  return (
    <>
      <h2>Changed at n{node}</h2>
      {plain.length > 0 && <Table changes={plain} />}
      {own.length > 0 && (
        <details class="bookkeeping" open={plain.length === 0 && own.length <= 3}>
          <summary>{counted(own.length, 'change')} in its bookkeeping</summary>
          <Table changes={own} />
        </details>
      )}
    </>
  );
}

function Table({ changes }: { readonly changes: readonly ChangeData[] }) {
  return (
    <table class="changes">
      <tbody>
        {changes.map(({ path, before, after }) => (
          <tr key={path}>
            <th scope="row">{path}</th>
            <td class="values">
              <span class="muted">{before === null ? 'new: ' : `${shown(path, before)} → `}</span>
              <b>{after === null ? 'removed' : shown(path, after)}</b>
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function shown(path: string, value: string): string {
  if (!SERVERS.has(path)) return value;
  return value === '0' ? 'nobody' : `n${value}`;
}
