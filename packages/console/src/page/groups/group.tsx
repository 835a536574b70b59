/** One group: how far it is in each partition, who reads, and how to move it. */
import type { GroupHistory, GroupMemberView, GroupOffset, GroupView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { countOf, countText, durationText } from '../../core/format.ts';
import { shellWord } from '../../core/shell-word.ts';
import { goTo, linkTo } from '../app/route.ts';
import { ask, pathOf } from '../data/ask.ts';
import { useAction } from '../data/use-action.ts';
import { useResource } from '../data/use-resource.ts';
import { Command } from '../pieces/command.tsx';
import { ConfirmByName } from '../pieces/confirm-by-name.tsx';
import { Empty } from '../pieces/empty.tsx';
import { Loaded } from '../pieces/loaded.tsx';
import { TimeChart } from '../pieces/time-chart.tsx';
import { GroupState } from './group-state.tsx';
import { LagText } from './lag-text.tsx';
import { ResetOffsets } from './reset-offsets.tsx';

export function Group({ groupId }: { groupId: string }): JSX.Element {
  const group = useResource<GroupView>(pathOf('groups', groupId), { everyMs: 3000 });
  const [isMoving, setMoving] = useState(false);
  const remove = useAction(
    () => ask(pathOf('groups', groupId), { method: 'DELETE' }),
    () => goTo(['groups']),
  );
  return (
    <>
      <header class="bar">
        <h1>
          <a href={linkTo(['groups'])}>Groups</a> <span class="mono">{groupId}</span>
        </h1>
        {group.data !== undefined && <GroupState state={group.data.state} />}
      </header>
      <Loaded resource={group}>
        {(data) => (
          <>
            <div class="tools">
              <p class="verdict">{verdictOn(data)}</p>
              <button type="button" aria-expanded={isMoving} onClick={() => setMoving(!isMoving)}>
                {isMoving ? 'Close' : 'Move offsets'}
              </button>
            </div>
            {isMoving && <ResetOffsets group={data} />}
            <LagHistory groupId={groupId} />
            <Offsets offsets={data.offsets} members={data.members} />
            {data.members.length > 0 && <Members group={data} />}
            <footer>
              <Command text={`groups describe --group ${shellWord(groupId)}`} />
              <ConfirmByName
                what="Delete group"
                name={groupId}
                command={`groups delete ${shellWord(groupId)}`}
                action={remove}
              >
                How far it has read is forgotten then. Consumers that join it again begin where their settings say.
              </ConfirmByName>
            </footer>
          </>
        )}
      </Loaded>
    </>
  );
}

function verdictOn({ lag, lagMs, members, offsets }: GroupView): string {
  const isRead = members.length > 0 ? '' : ' Nobody reads now.';
  if (offsets.length === 0) return `It has read nothing yet.${isRead}`;
  if (lag === 0) return `Everything is read.${isRead}`;
  const since = lagMs === undefined ? '' : `${durationText(lagMs)} behind: `;
  return `${since}${countOf(lag, 'record')} to be read.${isRead}`;
}

/** Whether it catches up or falls further behind. */
function LagHistory({ groupId }: { groupId: string }): JSX.Element | null {
  const { data } = useResource<GroupHistory>(pathOf('groups', groupId, 'history'));
  if (data === undefined || data.times.length < 2) return null;
  const { times, lag, lagMs } = data;
  return (
    <section class="two plots">
      <TimeChart title="Behind in time" times={times} lines={{ now: lagMs }} format={lagTimeText} steps={lagSteps} />
      <TimeChart title="Behind in records" times={times} lines={{ now: lag }} format={countText} />
    </section>
  );
}

/** In seconds, minutes, hours and days: close enough to one another that an axis always has one that fits. */
const roundSeconds = [1, 2, 5, 10, 20, 30];
const lagSteps = [
  ...roundSeconds,
  ...roundSeconds.map((minutes) => minutes * 60),
  ...[1, 2, 4, 6, 12].map((hours) => hours * 3600),
  ...[1, 2, 4, 7, 14].map((days) => days * 86_400),
].map((seconds) => seconds * 1000);
const lagTimeText = (ms: number): string => (ms === 0 ? '0 s' : durationText(ms));

interface OffsetsProps {
  readonly offsets: readonly GroupOffset[];
  readonly members: readonly GroupMemberView[];
}

function Offsets({ offsets, members }: OffsetsProps): JSX.Element {
  if (offsets.length === 0) return <Empty title="This group has neither offsets nor partitions." />;
  const most = Math.max(1, ...offsets.map(({ lag = 0 }) => lag));
  const names = new Map(members.map((member) => [member.memberId, nameOf(member, members)]));
  return (
    <table>
      <thead>
        <tr>
          <th>Partition</th>
          <th class="number">Behind</th>
          <th class="lag">Records</th>
          <th class="number wide">Committed</th>
          <th class="number wide">End</th>
          <th class="medium">Read by</th>
        </tr>
      </thead>
      <tbody>
        {offsets.map(({ topic, partition, committed, end, lag, lagMs, memberId }) => (
          <tr key={`${topic}-${partition}`}>
            <td class="name">
              <a href={linkTo(['topics', topic], { partition: String(partition) })}>
                {topic}-{partition}
              </a>
            </td>
            <td class="number">
              {committed === undefined ? <span class="quiet">nothing read</span> : <LagText lag={lag} lagMs={lagMs} />}
            </td>
            <td class="lag">
              <span>
                <progress max={most} value={lag ?? 0} aria-label={`${topic}-${partition}`} />
                {countText(lag ?? 0)}
              </span>
            </td>
            <td class="number wide mono">{committed}</td>
            <td class="number wide mono">{end}</td>
            <td class="medium">{memberId === undefined ? <span class="quiet">nobody</span> : names.get(memberId)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** Client ids are mostly the same for all members: then the end of the member's own id tells them apart. */
function nameOf({ clientId, memberId }: GroupMemberView, all: readonly GroupMemberView[]): string {
  const isOnly = all.filter((one) => one.clientId === clientId).length === 1;
  return isOnly ? clientId : `${clientId} \u2026${memberId.slice(-4)}`;
}

function Members({ group: { members, assignor, type } }: { group: GroupView }): JSX.Element {
  return (
    <section class="part">
      <h2>{countOf(members.length, 'member')}</h2>
      <table>
        <thead>
          <tr>
            <th>Client</th>
            <th class="medium">Address</th>
            <th>Reads</th>
          </tr>
        </thead>
        <tbody>
          {members.map((member) => (
            <tr key={member.memberId} title={member.memberId}>
              <td class="name">{nameOf(member, members)}</td>
              <td class="medium mono">{member.host.replace(/^\//, '')}</td>
              <td class="mono">
                {member.partitions.map(({ topic, partitions }) => `${topic} ${partitions.join(', ')}`).join('; ') || (
                  <span class="quiet">nothing: there are more members than partitions</span>
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <p class="quiet after">
        {type === 'consumer' ? 'Consumer' : 'Classic'} protocol{assignor !== '' && `, shared out by ${assignor}`}.
      </p>
    </section>
  );
}
