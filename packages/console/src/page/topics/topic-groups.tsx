/** Who reads the topic? */
import type { GroupSummary } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { useResource } from '../data/use-resource.ts';
import { GroupTable } from '../groups/group-table.tsx';
import { Empty } from '../pieces/empty.tsx';
import { Loaded } from '../pieces/loaded.tsx';

export function TopicGroups({ topic }: { topic: string }): JSX.Element {
  const groups = useResource<GroupSummary[]>('/groups');
  return (
    <Loaded resource={groups}>
      {(all) => {
        const readers = all.flatMap((group) => {
          const of = group.topics.find(({ name }) => name === topic);
          return of === undefined ? [] : [{ ...group, lag: of.lag, lagMs: of.lagMs }];
        });
        if (readers.length > 0) return <GroupTable groups={readers} />;
        const title = 'No group has read this topic yet. One appears as soon as it has committed an offset:';
        return <Empty title={title} command={`consume ${topic} --group first`} />;
      }}
    </Loaded>
  );
}
