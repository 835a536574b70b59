import { api } from '../../schema/api.ts';
import { int16, int32, string } from '../../schema/field.ts';

/** Keeps the session of a classic group member alive. */
// v1  the response reports the throttle time
// v3  adds the group instance ID for static membership (KIP-345)
// v4  uses the flexible encoding
export const Heartbeat = api('Heartbeat', {
  key: 12,
  versions: [0, 4],
  flexibleSince: 4,

  request: {
    groupId: string(),
    generationId: int32(),
    memberId: string(),
    groupInstanceId: string({ since: 3, nullable: true, default: null }),
  },
  response: {
    throttleTimeMs: int32({ since: 1, default: 0 }),
    errorCode: int16(),
  },
});
