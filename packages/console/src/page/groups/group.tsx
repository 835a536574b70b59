/** The page of one consumer group or share group: its lag per partition, its members and the offset reset form. */
import { countOf, countText, durationText } from '@tidelog/base/format';
import { shellArgument, shellWord } from '@tidelog/base/shell-word';
import type { GroupHistory, GroupMemberView, GroupView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { offsetsFact } from '../../core/conditions.ts';
import { termsOf } from '../../core/group-terms.ts';
import { goTo, linkTo } from '../app/route.ts';
import { Command } from '../components/command.tsx';
import { ConfirmByName } from '../components/confirm-by-name.tsx';
import { Empty } from '../components/empty.tsx';
import { Loaded } from '../components/loaded.tsx';
import { TimeChart } from '../components/time-chart.tsx';
import { pathOf } from '../data/api-client.ts';
import { useResource } from '../data/use-resource.ts';
import { Findings } from '../health/findings.tsx';
import { useFindings } from '../health/use-findings.ts';
import { DeleteOffsets } from './delete-offsets.tsx';
import { GroupState } from './group-state.tsx';
import { LagText } from './lag-text.tsx';
import { ResetOffsets } from './reset-offsets.tsx';

export function Group({ groupId }: { groupId: string }): JSX.Element {
  const group = useResource<GroupView>(pathOf('groups', groupId), { everyMs: 3000 });
  // The findings and the history are sampled at other times, so the page takes its current lag only from the group.
  const findings = useFindings()
    ?.filter((one) => one.group === groupId)
    .map((one) => ({ ...one, problem: one.withoutLag ?? one.problem }));
  const terms = termsOf(group.data?.type);
  const [isMoving, setMoving] = useState(false);
  const deletion = {
    path: pathOf('groups', groupId),
    method: 'DELETE',
    command: `tidelog groups delete ${shellArgument(groupId, '--group')}`,
  } as const;
  return (
    <>
      <header class="bar">
        <h1>
          <a href={linkTo([terms.section])}>{terms.sectionTitle}</a> <span class="mono">{groupId}</span>
        </h1>
        {group.data !== undefined && <GroupState group={group.data} />}
      </header>
      <Findings findings={findings} />
      <Loaded resource={group}>
        {(data) => (
          <>
            <div class="tools">
              <p class="verdict">{verdictOn(data)}</p>
              <button type="button" aria-expanded={isMoving} onClick={() => setMoving(!isMoving)}>
                {isMoving ? 'Close' : 'Reset offsets'}
              </button>
              {data.topics.length > 0 && <DeleteOffsets group={data} />}
            </div>
            {isMoving && <ResetOffsets group={data} />}
            <LagHistory groupId={groupId} />
            <Offsets group={data} />
            {data.members.length > 0 && <Members group={data} />}
            <footer>
              <Command text={`tidelog groups describe --group ${shellWord(groupId)}`} />
              <ConfirmByName
                label="Delete group"
                name={groupId}
                change={{ ...deletion, expected: { offsets: offsetsFact(data) } }}
                onDone={() => goTo([terms.section])}
              >
                <p>{terms.deletion}</p>
              </ConfirmByName>
            </footer>
          </>
        )}
      </Loaded>
    </>
  );
}

function verdictOn({ type, lag, lagMs, members, offsets }: GroupView): string {
  const isRead = members.length > 0 ? '' : ' The group has no active members.';
  if (offsets.length === 0) return `No ${termsOf(type).offset.toLowerCase()}s.${isRead}`;
  const reason = `a partition is unavailable${type === 'share' ? ' or has not been fetched yet' : ''}`;
  if (lag === undefined) return `Consumer lag is unknown, because ${reason}.${isRead}`;
  if (lag === 0) return `No consumer lag.${isRead}`;
  const since = lagMs === undefined ? '' : ` (${durationText(lagMs)})`;
  return `Consumer lag: ${countOf(lag, 'record')}${since}.${isRead}`;
}

/** Charts the group's lag over time, which shows whether it is catching up. */
function LagHistory({ groupId }: { groupId: string }): JSX.Element | null {
  const { data } = useResource<GroupHistory>(pathOf('groups', groupId, 'history'));
  if (data === undefined || data.times.length < 2) return null;
  const { times, lag, lagMs } = data;
  return (
    <section class="two plots">
      <TimeChart
        title="Consumer lag (time)"
        times={times}
        lines={{ lag: lagMs }}
        hidesLatest
        format={lagTimeText}
        steps={lagSteps}
      />
      <TimeChart title="Consumer lag (records)" times={times} lines={{ lag }} format={countText} hidesLatest />
    </section>
  );
}

/**
 * The allowed distances between y-axis ticks of the time lag chart, in round seconds, minutes, hours and days. They are
 * close enough together that one of them fits any range.
 */
const roundSeconds = [1, 2, 5, 10, 20, 30];
const lagSteps = [
  ...roundSeconds,
  ...roundSeconds.map((minutes) => minutes * 60),
  ...[1, 2, 4, 6, 12].map((hours) => hours * 3600),
  ...[1, 2, 4, 7, 14].map((days) => days * 86_400),
].map((seconds) => seconds * 1000);
const lagTimeText = (ms: number): string => (ms === 0 ? '0 s' : durationText(ms));

function Offsets({ group: { type, offsets, members } }: { group: GroupView }): JSX.Element {
  if (offsets.length === 0) return <Empty title="This group has no offsets and no assigned partitions." />;
  // The members of a share group have no partitions of their own.
  const hasOwners = type !== 'share';
  const most = Math.max(1, ...offsets.map(({ lag = 0 }) => lag));
  const names = new Map(members.map((member) => [member.memberId, nameOf(member, members)]));
  return (
    <table>
      <thead>
        <tr>
          <th>Partition</th>
          <th class="number">Lag (time)</th>
          <th class="lag">Lag (records)</th>
          <th class="number wide">{termsOf(type).offset}</th>
          <th class="number wide">End offset</th>
          {hasOwners && <th class="medium">Consumer</th>}
        </tr>
      </thead>
      <tbody>
        {offsets.map(({ topic, partition, committed, end, lag, lagMs, memberId }) => (
          <tr key={`${topic}-${partition}`}>
            <td class="name">
              <a
                href={linkTo(['topics', topic], {
                  partition: String(partition),
                  ...(committed !== undefined && lag !== 0 && { from: 'offset', at: String(committed) }),
                })}
              >
                {topic}-{partition}
              </a>
            </td>
            <td class="number">
              {committed === undefined ? <span class="quiet">no offset</span> : <LagText lag={lag} lagMs={lagMs} />}
            </td>
            <td class="lag">
              <span>
                <progress max={most} value={lag ?? 0} aria-label={`${topic}-${partition}`} />
                {lag === undefined ? '-' : countText(lag)}
              </span>
            </td>
            <td class="number wide mono">{committed}</td>
            <td class="number wide mono">{end}</td>
            {hasOwners && (
              <td class="medium">
                {memberId === undefined ? <span class="quiet">unassigned</span> : names.get(memberId)}
              </td>
            )}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/**
 * Returns the member's client ID. If other members have the same client ID, appends the last characters of the member
 * ID to distinguish them.
 */
function nameOf({ clientId, memberId }: GroupMemberView, all: readonly GroupMemberView[]): string {
  const isOnly = all.filter((one) => one.clientId === clientId).length === 1;
  return isOnly ? clientId : `${clientId} \u2026${memberId.slice(-4)}`;
}

const protocols: Readonly<Record<string, string>> = { classic: 'Classic', consumer: 'Consumer', share: 'Share' };

function Members({ group: { members, assignor, type } }: { group: GroupView }): JSX.Element {
  return (
    <section class="part">
      <h2>{countOf(members.length, 'member')}</h2>
      <table>
        <thead>
          <tr>
            <th>Client ID</th>
            <th class="medium">Host</th>
            <th>Assigned partitions</th>
          </tr>
        </thead>
        <tbody>
          {members.map((member) => (
            <tr key={member.memberId} title={member.memberId}>
              <td class="name">{nameOf(member, members)}</td>
              <td class="medium mono">{member.host.replace(/^\//, '')}</td>
              <td class="mono">
                {member.partitions.map(({ topic, partitions }) => `${topic} ${partitions.join(', ')}`).join('; ') || (
                  <span class="quiet">none</span>
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <p class="quiet after">
        {protocols[type]} protocol{assignor !== '' && `, assignor ${assignor}`}.
      </p>
    </section>
  );
}
