/** The overview page: a one-sentence health summary, followed by brokers, throughput, events and consumer lag. */
import { addressText, bytesText, countOf, countText, rateText } from '@tidelog/base/format';
import type {
  BrokerView,
  ClusterView,
  GroupSummary,
  PartitionList,
  QueueSummary,
  TrafficView,
} from '@tidelog/operations/views';
import type { JSX } from 'preact';
import type { EventPage } from '../../api/events.ts';
import { linkTo } from '../app/route.ts';
import { RemoteStorageCard } from '../brokers/remote-storage.tsx';
import { CommandFooter } from '../components/command.tsx';
import { DiskBar } from '../components/disk-bar.tsx';
import { Loaded } from '../components/loaded.tsx';
import { State } from '../components/state.tsx';
import { TimeChart } from '../components/time-chart.tsx';
import { useResource } from '../data/use-resource.ts';
import { EventList } from '../events/event-list.tsx';
import { LagText } from '../groups/lag-text.tsx';
import { BrokerState } from '../health/broker-state.tsx';
import { Findings } from '../health/findings.tsx';
import { isIncomplete, rolesText, staleVerdict, verdictOn } from './verdict.ts';

export function Overview(): JSX.Element {
  const cluster = useResource<ClusterView>('/cluster', { everyMs: 3000 });
  const isStale = cluster.problem !== undefined || cluster.isOverdue;
  if (cluster.problem?.status === 403) return <RestrictedOverview detail={cluster.problem.detail} />;
  return (
    <Loaded resource={cluster}>
      {(data) => (
        <>
          <Health cluster={data} isStale={isStale} />
          <section class="cards" aria-label="Brokers">
            {data.brokers.map((broker) => (
              <BrokerCard
                key={broker.nodeId}
                broker={broker}
                isStale={isStale}
                isController={broker.nodeId === data.controllerId}
              />
            ))}
            <RemoteStorageCard storage={data.remoteStorage} isStale={isStale} />
          </section>
          <Throughput isPartial={isIncomplete(data)} />
          <section class="part two">
            <LatestEvents />
            <SlowestGroups isPartial={isIncomplete(data)} />
          </section>
          <CommandFooter text="tidelog cluster describe" />
        </>
      )}
    </Loaded>
  );
}

/** The overview for a user without Describe on the cluster. */
function RestrictedOverview({ detail }: { detail: string }): JSX.Element {
  return (
    <>
      <header class="health">
        <h1>
          <State tone="quiet">You may not see the health of the cluster.</State>
        </h1>
        <p class="prose">
          You can use the <a href={linkTo(['topics'])}>topics</a>, <a href={linkTo(['groups'])}>groups</a> and{' '}
          <a href={linkTo(['queues'])}>queues</a> that your ACLs allow.
        </p>
        <p class="quiet">{detail}</p>
        <DeadJobs />
      </header>
      <Throughput isPartial={false} />
      <section class="part two">
        <LatestEvents />
        <SlowestGroups isPartial={false} />
      </section>
    </>
  );
}

function Health({ cluster, isStale }: { cluster: ClusterView; isStale: boolean }): JSX.Element {
  const { offline, underReplicated, partitions, brokers, topics } = cluster;
  const { tone, text, advice, others } = isStale ? staleVerdict : verdictOn(cluster);
  return (
    <header class="health">
      <h1>
        <State tone={tone}>{text}</State>
      </h1>
      {advice !== undefined && <p>{advice}</p>}
      {topics === 0 && tone === 'good' && (
        <p>
          <a href={linkTo(['topics'])}>Create a topic</a>
        </p>
      )}
      <Partitions title="Offline partitions:" list={offline} />
      <Partitions title="Under-replicated partitions:" list={underReplicated} />
      <DeadJobs />
      <Findings findings={others} />
      <p class="quiet">
        {countOf(brokers.length, 'broker')}, {countOf(topics, 'topic')}, {countOf(partitions, 'partition')}
      </p>
    </header>
  );
}

function Partitions({ title, list }: { title: string; list: PartitionList | undefined }): JSX.Element | null {
  if (list === undefined || list.count === 0) return null;
  const others = list.count - list.topics.reduce((sum, { count }) => sum + count, 0);
  return (
    <p class="partitions">
      {title}
      {list.topics.map(({ name, count }) => (
        <span key={name}>
          <a href={linkTo(['topics', name, 'partitions'])}>{name}</a> {countText(count)}
        </span>
      ))}
      {others > 0 && <span>other topics {countText(others)}</span>}
    </p>
  );
}

function DeadJobs(): JSX.Element | null {
  const { data = [] } = useResource<QueueSummary[]>('/queues', { everyMs: 15_000 });
  const queues = data.flatMap(({ name, status }) => (status?.dead ? [{ name, dead: status.dead }] : []));
  if (queues.length === 0) return null;
  queues.sort((one, other) => other.dead - one.dead);
  return (
    <p class="partitions">
      <State tone="warn">Dead jobs:</State>
      {queues.slice(0, shownEntries).map(({ name, dead }) => (
        <span key={name}>
          <a href={linkTo(['queues', name, 'dead'])}>{name}</a> {countText(dead)}
        </span>
      ))}
      {queues.length > shownEntries && <a href={linkTo(['queues'])}>more queues</a>}
    </p>
  );
}

function Throughput({ isPartial }: { isPartial: boolean }): JSX.Element | null {
  const { data } = useResource<TrafficView>('/traffic');
  if (data === undefined || data.times.length < 2) return null;
  const { times, records, bytes, recordsRead, bytesRead } = data;
  return (
    <section class="part two">
      <TimeChart
        title="Throughput (records/s)"
        times={times}
        isPartial={isPartial}
        lines={{ produced: records, consumed: recordsRead }}
        format={rateText}
      />
      <TimeChart
        title="Throughput (bytes/s)"
        times={times}
        isPartial={isPartial}
        lines={{ produced: bytes, consumed: bytesRead }}
        format={bytesText}
      />
    </section>
  );
}

const shownEntries = 5;

function LatestEvents(): JSX.Element | null {
  const { data } = useResource<EventPage>(`/events?limit=${shownEntries}`);
  if (data === undefined || data.events.length === 0) return null;
  return (
    <div>
      <h2>
        <a href={linkTo(['events'])}>Recent events</a>
      </h2>
      <EventList events={data.events} />
    </div>
  );
}

function SlowestGroups({ isPartial }: { isPartial: boolean }): JSX.Element | null {
  const { data: all = [], problem } = useResource<GroupSummary[]>('/groups');
  // The lag of a share group can consist of records that are not due yet.
  const data = all.filter(({ type }) => type !== 'share');
  if (data.length === 0 && !isPartial && problem === undefined) return null;
  return (
    <div>
      <h2>
        <a href={linkTo(['groups'])}>Highest consumer lag</a>
      </h2>
      {data.length === 0 && <p class="quiet">unknown</p>}
      <table>
        <tbody>
          {data.slice(0, shownEntries).map(({ groupId, lag, lagMs }) => (
            <tr key={groupId}>
              <td class="name">
                <a href={linkTo(['groups', groupId])}>{groupId}</a>
              </td>
              <td class="number">
                <LagText lag={lag} lagMs={lagMs} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

interface BrokerCardProps {
  readonly broker: BrokerView;
  readonly isController: boolean;
  readonly isStale: boolean;
}

function BrokerCard({ broker, isController, isStale }: BrokerCardProps): JSX.Element {
  const { nodeId, rack, demotion, isDrained, leaders, replicas, bytes, disk } = broker;
  return (
    <article class="card">
      <h2>
        <a href={linkTo(['brokers', String(nodeId)])}>Broker {nodeId}</a>
        <BrokerState broker={broker} isStale={isStale} />
      </h2>
      <p class="mono quiet">
        {addressText(broker)}
        {rack === null ? '' : `, ${rack}`}
      </p>
      <dl>
        <dt>Leader of</dt>
        <dd>{leaders === undefined ? 'unknown' : `${countText(leaders)} of ${countText(replicas)} partitions`}</dd>
        <dt>Role</dt>
        <dd>{rolesText(broker, isController)}</dd>
        <dt>Log size</dt>
        <dd>{bytes === undefined ? 'unknown' : bytesText(bytes)}</dd>
        {demotion !== undefined && (
          <>
            <dt>Demoted</dt>
            <dd>because {demotion}</dd>
          </>
        )}
        {isDrained && (
          <>
            <dt>Drain</dt>
            <dd>
              <a href={linkTo(['brokers'])}>{replicas === 0 ? 'complete' : 'in progress'}</a>
            </dd>
          </>
        )}
      </dl>
      {disk !== undefined && <DiskBar {...disk} />}
    </article>
  );
}
