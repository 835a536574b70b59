/** The page of one topic, with tabs for its records, partitions, consumer groups, schemas, access and configuration. */
import { shellArgument } from '@tidelog/base/shell-word';
import type { ConfigView, GroupSummary, TopicView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { compactedTopicText, isOnlyCompacted } from '../../core/cleanup-policy.ts';
import { bytesText, countOf } from '../../core/format.ts';
import { settingText } from '../../core/setting-text.ts';
import { lazyView } from '../app/lazy-view.tsx';
import { goTo, linkTo, type Route } from '../app/route.ts';
import { ConfirmByName } from '../components/confirm-by-name.tsx';
import { Empty } from '../components/empty.tsx';
import { Loaded } from '../components/loaded.tsx';
import { SettingsTable } from '../components/settings-table.tsx';
import { Tabs } from '../components/tabs.tsx';
import { fetchJson, pathOf } from '../data/api-client.ts';
import { useAction } from '../data/use-action.ts';
import { useResource } from '../data/use-resource.ts';
import { GroupTable } from '../groups/group-table.tsx';
import { Records } from '../records/records.tsx';
import { Partitions } from './partitions.tsx';
import { TopicState } from './topic-state.tsx';

const Schemas = lazyView('schemas', async () => (await import('../schemas/schemas.tsx')).Schemas);
const Access = lazyView('topic-access', async () => (await import('../security/topic-access.tsx')).TopicAccess);
const tabs = {
  records: 'Records',
  partitions: 'Partitions',
  groups: 'Groups',
  schemas: 'Schemas',
  access: 'Access',
  settings: 'Configuration',
} as const;

export function Topic({ route, name }: { route: Route; name: string }): JSX.Element {
  const tab = route.parts[2] ?? 'records';
  const topic = useResource<TopicView>(pathOf('topics', name));
  return (
    <>
      <header class="bar">
        <h1>
          <a href={linkTo(['topics'])}>Topics</a> <span class="mono">{name}</span>
        </h1>
        {topic.data !== undefined && <Facts topic={topic.data} />}
      </header>
      <Tabs label="Topic sections" base={['topics', name]} tabs={tabs} current={tab} />
      <Loaded resource={topic}>
        {(data) => {
          if (tab === 'partitions') return <Partitions topic={data} />;
          if (tab === 'groups') return <TopicGroups topic={name} />;
          if (tab === 'schemas') return <Schemas route={route} />;
          if (tab === 'access') return <Access route={route} />;
          if (tab === 'settings') return <Settings topic={data} />;
          return <Records topic={data} route={route} />;
        }}
      </Loaded>
    </>
  );
}

function Facts({ topic }: { topic: TopicView }): JSX.Element {
  const { name, partitions, partitionList, replicationFactor, bytes } = topic;
  const { data: configs } = useResource<ConfigView[]>(pathOf('topics', name, 'configs'), { everyMs: false });
  const valueOf = (key: string): string => configs?.find((config) => config.name === key)?.value ?? '';
  const isCompacted = valueOf('cleanup.policy').includes('compact');
  const retention =
    valueOf('cleanup.policy').includes('delete') && settingText('retention.ms', valueOf('retention.ms'));
  const offsets = partitionList.reduce(
    (sum, { startOffset = NaN, endOffset = NaN }) => sum + endOffset - startOffset,
    0,
  );
  const remoteBytes = partitionList.reduce((sum, one) => sum + (one.remoteBytes ?? 0), 0);
  const bound = isCompacted ? 'at most ' : 'about ';
  const facts = [
    countOf(partitions, 'partition'),
    `replication factor ${replicationFactor}`,
    // Compaction and transaction markers make the number of records smaller than the number of offsets.
    Number.isNaN(offsets) ? 'record count unknown' : `${offsets > 0 ? bound : ''}${countOf(offsets, 'record')}`,
    // The size omits the partitions that are unavailable.
    ...(Number.isNaN(offsets) ? [] : [remoteBytes === 0 ? bytesText(bytes) : `${bytesText(bytes)} local`]),
    ...(remoteBytes === 0 ? [] : [`${bytesText(remoteBytes)} remote`]),
    ...(retention ? [retention === 'no limit' ? 'no time limit' : `retention ${retention}`] : []),
    ...(isCompacted ? ['compacted'] : []),
  ];
  return (
    <>
      <TopicState topic={topic} />
      <span class="quiet">{facts.join(', ')}</span>
    </>
  );
}

function Settings({ topic: { name, topicId, isInternal } }: { topic: TopicView }): JSX.Element {
  const remove = useAction(
    () => fetchJson(pathOf('topics', name), { method: 'DELETE' }),
    () => goTo(['topics']),
  );
  return (
    <>
      <SettingsTable path={pathOf('topics', name, 'configs')} option={`--topic ${name}`} />
      <section class="end">
        <p class="quiet">
          Topic ID <span class="mono">{topicId}</span>
        </p>
        {!isInternal && (
          <div class="fields">
            <EmptyTopic name={name} />
            <ConfirmByName
              label="Delete topic"
              name={name}
              command={`tidelog topics delete ${shellArgument(name, '--topic')}`}
              action={remove}
            >
              This permanently deletes the topic and all its records on all brokers.
            </ConfirmByName>
          </div>
        )}
      </section>
    </>
  );
}

function EmptyTopic({ name }: { name: string }): JSX.Element {
  const { data: configs } = useResource<ConfigView[]>(pathOf('topics', name, 'configs'), { everyMs: false });
  const valueOf = (key: string): string => configs?.find((config) => config.name === key)?.value ?? '';
  const queueText = `The topic of a job queue cannot be emptied. Run "tidelog queues purge ${name} --state waiting".`;
  const explanation = valueOf('job.queue.enable') === 'true' ? queueText : compactedTopicText;
  const empty = useAction(
    () => fetchJson(pathOf('topics', name, 'records'), { method: 'DELETE' }),
    () => goTo(['topics', name]),
  );
  return (
    <ConfirmByName
      label="Empty topic"
      name={name}
      command={`tidelog topics delete-records ${name} --before end`}
      action={empty}
      obstacle={isOnlyCompacted(valueOf('cleanup.policy')) ? explanation : undefined}
    >
      This permanently deletes all records, including those that consumers have not read. The topic keeps its partitions
      and configuration, and new records continue at the next offsets.
    </ConfirmByName>
  );
}

/** The consumer groups tab of a topic. */
function TopicGroups({ topic }: { topic: string }): JSX.Element {
  const groups = useResource<GroupSummary[]>('/groups');
  return (
    <Loaded resource={groups}>
      {(all) => {
        const readers = all.flatMap((group) => {
          const of = group.topics.find(({ name }) => name === topic);
          return of === undefined ? [] : [{ ...group, lag: of.lag, lagMs: of.lagMs }];
        });
        if (readers.length > 0) return <GroupTable groups={readers} title="Group" />;
        const title = 'No consumer groups for this topic yet. A group appears when it commits an offset, for example:';
        return <Empty title={title} command={`tidelog consume ${topic} --group first`} />;
      }}
    </Loaded>
  );
}
