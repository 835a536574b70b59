/** Who is behind? */
import type { GroupSummary } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { countOf, durationText } from '../../core/format.ts';
import { useResource } from '../data/use-resource.ts';
import { Command } from '../pieces/command.tsx';
import { Empty } from '../pieces/empty.tsx';
import { Loaded } from '../pieces/loaded.tsx';
import { GroupTable } from './group-table.tsx';

export function Groups(): JSX.Element {
  const groups = useResource<GroupSummary[]>('/groups');
  return (
    <>
      <header class="bar">
        <h1>Groups</h1>
      </header>
      <Loaded resource={groups}>
        {(data) => {
          if (data.length === 0) {
            const title = 'No consumer groups yet. One appears as soon as a consumer joins it:';
            return <Empty title={title} command="consume hello --group first" />;
          }
          return (
            <>
              <p class="verdict before">{verdictOn(data)}</p>
              <GroupTable groups={data} />
              <footer>
                <Command text="groups list --state" />
              </footer>
            </>
          );
        }}
      </Loaded>
    </>
  );
}

/** They come with the one that is furthest behind first. */
function verdictOn([first, ...others]: readonly GroupSummary[]): string {
  if (first === undefined || first.lag === 0) return 'All groups have read everything.';
  const behind = others.filter(({ lag }) => lag > 0).length;
  const howFar = first.lagMs === undefined ? countOf(first.lag, 'record') : durationText(first.lagMs);
  return `${first.groupId} is ${howFar} behind${behind === 0 ? '' : `, ${countOf(behind, 'other')} by less`}.`;
}
