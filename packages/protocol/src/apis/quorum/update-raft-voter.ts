import { raftListener } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, int16, int32, string, struct, uuid } from '../../schema/field.ts';

/** Sent by a voter to update its endpoints and supported kraft.version range (KIP-853). */
export const UpdateRaftVoter = api('UpdateRaftVoter', {
  key: 82,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    clusterId: string({ nullable: true }),
    currentLeaderEpoch: int32(),
    voterId: int32(),
    voterDirectoryId: uuid(),
    listeners: array(raftListener),
    kRaftVersionFeature: struct({
      minSupportedVersion: int16(),
      maxSupportedVersion: int16(),
    }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    currentLeader: struct(
      {
        leaderId: int32({ default: -1 }),
        leaderEpoch: int32({ default: -1 }),
        host: string(),
        port: int32(),
      },
      { tag: 0 },
    ),
  },
});
