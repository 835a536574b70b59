/** The brokers page: the balancer, the metadata quorum, log directories and the bucket. */
import { bytesText, countText } from '@tidelog/base/format';
import type { BrokerView, ClusterView, Finding, LogDirectory, QuorumView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { linkTo } from '../app/route.ts';
import { CommandFooter } from '../components/command.tsx';
import { DiskBar } from '../components/disk-bar.tsx';
import { Loaded } from '../components/loaded.tsx';
import { State } from '../components/state.tsx';
import { useResource } from '../data/use-resource.ts';
import { Findings } from '../health/findings.tsx';
import { useFindings, useIsOutdated } from '../health/use-findings.ts';
import { Balancer } from './balancer.tsx';
import { BrokerTabs } from './broker-tabs.tsx';
import { Quorum } from './quorum.tsx';
import { RemoteStorageTable } from './remote-storage.tsx';

/** The causes that this page shows although they concern no single node. */
const shownCauses = ['no-quorum', 'unknown', 'stuck-reassignment', 'backup-lag'];

export function Brokers(): JSX.Element {
  const quorum = useResource<QuorumView>('/quorum', { everyMs: 2000 });
  const directories = useResource<LogDirectory[]>('/log-dirs');
  const { data: cluster, problem } = useResource<ClusterView>('/cluster');
  const findings = useFindings()?.filter(({ nodeId, cause }) => {
    // The balancer's section shows the drained brokers.
    if (cause === 'drained-broker') return false;
    return nodeId !== undefined || shownCauses.includes(cause) || cause.startsWith('bucket-');
  });
  const isQuorumLost = useIsOutdated();
  return (
    <>
      <header class="bar">
        <h1>Brokers</h1>
      </header>
      <BrokerTabs current="state" />
      <Findings findings={findings} />
      <Balancer />
      <section>
        <h2>Metadata quorum</h2>
        {isQuorumLost ? (
          <p class="verdict">
            <State tone="bad">The quorum has no leader.</State>
          </p>
        ) : (
          <Loaded resource={quorum}>{(data) => <Quorum quorum={data} />}</Loaded>
        )}
        <CommandFooter text="tidelog cluster quorum describe" />
      </section>
      <section class="part">
        <h2>Log directories</h2>
        <Loaded resource={directories}>
          {(data) => <Directories directories={data} brokers={cluster?.brokers} />}
        </Loaded>
        <CommandFooter text="tidelog disks list" />
      </section>
      <RemoteStorageTable storage={cluster?.remoteStorage} isStale={problem !== undefined} />
    </>
  );
}

interface DirectoriesProps {
  readonly directories: readonly LogDirectory[];
  /** The brokers to list, even if their log directories are unknown. */
  readonly brokers: readonly BrokerView[] | undefined;
}

export function Directories({ directories, brokers = [] }: DirectoriesProps): JSX.Element {
  const findings = useFindings();
  const missing = brokers.filter(({ nodeId }) => !directories.some((one) => one.nodeId === nodeId));
  return (
    <table>
      <thead>
        <tr>
          <th>Broker</th>
          <th class="medium">Log directory</th>
          <th class="medium">State</th>
          <th class="number medium">Partitions</th>
          <th class="number">Log size</th>
          <th class="lag">Disk usage</th>
        </tr>
      </thead>
      <tbody>
        {directories.map(({ nodeId, path, error, partitions, bytes, totalBytes, usableBytes }) => (
          <tr key={`${nodeId} ${path}`}>
            <td>
              <a href={linkTo(['brokers', String(nodeId)])}>Broker {nodeId}</a>
            </td>
            <td class="mono medium">{path}</td>
            <td class="medium">{directoryState({ nodeId, path, error }, findings)}</td>
            <td class="number medium">{error === undefined ? countText(partitions) : 'unknown'}</td>
            <td class="number">{error === undefined ? bytesText(bytes) : 'unknown'}</td>
            <td class="lag">
              {totalBytes !== undefined && usableBytes !== undefined && (
                <DiskBar totalBytes={totalBytes} usableBytes={usableBytes} />
              )}
            </td>
          </tr>
        ))}
        {missing.map(({ nodeId, state }) => (
          <tr key={nodeId}>
            <td>
              <a href={linkTo(['brokers', String(nodeId)])}>Broker {nodeId}</a>
            </td>
            <td colSpan={5}>
              <State tone={state === 'up' ? 'quiet' : 'bad'}>{state}: log directories unknown</State>
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function directoryState(
  { nodeId, path, error }: Pick<LogDirectory, 'nodeId' | 'path' | 'error'>,
  findings: readonly Finding[] = [],
): JSX.Element {
  if (error !== undefined) return <State tone="bad">offline: {error}</State>;
  const found = findings.find((one) => one.nodeId === nodeId && one.problem.includes(`(${path})`));
  if (found === undefined) return <State tone="good">online</State>;
  return <State tone="bad">{found.cause.replace('disk-', '')}</State>;
}
