/**
 * The key and values of control records. The key gives the record type. Control records mark the end of a transaction
 * and, in the metadata log, leader changes, snapshot boundaries and voter sets (KIP-98, KIP-595, KIP-630, KIP-853).
 */
import { array, int16, int32, int64, string, struct, uint16, uuid } from '../schema/field.ts';
import { data } from '../schema/message.ts';

/** The key of a control record. An int16 version precedes it. */
export const ControlRecordTypeSchema = data('ControlRecordTypeSchema', {
  versions: [0, 0],
  fields: {
    type: int16(),
  },
});

/** Ends a transaction in one partition. The control record type distinguishes commit from abort. */
export const EndTxnMarker = data('EndTxnMarker', {
  versions: [0, 0],
  fields: {
    coordinatorEpoch: int32(),
  },
});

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
      endpoints: array({
        name: string(),
        host: string(),
        port: uint16(),
      }),
      kRaftVersionFeature: struct({
        minSupportedVersion: int16(),
        maxSupportedVersion: int16(),
      }),
    }),
  },
});
