import { api } from '../../schema/api.ts';
import { array, boolean, bytes, int16, int32, string } from '../../schema/field.ts';

/** Joins a classic group. The response is delayed until the join phase of the rebalance completes. */
// v1  adds a rebalance timeout that is separate from the session timeout
// v2  the response reports the throttle time
// v4  a new member receives its ID with MEMBER_ID_REQUIRED and must rejoin (KIP-394)
// v5  adds the group instance ID for static membership (KIP-345)
// v6  uses the flexible encoding
// v7  the response includes the protocol type (KIP-559)
// v8  adds the reason for joining (KIP-800)
// v9  the response can instruct a static group leader to skip the assignment (KIP-814)
export const JoinGroup = api('JoinGroup', {
  key: 11,
  versions: [0, 9],
  flexibleSince: 6,

  request: {
    groupId: string(),
    sessionTimeoutMs: int32(),
    rebalanceTimeoutMs: int32({ since: 1, default: -1, ignorable: true }),
    memberId: string(),
    groupInstanceId: string({ since: 5, nullable: true, default: null }),
    protocolType: string(),
    protocols: array({
      name: string(),
      metadata: bytes(),
    }),
    reason: string({ since: 8, nullable: true, default: null, ignorable: true }),
  },
  response: {
    throttleTimeMs: int32({ since: 2, default: 0 }),
    errorCode: int16(),
    generationId: int32({ default: -1 }),
    protocolType: string({ since: 7, nullable: true, default: null }),
    protocolName: string({ nullableSince: 7 }),
    leader: string(),
    skipAssignment: boolean({ since: 9, default: false }),
    memberId: string(),
    members: array({
      memberId: string(),
      groupInstanceId: string({ since: 5, nullable: true, default: null }),
      metadata: bytes(),
    }),
  },
});
