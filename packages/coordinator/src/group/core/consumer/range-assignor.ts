/** The `range` assignor. For each topic, it assigns a contiguous range of partitions to every subscribed member. */
import type { Uuid } from '@tidelog/base';
import type { AssignorInput, AssignorMember, TargetAssignment } from './assignor-types.ts';

export function assignRange({ members, topics }: AssignorInput): TargetAssignment {
  const targets = new Map<string, Map<Uuid, Set<number>>>(members.map(({ memberId }) => [memberId, new Map()]));
  const ordered = [...members].sort(byIdentity);
  for (const [topicId, { partitionCount }] of topics) {
    const subscribed = ordered.filter((member) => member.topics.has(topicId));
    const share = Math.floor(partitionCount / subscribed.length);
    const extra = partitionCount % subscribed.length;
    let next = 0;
    for (const [index, { memberId }] of subscribed.entries()) {
      const count = share + (index < extra ? 1 : 0);
      if (count === 0) continue;
      targets.get(memberId)?.set(topicId, new Set(Array.from({ length: count }, () => next++)));
    }
  }
  return targets;
}

/** Orders members by instance ID if they have one, so that a static member keeps its range across restarts. */
function byIdentity(a: AssignorMember, b: AssignorMember): number {
  const left = a.instanceId ?? a.memberId;
  const right = b.instanceId ?? b.memberId;
  if (left < right) return -1;
  return left > right ? 1 : 0;
}
