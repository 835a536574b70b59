import { groupHeartbeatResponse, topicIdPartitions } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, boolean, int32, string } from '../../schema/field.ts';

/** Used by a consumer group member to join, stay alive, receive its assignment and leave (KIP-848). */
// v1  adds regex subscriptions; the client generates its own member ID (KIP-1082)
export const ConsumerGroupHeartbeat = api('ConsumerGroupHeartbeat', {
  key: 68,
  versions: [0, 1],
  flexibleSince: 0,

  request: {
    groupId: string(),
    memberId: string(),
    memberEpoch: int32(),
    instanceId: string({ nullable: true, default: null }),
    rackId: string({ nullable: true, default: null }),
    rebalanceTimeoutMs: int32({ default: -1 }),
    subscribedTopicNames: array(string(), { nullable: true, default: null }),
    subscribedTopicRegex: string({ since: 1, nullable: true, default: null }),
    serverAssignor: string({ nullable: true, default: null }),
    topicPartitions: array(topicIdPartitions, { nullable: true, default: null }),
    // True if the member skips the finished ranges in a commit's metadata. This field is specific to Tidelog.
    readsFinishedRanges: boolean({ tag: 10_000 }),
  },
  response: {
    ...groupHeartbeatResponse,
    // True if the coordinator removes finished ranges before a member that ignores them reads. Specific to Tidelog.
    guardsFinishedRanges: boolean({ tag: 10_000 }),
  },
});
