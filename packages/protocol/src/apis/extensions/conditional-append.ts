import { api } from '../../schema/api.ts';
import { boolean, int16, int32, int64, records, string, uuid } from '../../schema/field.ts';

/**
 * Appends a batch to `__schema_registry` with acks=all, provided that the writer has read the whole log. This API is
 * specific to Tidelog, so its key is far above Kafka's.
 */
export const ConditionalAppend = api('ConditionalAppend', {
  key: 1008,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    topicId: uuid(),
    // The offset after the last record that the writer has read, and the leader epoch of that record.
    expectedOffset: int64(),
    lastEpoch: int32(),
    // The schema ID floor in the writer's metadata.
    schemaIdFloor: int64(),
    timeoutMs: int32(),
    // One uncompressed batch without a producer ID.
    records: records(),
  },
  response: {
    errorCode: int16(),
    errorMessage: string({ default: '' }),
    // True if the condition did not hold, so that nothing was appended.
    isConflict: boolean({ default: false }),
  },
});
