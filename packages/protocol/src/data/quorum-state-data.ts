/**
 * The contents of the `quorum-state` file: epoch, leader and vote (KIP-595). The file is JSON, not binary; this schema
 * defines which field names belong to each version.
 */
import { array, int32, int64, string, uuid } from '../schema/field.ts';
import { data } from '../schema/message.ts';

export const QuorumStateData = data('QuorumStateData', {
  versions: [0, 1],
  flexibleSince: 0,
  fields: {
    clusterId: string({ until: 0 }),
    leaderId: int32({ default: -1 }),
    leaderEpoch: int32({ default: -1 }),
    votedId: int32({ default: -1 }),
    votedDirectoryId: uuid({ since: 1 }),
    appliedOffset: int64({ until: 0 }),
    currentVoters: array(
      {
        voterId: int32(),
      },
      { until: 0, nullable: true },
    ),
  },
});
