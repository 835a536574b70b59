/** The APIs of `tidelog topics accept-loss`, which are specific to Tidelog. Each offset range is [from, to). */
import { api } from '../../schema/api.ts';
import { array, boolean, int16, int32, int64, string, uuid } from '../../schema/field.ts';

/** Makes a replica check all its records, and continue without those that are lost. */
export const AcceptLoss = api('AcceptLoss', {
  key: 1017,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    topic: string(),
    partition: int32(),
    validateOnly: boolean(),
    // Lets a follower with a hole or corrupt batches become the leader and repair its own log.
    takesOver: boolean({ default: false }),
    // The offsets that other replicas have. The request fails if a lost offset is among them.
    copies: array({ brokerId: int32(), from: int64(), to: int64() }),
  },
  response: {
    errorCode: int16(),
    errorMessage: string({ default: '' }),
    // "salvage" or "skip", or empty if nothing is lost.
    repair: string({ default: '' }),
    // The offsets that the replica has on disk.
    intact: array({ from: int64(), to: int64() }),
    // The leader epoch of the last intact offset, or -1 if it is unknown.
    lastEpoch: int32({ default: -1 }),
    losses: array({ from: int64(), to: int64() }),
    abortedTransactions: array({ producerId: int64(), firstOffset: int64() }),
  },
});

/** Sent to the active controller by the broker that handles AcceptLoss, before it changes any file. */
export const CommitLoss = api('CommitLoss', {
  key: 1018,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    brokerId: int32(),
    brokerEpoch: int64(),
    topicId: uuid(),
    partitionIndex: int32(),
    leaderEpoch: int32(),
    // The directory of a log that is about to lose records, or the zero UUID if the log stays as it is.
    directoryId: uuid(),
    // They replace the objects whose loss was accepted for this partition before. Local losses accumulate.
    objects: array({ key: string(), from: int64(), to: int64() }),
  },
  response: { errorCode: int16() },
});
