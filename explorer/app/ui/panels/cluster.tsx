/** All servers at a position, a line each. */
import type { RunData } from '../../../data/run-data.ts';
import { Term } from '../parts/parts.tsx';

export function Cluster({ run, at }: { readonly run: RunData; readonly at: number }) {
  const servers = Array.from({ length: run.servers }, (_, i) => run.serverAt(i + 1, at));
  return (
    <table class="plain">
      <caption>The cluster {at === 0 ? 'at the beginning' : `after #${at - 1}`}</caption>
      <thead>
        <tr>
          {['server', 'term', 'vote', 'last entry', 'commit'].map((title) => (
            <th key={title} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {servers.map(({ id, role, term, votedFor, commitIndex, log }) => (
          <tr key={id}>
            <th scope="row">
              <b>n{id}</b> {role}
            </th>
            <td>
              <Term term={term} />
            </td>
            <td>{votedFor === 0 ? '–' : `n${votedFor}`}</td>
            <td>
              {log.snapshotIndex + log.entries.length}/
              {log.entries.at(-1)?.term ?? log.snapshotTerm}
            </td>
            <td>{commitIndex}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
