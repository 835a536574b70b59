/** The events of a rebalance, which are the same for all group protocols. */
import type { LogEvent } from '@tidelog/base';

interface NamedGroup {
  readonly groupId: string;
  readonly members: { readonly size: number };
}

interface NamedMember {
  readonly memberId: string;
  readonly clientId: string;
  readonly clientHost: string;
}

const memberChanges = {
  joined: ['rebalance-triggered', 'joined', undefined],
  rejoined: ['rebalance-triggered', 'rejoined', 'Its subscription, its topics or its owned partitions changed.'],
  resubscribed: ['rebalance-triggered', 'changed its subscription', undefined],
  left: ['rebalance-triggered', 'left', 'It closed, unsubscribed or exceeded max.poll.interval.ms.'],
  sessionExpired: ['member-removed', 'timed out', 'It sent no heartbeat within the session timeout.'],
  rebalanceExpired: ['member-removed', 'timed out', 'It blocked a rebalance for longer than max.poll.interval.ms.'],
  joinExpired: ['member-removed', 'timed out', 'It waited five minutes for the other members to rejoin.'],
  conflicted: ['member-removed', 'was removed', 'It owned a partition of another member after a loss of records.'],
  replaced: ['member-replaced', 'was replaced', 'A consumer with the same group.instance.id joined.'],
} as const;

type MemberChange = keyof typeof memberChanges;

/** `clientReason` is the reason in a JoinGroup or LeaveGroup request (KIP-800). */
export function memberEvent(
  { groupId: group }: NamedGroup,
  { memberId, clientId, clientHost }: NamedMember,
  change: MemberChange,
  clientReason?: string | null,
): LogEvent {
  const [event, action, ownReason] = memberChanges[change];
  const message = `group ${group}${change === 'replaced' ? '' : ' is rebalancing'}: ${clientId || memberId} ${action}`;
  const reason = clientReason ? `The client reported: ${clientReason}` : ownReason;
  return { event, message, reason, group, memberId, clientId, host: clientHost.replace(/^\//, '') };
}

/** A rebalance that no member caused. */
export function rebalanceEvent({ groupId: group }: NamedGroup, cause: string): LogEvent {
  return { event: 'rebalance-triggered', message: `group ${group} is rebalancing: ${cause}`, group };
}

/** `epoch` is the generation of a classic group, or the assignment epoch of another group. */
export function rebalancedEvent({ groupId: group, members: { size } }: NamedGroup, epoch: number): LogEvent {
  const outcome = size === 0 ? 'is empty' : `rebalanced with ${size} ${size === 1 ? 'member' : 'members'}`;
  return { event: 'rebalance-completed', message: `group ${group} ${outcome}`, group, epoch, members: size };
}
