/** The consumer groups tab of a topic. */
import type { GroupSummary } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { Empty } from '../components/empty.tsx';
import { Loaded } from '../components/loaded.tsx';
import { useResource } from '../data/use-resource.ts';
import { GroupTable } from '../groups/group-table.tsx';

export function TopicGroups({ topic }: { topic: string }): JSX.Element {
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
        return <Empty title={title} command={`consume ${topic} --group first`} />;
      }}
    </Loaded>
  );
}
