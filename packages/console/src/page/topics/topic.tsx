/** The page of one topic, with tabs for its records, partitions, consumer groups, schemas, access and configuration. */
import { bytesText, countOf, countText, firstOf } from '@tidelog/base/format';
import { shellArgument } from '@tidelog/base/shell-word';
import type { ConfigView, GroupSummary, TopicView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { compactedTopicText, isOnlyCompacted } from '../../core/cleanup-policy.ts';
import { settingText } from '../../core/setting-text.ts';
import { lazyView } from '../app/lazy-view.tsx';
import { goTo, linkTo, type Route } from '../app/route.ts';
import { Obstacle, type Change } from '../components/action-dialog.tsx';
import { ConfirmByName, ConfirmByNameForm } from '../components/confirm-by-name.tsx';
import { Empty } from '../components/empty.tsx';
import { Loaded } from '../components/loaded.tsx';
import { ModalButton } from '../components/modal-button.tsx';
import { ProblemNote } from '../components/problem-note.tsx';
import { SettingsTable } from '../components/settings-table.tsx';
import { Tabs } from '../components/tabs.tsx';
import { pathOf } from '../data/api-client.ts';
import { ChangeScope } from '../data/change-scope.ts';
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
    <ChangeScope.Provider value={{ path: pathOf('topics', name), topicId: topic.data?.topicId }}>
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
    </ChangeScope.Provider>
  );
}

function Facts({ topic }: { topic: TopicView }): JSX.Element {
  const { name, partitions, partitionList, replicationFactor, bytes } = topic;
  const { data: configs } = useResource<ConfigView[]>(pathOf('topics', name, 'configs'), { everyMs: 15_000 });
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
  const command = `tidelog topics delete ${shellArgument(name, '--topic')}`;
  return (
    <>
      <SettingsTable path={pathOf('topics', name, 'configs')} option={`--topic ${name}`} />
      <section class="end">
        <p class="quiet">
          Topic ID <span class="mono">{topicId}</span>
        </p>
        {!isInternal && (
          <div class="fields">
            <ModalButton class="danger" label="Empty topic" title={`Empty topic ${name}?`}>
              {(close) => <EmptyTopic name={name} close={close} />}
            </ModalButton>
            <ConfirmByName
              label="Delete topic"
              name={name}
              change={{ path: pathOf('topics', name), method: 'DELETE', command }}
              onDone={() => goTo(['topics'])}
            >
              <p>This permanently deletes the topic and all its records on all brokers.</p>
              <AffectedGroups topic={name} />
            </ConfirmByName>
          </div>
        )}
      </section>
    </>
  );
}

const shownGroups = 5;

function AffectedGroups({ topic }: { topic: string }): JSX.Element {
  const { data = [] } = useResource<GroupSummary[]>('/groups');
  const groups = data.filter(({ topics }) => topics.some(({ name }) => name === topic));
  const names = groups

    .map(({ groupId, state }) => (state === 'Empty' ? groupId : `${groupId} (active)`));
  return (
    <p class={groups.length > 0 ? 'note' : ''}>
      Its consumers stop receiving records, and every group loses its offsets for the topic.
      {groups.length > 0 && ` This affects ${countOf(groups.length, 'group')}: ${firstOf(names, shownGroups)}.`}
    </p>
  );
}

function EmptyTopic({ name, close }: { name: string; close: () => void }): JSX.Element {
  const { data: configs } = useResource<ConfigView[]>(pathOf('topics', name, 'configs'), { everyMs: false });
  const topic = useResource<TopicView>(pathOf('topics', name), { isSnapshot: true });
  const valueOf = (key: string): string => configs?.find((config) => config.name === key)?.value ?? '';
  const queueText = `The topic of a job queue cannot be emptied. Run "tidelog queues purge ${name} --state waiting".`;
  if (isOnlyCompacted(valueOf('cleanup.policy'))) {
    return <Obstacle text={valueOf('job.queue.enable') === 'true' ? queueText : compactedTopicText} close={close} />;
  }
  const partitions = topic.data?.partitionList ?? [];
  const offline = partitions.find(({ endOffset }) => endOffset === undefined);
  if (offline !== undefined)
    return <Obstacle text={`Partition ${offline.partition} is unavailable. Retry later.`} close={close} />;
  const before = partitions.map(({ endOffset = 0 }) => endOffset);
  const count = partitions.reduce((sum, { startOffset = 0, endOffset = 0 }) => sum + endOffset - startOffset, 0);
  const command = `tidelog topics delete-records ${name} --before end`;
  const change: Change = {
    path: pathOf('topics', name, 'records', 'delete'),
    method: 'POST',
    body: { before },
    command,
  };
  return (
    <ConfirmByNameForm
      label="Empty topic"
      name={name}
      change={topic.data && change}
      onDone={() => goTo(['topics', name])}
      close={close}
    >
      {topic.problem !== undefined && <ProblemNote problem={topic.problem} />}
      <p>
        This permanently deletes all records{topic.data && ` (up to ${countText(count)})`}, including those that
        consumers have not read. Records that arrive from now on remain. The topic keeps its partitions and
        configuration.
      </p>
    </ConfirmByNameForm>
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
