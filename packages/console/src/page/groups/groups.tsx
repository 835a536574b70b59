/** The consumer groups page, sorted by lag. Share groups are on the queues page. */
import { countOf, durationText } from '@tidelog/base/format';
import type { GroupSummary } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { linkTo } from '../app/route.ts';
import { CommandFooter } from '../components/command.tsx';
import { Empty } from '../components/empty.tsx';
import { Loaded } from '../components/loaded.tsx';
import { useResource } from '../data/use-resource.ts';
import { Findings } from '../health/findings.tsx';
import { useFindings } from '../health/use-findings.ts';
import { GroupTable } from './group-table.tsx';

const shownFindings = 5;

export function Groups(): JSX.Element {
  const groups = useResource<GroupSummary[]>('/groups');
  const findings = useFindings() ?? [];
  const ofGroups = findings.filter(({ cause }) => cause.startsWith('group-') || cause.endsWith('-transaction'));
  const hasOffline = findings.some(({ cause }) => cause === 'offline-partitions' || cause === 'no-quorum');
  return (
    <>
      <header class="bar">
        <h1>Consumer groups</h1>
        {groups.data?.some(({ type }) => type === 'share') && <a href={linkTo(['queues'])}>Share groups</a>}
      </header>
      <Findings findings={ofGroups.slice(0, shownFindings)} />
      <Loaded resource={groups}>
        {(all) => {
          const data = all.filter(({ type }) => type !== 'share');
          if (data.length === 0) {
            if (hasOffline) return <Empty title="No group is listed, but a group coordinator may be unavailable." />;
            const title = 'No consumer groups yet. A group appears when its first consumer joins, for example:';
            return <Empty title={title} command="tidelog consume hello --group first" />;
          }
          return (
            <>
              <p class="verdict before">{verdictOn(data)}</p>
              <GroupTable groups={data} title="Consumer group" />
              <CommandFooter text="tidelog groups list" />
            </>
          );
        }}
      </Loaded>
    </>
  );
}

/** Summarizes the lag of all groups in one sentence. The groups must be sorted with the highest lag first. */
function verdictOn(groups: readonly GroupSummary[]): string {
  const unknown = groups.filter(({ lag }) => lag === undefined).length;
  if (unknown > 0) return `The lag of ${countOf(unknown, 'group')} is unknown, because a partition is unavailable.`;
  const [first, ...others] = groups;
  if (first?.lag === undefined || first.lag === 0) return 'No group has consumer lag.';
  const othersWithLag = others.filter(({ lag }) => lag !== 0).length;
  const lag = first.lagMs === undefined ? countOf(first.lag, 'record') : durationText(first.lagMs);
  const total = othersWithLag === 0 ? '' : ` ${countOf(othersWithLag + 1, 'group')} have lag.`;
  return `Highest consumer lag: ${first.groupId} (${lag}).${total}`;
}
