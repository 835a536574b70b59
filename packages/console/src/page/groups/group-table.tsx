import { countText } from '@tidelog/base/format';
import type { GroupSummary } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { linkTo } from '../app/route.ts';
import { GroupState } from './group-state.tsx';
import { LagText } from './lag-text.tsx';

/** The maximum number of rows. Other groups can be found with the search. */
const shownRows = 500;

export function GroupTable({ groups, title }: { groups: readonly GroupSummary[]; title: string }): JSX.Element {
  return (
    <>
      <table>
        <thead>
          <tr>
            <th>{title}</th>
            <th class="medium">State</th>
            <th class="number">Lag (time)</th>
            <th class="number">Lag (records)</th>
            <th class="wide">Topics</th>
          </tr>
        </thead>
        <tbody>
          {groups.slice(0, shownRows).map(({ groupId, state, lag, lagMs, topics }) => (
            <tr key={groupId}>
              <td class="name">
                <a href={linkTo(['groups', groupId])}>{groupId}</a>
              </td>
              <td class="medium">
                <GroupState group={{ groupId, state, lag }} />
              </td>
              <td class="number">
                <LagText lag={lag} lagMs={lagMs} />
              </td>
              <td class="number">{lag === undefined ? <span class="quiet">unknown</span> : countText(lag)}</td>
              <td class="wide quiet cut">{topics.map(({ name }) => name).join(', ')}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {groups.length > shownRows && (
        <p class="quiet after">{countText(groups.length - shownRows)} more groups: press / to search.</p>
      )}
    </>
  );
}
