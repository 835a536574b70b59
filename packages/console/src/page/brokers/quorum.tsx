/** The quorum as a row of nodes: the leader first, the others by how far they are behind it. */
import type { QuorumMember, QuorumView, RejectedVote } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { agoText, clockText, countOf, countText } from '../../core/format.ts';
import { State, type Tone } from '../pieces/state.tsx';

/** Whoever has not asked for so long is not there. */
const silentMs = 10_000;

export function Quorum({ quorum }: { quorum: QuorumView }): JSX.Element {
  const { leaderId, epoch, highWatermark, members, rejectedVotes } = quorum;
  const voters = members.filter(({ role }) => role !== 'observer');
  const present = voters.filter((member) => toneOf(member) !== 'bad').length;
  const spare = present - Math.floor(voters.length / 2) - 1;
  const sorted = [...members].sort((a, b) => rankOf(a) - rankOf(b) || (a.lag ?? 0) - (b.lag ?? 0));
  return (
    <>
      <p class="verdict">
        {leaderId < 0 ? 'Nobody leads now. ' : `Node ${leaderId} leads. `}
        {spare > 0
          ? `${spareText(spare, present === voters.length)} may fail, and decisions go on.`
          : voters.length === 1
            ? 'It is the only controller: without it nothing is decided.'
            : 'If one more controller fails, nothing can be decided.'}
      </p>
      <ol class="nodes">
        {sorted.map((member) => (
          <li key={member.nodeId} class={member.role}>
            <strong>Node {member.nodeId}</strong>
            <State tone={toneOf(member)}>{stateOf(member)}</State>
            <small title={`Its log ends at ${member.endOffset}`}>{distanceOf(member)}</small>
          </li>
        ))}
      </ol>
      <p class="quiet after">
        Epoch {epoch}; a majority has the metadata up to offset <span class="mono">{countText(highWatermark)}</span>.
      </p>
      {rejectedVotes.length > 0 && <RejectedVotes rejected={rejectedVotes} />}
    </>
  );
}

/** Why it was not another one: mostly since the one that asked had no reason to. */
function RejectedVotes({ rejected }: { rejected: readonly RejectedVote[] }): JSX.Element {
  const now = Date.now();
  return (
    <details class="after">
      <summary>{countOf(rejected.length, 'vote')} rejected lately</summary>
      <ol class="events">
        {rejected.map(({ time, candidate, voter, epoch, reason }) => (
          <li key={`${time} ${candidate} ${voter}`}>
            <time dateTime={new Date(time).toISOString()} title={new Date(time).toISOString()} class="mono">
              {clockText(new Date(time), new Date(now))}
            </time>
            <div>
              <p>
                Node {voter} did not vote for node {candidate} in epoch {epoch}
              </p>
              <p class="reason quiet">{reason}</p>
            </div>
          </li>
        ))}
      </ol>
    </details>
  );
}

function spareText(spare: number, isAllThere: boolean): string {
  const more = isAllThere ? '' : ' more';
  return spare === 1 ? `One${more} controller` : `${spare}${more} controllers`;
}

function rankOf({ role }: QuorumMember): number {
  return ['leader', 'voter', 'observer'].indexOf(role);
}

function toneOf({ role, lastFetch }: QuorumMember): Tone {
  if (role === 'leader') return 'good';
  return lastFetch === undefined || Date.now() - lastFetch > silentMs ? 'bad' : 'good';
}

function stateOf(member: QuorumMember): string {
  if (member.role === 'leader') return 'leads';
  if (toneOf(member) === 'bad') return member.lastFetch === undefined ? 'not seen yet' : 'away';
  return member.role === 'observer' ? 'follows, does not vote' : 'votes';
}

function distanceOf(member: QuorumMember): string {
  if (member.role === 'leader') return `${countText(member.endOffset)} records`;
  if (toneOf(member) === 'bad' && member.lastFetch !== undefined)
    return `seen ${agoText(member.lastFetch, Date.now())}`;
  if (member.lag === undefined) return '';
  return member.lag === 0 ? 'has everything' : `${countOf(member.lag, 'record')} behind`;
}
