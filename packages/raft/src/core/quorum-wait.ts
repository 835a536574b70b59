/**
 * Warns the operator when a member has had no working leader for several seconds. The warning names each peer with the
 * result of the last request to it, and says what the member is waiting for.
 */
import { addressText } from '@tidelog/base';
import { ErrorCode, errorName } from '@tidelog/protocol';
import { provisionalVoteError } from './voters/fresh-voter.ts';
import type { Member, PeerStatus } from './member.ts';
import type { SentResponse } from './messages.ts';
import type { PeerAddress } from './voters/replica-key.ts';

const firstWarningMs = 5000;
const repeatWarningMs = 30_000;

/** The errors with which a healthy peer responds while there is no leader. */
const routineErrors: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.NONE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.FENCED_LEADER_EPOCH,
]);

/** Records that a request to a peer failed or timed out. */
export function onPeerFailed(member: Member, peer: PeerAddress, detail: string): void {
  setStatus(member, peer, { kind: 'unreachable', text: `is unreachable (${detail})` });
}

/** Returns true if the last request to the peer failed or timed out. */
export function isUnreachable({ peerStatuses }: Member, peer: PeerAddress): boolean {
  return peerStatuses.get(addressText(peer))?.kind === 'unreachable';
}

export function onPeerResponded(member: Member, peer: PeerAddress, { kind, error }: SentResponse): void {
  if (kind === 'vote' && error === provisionalVoteError) {
    setStatus(member, peer, { kind: 'fresh', text: 'has a new disk and cannot vote until it has caught up' });
  } else if (!routineErrors.has(error)) {
    setStatus(member, peer, { kind: 'reachable', text: `responds with ${errorName(error)}` });
  } else if (kind === 'vote' || member.peerStatuses.get(addressText(peer))?.kind !== 'fresh') {
    // Only a Vote response shows whether a voter with a new disk has caught up, so other responses must not clear the
    // `fresh` status.
    setStatus(member, peer, { kind: 'reachable', text: 'is reachable' });
  }
}

/** Restarts the wait, because this member is the leader or has received a response from it. */
export function onQuorumReached(member: Member): void {
  member.quorumWarningAt = undefined;
}

export function pollQuorumWait(member: Member): void {
  const { now, role, peerStatuses } = member;
  if (role.role === 'leader' || (role.role === 'follower' && role.hasFetched)) return;
  member.quorumWarningAt ??= now + firstWarningMs;
  if (now < member.quorumWarningAt) return;
  member.quorumWarningAt = now + repeatWarningMs;
  const { peers, options } = member;
  const unlisted = options.bootstrapServers.filter(
    (one) => !peers.some((peer) => addressText(peer) === addressText(one)),
  );
  const statuses = [...peers, ...unlisted].map((peer) => {
    const name = peer.nodeId >= 0 ? `voter ${peer.nodeId}` : 'bootstrap server';
    return `${name} at ${addressText(peer)} ${peerStatuses.get(addressText(peer))?.text ?? 'has not responded'}`;
  });
  member.logMessage('warn', `the metadata quorum has no reachable leader: ${statuses.join('; ')}. ${advice(member)}`);
}

function advice({ isVoter, isFreshVoter, log, config, peers, peerStatuses }: Member): string {
  const count = (kind: PeerStatus['kind']): number =>
    peers.filter((peer) => peerStatuses.get(addressText(peer))?.kind === kind).length;
  if (isVoter && log.endOffset === 0 && !config.majorityBootstrap && count('reachable') < peers.length) {
    return (
      'This voter has no metadata and waits for all voters, because a missing one may have the metadata of an ' +
      'existing cluster. Start the missing voters. To create a new cluster without them, set ' +
      'controller.quorum.majority.bootstrap.enable=true on the running voters'
    );
  }
  if (isFreshVoter || log.voters.size - count('fresh') < log.voters.majority) {
    return (
      'A voter with a new disk votes only after it has caught up with a leader. If a majority of the voters has ' +
      'lost its disks, run "tidelog cluster quorum recover" on a node that has the metadata ' +
      '(docs/operate/disaster-recovery.md)'
    );
  }
  return (
    'A majority of the voters must be running and able to reach each other. If a majority is lost permanently, ' +
    'see docs/operate/disaster-recovery.md'
  );
}

function setStatus(member: Member, peer: PeerAddress, status: PeerStatus): void {
  member.peerStatuses.set(addressText(peer), status);
}
