import { api } from '../../schema/api.ts';
import { array, int16, int32, int64, string } from '../../schema/field.ts';

/**
 * Returns the age of the record at each of the given offsets. At a group's committed offset, that age is the consumer
 * lag in time. This API is specific to Tidelog, so its key is far above Kafka's.
 */
export const DescribeRecordAges = api('DescribeRecordAges', {
  key: 1002,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    records: array({ topic: string(), partition: int32(), offset: int64() }),
  },
  response: {
    // In the order of the request.
    results: array({
      errorCode: int16(),
      // In milliseconds, or -1 if the age is unknown.
      ageMs: int64({ default: -1 }),
      // Set if the requested offset has been deleted.
      logStartOffset: int64({ default: -1, tag: 0 }),
    }),
  },
});

/** The most records that one request may list. The leader returns INVALID_REQUEST for the others. */
export const maxRecordAgesPerRequest = 1000;
