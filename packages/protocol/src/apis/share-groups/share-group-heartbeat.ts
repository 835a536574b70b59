import { groupHeartbeatResponse } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, int32, string } from '../../schema/field.ts';

/** Used by a share group member to join, stay alive, receive its assignment and leave (KIP-932). */
export const ShareGroupHeartbeat = api('ShareGroupHeartbeat', {
  key: 76,
  versions: [1, 1],
  flexibleSince: 0,

  request: {
    groupId: string(),
    memberId: string(),
    memberEpoch: int32(),
    rackId: string({ nullable: true, default: null }),
    subscribedTopicNames: array(string(), { nullable: true, default: null }),
  },
  response: groupHeartbeatResponse,
});
