/** The topics page: a searchable list with the size, throughput and consumer lag of each topic. */
import type { GroupSummary, TopicSummary, TrafficView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { replaceQuery, type Route } from '../app/route.ts';
import { Command } from '../components/command.tsx';
import { Empty } from '../components/empty.tsx';
import { Loaded } from '../components/loaded.tsx';
import { Switch } from '../components/switch.tsx';
import { hasToken } from '../data/api-client.ts';
import { useResource } from '../data/use-resource.ts';
import { NewTopicForm } from './new-topic-form.tsx';
import { TopicTable, type TopicRow } from './topic-table.tsx';

export function Topics({ route }: { route: Route }): JSX.Element {
  const topics = useResource<TopicSummary[]>('/topics');
  const { data: traffic } = useResource<TrafficView>('/traffic');
  const { data: listed, problem } = useResource<GroupSummary[]>('/groups', { everyMs: 10_000 });
  const groups = problem === undefined ? listed : undefined;
  const search = route.query.get('search') ?? '';
  // A search also finds internal topics.
  const showsInternal = route.query.has('internal') || search !== '';
  return (
    <>
      <header class="bar">
        <h1>Topics</h1>
        <input
          type="search"
          placeholder="Search topics"
          aria-label="Search topics"
          value={search}
          onInput={({ currentTarget }) => replaceQuery(route, { search: currentTarget.value })}
          autofocus
        />
        <NewTopicForm />
      </header>
      <Loaded resource={topics}>
        {(data) => {
          const shown = data.filter(({ isInternal }) => showsInternal || !isInternal);
          const toggle = search === '' && data.some(({ isInternal }) => isInternal) && <InternalSwitch route={route} />;
          if (shown.length === 0) {
            const none = hasToken() ? 'No topics yet, or none that you may describe.' : 'No topics yet.';
            const title = `${none} Create one with the button above, or with this command:`;
            return (
              <>
                <Empty title={title} command="tidelog topics create hello" />
                <footer>{toggle}</footer>
              </>
            );
          }
          const rows = rowsOf(shown, traffic, groups);
          const found = rows.filter(({ topic }) => topic.name.toLowerCase().includes(search.toLowerCase()));
          if (found.length === 0) return <Empty title={`No topics match "${search}".`} />;
          return (
            <>
              <TopicTable rows={found} route={route} />
              <footer>
                <Command text="tidelog topics list" />
                {toggle}
              </footer>
            </>
          );
        }}
      </Loaded>
    </>
  );
}

function InternalSwitch({ route }: { route: Route }): JSX.Element {
  return (
    <Switch
      label="Show internal topics"
      isOn={route.query.has('internal')}
      onChange={(internal) => replaceQuery(route, { internal })}
    />
  );
}

function rowsOf(
  topics: readonly TopicSummary[],
  traffic: TrafficView | undefined,
  groups: readonly GroupSummary[] | undefined,
): readonly TopicRow[] {
  const recent = new Map(traffic?.topics.map((one) => [one.name, one.recent]));
  const lags = new Map<string, number>();
  for (const { name, lagMs = Infinity } of groups?.flatMap((group) => group.topics) ?? []) {
    lags.set(name, Math.max(lagMs, lags.get(name) ?? 0));
  }
  return topics.map((topic) => ({
    topic,
    recent: recent.get(topic.name) ?? [],
    lagMs: groups === undefined ? Infinity : lags.get(topic.name),
  }));
}
