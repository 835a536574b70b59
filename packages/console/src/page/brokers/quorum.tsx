/** Shows the metadata quorum as a row of nodes: the leader first, then voters and observers by lag. */
import { agoText, clockText, countOf, countText } from '@tidelog/base/format';
import type { QuorumMember, QuorumView, RejectedVote } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { State, type Tone } from '../components/state.tsx';

/** A node that has not fetched from the leader for this long is shown as failed. */
const fetchTimeoutMs = 5000;

export function Quorum({ quorum }: { quorum: QuorumView }): JSX.Element {
  const { leaderId, epoch, highWatermark, members, rejectedVotes } = quorum;
  const now = members.find(({ role }) => role === 'leader')?.lastFetch ?? Date.now();
  const voters = members.filter(({ role }) => role !== 'observer');
  const present = voters.filter((member) => toneOf(member, now) !== 'bad').length;
  const spare = present - Math.floor(voters.length / 2) - 1;
  const sorted = [...members].sort((a, b) => rankOf(a) - rankOf(b) || (a.lag ?? 0) - (b.lag ?? 0));
  const riskText =
    voters.length === 1
      ? 'It is the only controller, so metadata changes stop if it fails.'
      : 'If one more controller fails, the quorum loses its majority.';
  return (
    <>
      <p class="verdict">
        {leaderId < 0 ? 'The quorum has no leader. ' : `Node ${leaderId} is the active controller. `}
        {spare > 0 ? `The quorum tolerates ${spareText(spare, present === voters.length)}.` : riskText}
      </p>
      <ol class="nodes">
        {sorted.map((member) => (
          <li key={member.nodeId} class={member.role}>
            <strong>Node {member.nodeId}</strong>
            <State tone={toneOf(member, now)}>{stateOf(member, now)}</State>
            <small title={`Log end offset ${member.endOffset}`}>{lagText(member, now)}</small>
          </li>
        ))}
      </ol>
      <p class="quiet after">
        Epoch {epoch}, high watermark <span class="mono">{countText(highWatermark)}</span>.
      </p>
      {rejectedVotes.length > 0 && <RejectedVotes rejected={rejectedVotes} />}
    </>
  );
}

/** Lists recently rejected vote requests, which explain why other candidates lost an election. */
function RejectedVotes({ rejected }: { rejected: readonly RejectedVote[] }): JSX.Element {
  const now = Date.now();
  return (
    <details class="after">
      <summary>{countOf(rejected.length, 'vote')} rejected recently</summary>
      <ol class="events">
        {rejected.map(({ time, candidate, voter, epoch, reason }) => (
          <li key={`${time} ${candidate} ${voter}`}>
            <time dateTime={new Date(time).toISOString()} title={new Date(time).toISOString()} class="mono">
              {clockText(new Date(time), new Date(now))}
            </time>
            <div>
              <p>
                Node {voter} rejected the vote request of node {candidate} in epoch {epoch}
              </p>
              <p class="reason quiet">{reason}</p>
            </div>
          </li>
        ))}
      </ol>
    </details>
  );
}

function spareText(spare: number, allPresent: boolean): string {
  const more = allPresent ? '' : ' more';
  return spare === 1 ? `one${more} controller failure` : `${spare}${more} controller failures`;
}

function rankOf({ role }: QuorumMember): number {
  return ['leader', 'voter', 'observer'].indexOf(role);
}

/** `now` is the leader's time, because the browser's clock may differ. */
function toneOf({ role, lastFetch }: QuorumMember, now: number): Tone {
  if (role === 'leader') return 'good';
  return lastFetch === undefined || now - lastFetch > fetchTimeoutMs ? 'bad' : 'good';
}

function stateOf(member: QuorumMember, now: number): string {
  if (member.role === 'leader') return 'leader';
  if (toneOf(member, now) === 'bad') return member.lastFetch === undefined ? 'never fetched' : 'not fetching';
  return member.role === 'observer' ? 'observer' : 'voter';
}

function lagText(member: QuorumMember, now: number): string {
  if (member.role === 'leader') return `${countText(member.endOffset)} records`;
  if (toneOf(member, now) === 'bad' && member.lastFetch !== undefined)
    return `last fetch ${agoText(member.lastFetch, now)}`;
  if (member.lag === undefined) return '';
  return member.lag === 0 ? 'caught up' : `lag: ${countOf(member.lag, 'record')}`;
}
