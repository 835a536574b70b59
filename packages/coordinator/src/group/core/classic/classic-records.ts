/** Builds the log record of a classic group (generation, members, assignments) and parses member subscriptions. */
import { embeddedSubscription } from '@tidelog/protocol';
import type { ClassicGroupValue, GroupRecord } from '../group-records.ts';
import { emptyBytes, metadataOf, type ClassicGroup } from './classic-group.ts';

type MemberValue = ClassicGroupValue['members'][number];

/** Returns the group's log record. `assignments` defaults to the members' current assignments. */
export function classicGroupRecord(
  group: ClassicGroup,
  assignments?: ReadonlyMap<string, Buffer>,
): Extract<GroupRecord, { type: 'classicGroup' }> {
  const { groupId, protocolName, leaderId, generationId, stateTimestamp } = group;
  const members = Array.from(group.members.values(), (member): MemberValue => {
    const { memberId, groupInstanceId, clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs } = member;
    return {
      memberId,
      groupInstanceId,
      clientId,
      clientHost,
      rebalanceTimeout: rebalanceTimeoutMs,
      sessionTimeout: sessionTimeoutMs,
      subscription: metadataOf(member, protocolName),
      assignment: assignments === undefined ? member.assignment : (assignments.get(memberId) ?? emptyBytes),
    };
  });
  const value: ClassicGroupValue = {
    protocolType: group.protocolType ?? '',
    generation: generationId,
    protocol: protocolName,
    leader: leaderId,
    currentStateTimestamp: stateTimestamp,
    members,
  };
  return { type: 'classicGroup', groupId, value };
}

/** Returns the topics that the members subscribe to, or undefined if they are too many or cannot be parsed. */
export function subscribedTopicsOf(group: ClassicGroup): ReadonlySet<string> | undefined {
  if (!group.usesConsumerProtocol || group.protocolName === null) return undefined;
  const topics = new Set<string>();
  let names = 0;
  for (const member of group.members.values()) {
    const metadata = metadataOf(member, group.protocolName);
    // Parse as version 0, which already includes the topics, because some clients declare version 1 but omit its
    // additional fields.
    const subscription = embeddedSubscription.decode(metadata, { newest: 0, limits: embeddedLimits });
    if (subscription === undefined) return undefined;
    names += subscription.topics.length;
    if (names > maxTopicNamesPerGroup) return undefined;
    for (const topic of subscription.topics) topics.add(topic);
  }
  return topics;
}

/**
 * Limits the number of elements in a subscription or assignment. The request's own element limit does not cover them,
 * because the request carries them as opaque bytes.
 */
export const embeddedLimits = { maxElements: 30_000 };

/** Limits the topic names of all members together wherever one step parses the subscriptions of a whole group. */
export const maxTopicNamesPerGroup = 200_000;
