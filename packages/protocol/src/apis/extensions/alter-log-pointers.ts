import { api } from '../../schema/api.ts';
import { array, int16, int32, int64, string, uuid } from '../../schema/field.ts';

/**
 * Sent by a leader to advance the log start offset of its partitions, and to commit the uploads of tiered ones. This
 * API is specific to Tidelog, so its key is far above Kafka's.
 */
export const AlterLogPointers = api('AlterLogPointers', {
  key: 1000,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    brokerId: int32(),
    brokerEpoch: int64(),
    partitions: array({
      topicId: uuid(),
      partitionIndex: int32(),
      leaderEpoch: int32(),
      startOffset: int64(),
      // If empty, only the log start offset changes, and the remaining fields are ignored.
      manifest: string({ default: '' }),
      // The metadata offset in the stamps of the manifest and of its new objects.
      stampOffset: int64({ default: -1 }),
      endOffset: int64({ default: -1 }),
      lastEpoch: int32({ default: -1 }),
      sizeInBytes: int64({ default: 0 }),
      // How far the manifest's segments are compacted. See RemotePointerRecord.
      cleanPoint: int64({ default: 0, tag: 0 }),
      deleteHorizon: int64({ default: 0, tag: 1 }),
    }),
  },
  response: {
    errorCode: int16(),
    // One result for each partition of the request, in the same order.
    partitions: array({
      errorCode: int16(),
    }),
  },
});
