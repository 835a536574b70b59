/**
 * The values of the metadata log's control records, which mark leader changes, snapshot boundaries and voter sets
 * (KIP-595, KIP-630, KIP-853). records/control-records.ts encodes their keys and the transaction markers.
 */
import { raftListener } from '../common-structs.ts';
import { array, int16, int32, int64, struct, uuid } from '../schema/field.ts';
import { data } from '../schema/message.ts';

const voter = {
  voterId: int32(),
  voterDirectoryId: uuid({ since: 1 }),
};

/** The first record that a new leader appends to the metadata log. */
export const LeaderChangeMessage = data('LeaderChangeMessage', {
  versions: [0, 1],
  flexibleSince: 0,
  fields: {
    version: int16(),
    leaderId: int32(),
    voters: array(voter),
    grantingVoters: array(voter),
  },
});

/** The first record of a snapshot. */
export const SnapshotHeaderRecord = data('SnapshotHeaderRecord', {
  versions: [0, 0],
  flexibleSince: 0,
  fields: {
    version: int16(),
    lastContainedLogTimestamp: int64(),
  },
});

/** The last record of a snapshot. A snapshot without it is incomplete. */
export const SnapshotFooterRecord = data('SnapshotFooterRecord', {
  versions: [0, 0],
  flexibleSince: 0,
  fields: {
    version: int16(),
  },
});

/** Sets the quorum's kraft.version from this offset onward. */
export const KRaftVersionRecord = data('KRaftVersionRecord', {
  versions: [0, 0],
  flexibleSince: 0,
  fields: {
    version: int16(),
    kRaftVersion: int16(),
  },
});

/** Sets the quorum's voter set from this offset onward. */
export const VotersRecord = data('VotersRecord', {
  versions: [0, 0],
  flexibleSince: 0,
  fields: {
    version: int16(),
    voters: array({
      voterId: int32(),
      voterDirectoryId: uuid(),
      endpoints: array(raftListener),
      kRaftVersionFeature: struct({
        minSupportedVersion: int16(),
        maxSupportedVersion: int16(),
      }),
    }),
  },
});
