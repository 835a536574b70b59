/** Who decides, who stores? */
import type { ClusterView, LogDirectory, QuorumView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { bytesText, countText } from '../../core/format.ts';
import { linkTo } from '../app/route.ts';
import { useResource } from '../data/use-resource.ts';
import { Command } from '../pieces/command.tsx';
import { DiskBar } from '../pieces/disk-bar.tsx';
import { Loaded } from '../pieces/loaded.tsx';
import { State } from '../pieces/state.tsx';
import { Drains } from './drains.tsx';
import { Quorum } from './quorum.tsx';

export function Brokers(): JSX.Element {
  const quorum = useResource<QuorumView>('/quorum', { everyMs: 2000 });
  const directories = useResource<LogDirectory[]>('/log-dirs');
  const { data: cluster } = useResource<ClusterView>('/cluster');
  const away = cluster?.brokers.filter(({ state }) => state === 'down').map(({ nodeId }) => nodeId);
  return (
    <>
      <header class="bar">
        <h1>Brokers</h1>
      </header>
      <Drains />
      <section>
        <h2>Who decides</h2>
        <Loaded resource={quorum}>{(data) => <Quorum quorum={data} />}</Loaded>
        <footer>
          <Command text="quorum describe" />
        </footer>
      </section>
      <section class="part">
        <h2>Who stores</h2>
        <Loaded resource={directories}>{(data) => <Directories directories={data} away={away} />}</Loaded>
        <footer>
          <Command text="log-dirs" />
        </footer>
      </section>
    </>
  );
}

interface DirectoriesProps {
  readonly directories: readonly LogDirectory[];
  /** Brokers that cannot be asked. */
  readonly away?: readonly number[] | undefined;
}

export function Directories({ directories, away = [] }: DirectoriesProps): JSX.Element {
  return (
    <table>
      <thead>
        <tr>
          <th>Broker</th>
          <th class="medium">Log directory</th>
          <th class="medium">State</th>
          <th class="number medium">Partitions</th>
          <th class="number">Logs</th>
          <th class="lag">Disk</th>
        </tr>
      </thead>
      <tbody>
        {directories.map(({ nodeId, path, error, partitions, bytes, totalBytes, usableBytes }) => (
          <tr key={`${nodeId} ${path}`}>
            <td>
              <a href={linkTo(['brokers', String(nodeId)])}>Broker {nodeId}</a>
            </td>
            <td class="mono medium">{path}</td>
            <td class="medium">
              {error === undefined ? <State tone="good">online</State> : <State tone="bad">offline: {error}</State>}
            </td>
            <td class="number medium">{countText(partitions)}</td>
            <td class="number">{bytesText(bytes)}</td>
            <td class="lag">
              {totalBytes !== undefined && usableBytes !== undefined && (
                <DiskBar totalBytes={totalBytes} usableBytes={usableBytes} />
              )}
            </td>
          </tr>
        ))}
        {away.map((nodeId) => (
          <tr key={nodeId}>
            <td>
              <a href={linkTo(['brokers', String(nodeId)])}>Broker {nodeId}</a>
            </td>
            <td colSpan={5}>
              <State tone="bad">away: only it knows what is on its disks</State>
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
