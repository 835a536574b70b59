import { api } from '../../schema/api.ts';
import { array, boolean, bytes, int16, int32, string } from '../../schema/field.ts';

/** Submits the group leader's assignment and returns each member's share of it, in a classic group. */
// v1  the response reports the throttle time
// v3  adds the group instance ID for static membership (KIP-345)
// v4  uses the flexible encoding
// v5  adds the protocol type and name, which the coordinator validates (KIP-559)
export const SyncGroup = api('SyncGroup', {
  key: 14,
  versions: [0, 5],
  flexibleSince: 4,

  request: {
    groupId: string(),
    generationId: int32(),
    memberId: string(),
    groupInstanceId: string({ since: 3, nullable: true, default: null }),
    protocolType: string({ since: 5, nullable: true, default: null, ignorable: true }),
    protocolName: string({ since: 5, nullable: true, default: null, ignorable: true }),
    assignments: array({
      memberId: string(),
      assignment: bytes(),
    }),
    // True if the member skips the finished ranges in a commit's metadata. This field is specific to Tidelog.
    readsFinishedRanges: boolean({ since: 4, tag: 10_000, ignorable: true }),
  },
  response: {
    throttleTimeMs: int32({ since: 1, default: 0 }),
    errorCode: int16(),
    protocolType: string({ since: 5, nullable: true, default: null }),
    protocolName: string({ since: 5, nullable: true, default: null }),
    assignment: bytes(),
    // True if the coordinator removes finished ranges before a member that ignores them reads. Specific to Tidelog.
    guardsFinishedRanges: boolean({ since: 4, tag: 10_000, ignorable: true }),
  },
});
