import { api } from '../../schema/api.ts';
import { array, int16, int32, string } from '../../schema/field.ts';

/** Removes members from a classic group. */
// v1  the response reports the throttle time
// v3  removes multiple members, also by group instance ID (KIP-345)
// v4  uses the flexible encoding
// v5  adds the reason for leaving (KIP-800)
export const LeaveGroup = api('LeaveGroup', {
  key: 13,
  versions: [0, 5],
  flexibleSince: 4,

  request: {
    groupId: string(),
    memberId: string({ until: 2 }),
    members: array(
      {
        memberId: string(),
        groupInstanceId: string({ nullable: true, default: null }),
        reason: string({ since: 5, nullable: true, default: null, ignorable: true }),
      },
      { since: 3 },
    ),
  },
  response: {
    throttleTimeMs: int32({ since: 1, default: 0 }),
    errorCode: int16(),
    members: array(
      {
        memberId: string(),
        groupInstanceId: string({ nullable: true }),
        errorCode: int16(),
      },
      { since: 3 },
    ),
  },
});
