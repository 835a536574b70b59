/** The page of one broker: its log directories and its configuration. */
import { addressText, bytesText } from '@tidelog/base/format';
import type { ClusterView, LogDirectory } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { linkTo } from '../app/route.ts';
import { Command } from '../components/command.tsx';
import { Loaded } from '../components/loaded.tsx';
import { SettingsTable } from '../components/settings-table.tsx';
import { pathOf } from '../data/api-client.ts';
import { useResource } from '../data/use-resource.ts';
import { BrokerState } from '../health/broker-state.tsx';
import { Findings } from '../health/findings.tsx';
import { useFindings } from '../health/use-findings.ts';
import { Balancer } from './balancer.tsx';
import { Directories } from './brokers.tsx';

export function Broker({ nodeId }: { nodeId: string }): JSX.Element {
  const cluster = useResource<ClusterView>('/cluster');
  const directories = useResource<LogDirectory[]>('/log-dirs');
  const broker = cluster.data?.brokers.find((one) => String(one.nodeId) === nodeId);
  const findings = useFindings()?.filter((one) => String(one.nodeId) === nodeId && one.cause !== 'drained-broker');
  if (cluster.data !== undefined && cluster.data.brokers.length > 0 && broker === undefined) {
    return (
      <>
        <h1>The cluster has no broker {nodeId}</h1>
        <a href={linkTo(['brokers'])}>Show all brokers</a>
      </>
    );
  }
  return (
    <>
      <header class="bar">
        <h1>
          <a href={linkTo(['brokers'])}>Brokers</a> {nodeId}
        </h1>
        {broker !== undefined && (
          <>
            <BrokerState broker={broker} isStale={cluster.problem !== undefined} />
            <span class="quiet mono">{addressText(broker)}</span>
          </>
        )}
      </header>
      <Findings findings={findings} />
      {broker?.isDrained === true && <Balancer />}
      <Loaded resource={directories}>
        {(all) => {
          const own = all.filter((one) => String(one.nodeId) === nodeId);
          return (
            <>
              <Directories directories={own} brokers={broker && [broker]} />
              <Largest directories={own} />
            </>
          );
        }}
      </Loaded>
      {broker !== undefined && (
        <footer>
          <span class="quiet">To move all partitions off this broker:</span>{' '}
          <Command text={`tidelog balancer drain ${nodeId}`} />
        </footer>
      )}
      <section class="part">
        <h2>Configuration</h2>
        <SettingsTable path={pathOf('brokers', nodeId, 'configs')} option={`--broker ${nodeId}`} />
      </section>
    </>
  );
}

const shownLogs = 5;

function Largest({ directories }: { directories: readonly LogDirectory[] }): JSX.Element | null {
  const logs = directories.flatMap(({ largest }) => largest).sort((a, b) => b.bytes - a.bytes);
  if (logs.length === 0) return null;
  return (
    <section class="part">
      <h2>Largest logs</h2>
      <table>
        <tbody>
          {logs.slice(0, shownLogs).map(({ topic, partition, bytes }) => (
            <tr key={`${topic}-${partition}`}>
              <td class="name">
                <a href={linkTo(['topics', topic, 'partitions'])}>
                  {topic}-{partition}
                </a>
              </td>
              <td class="number">{bytesText(bytes)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
