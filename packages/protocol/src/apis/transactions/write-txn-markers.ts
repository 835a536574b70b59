import { partitionError } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, boolean, int16, int32, int64, int8, string } from '../../schema/field.ts';

/** Sent by the transaction coordinator to write commit or abort markers to the partitions of a transaction. */
// v1  uses the flexible encoding
// v2  each marker carries the transaction version (KIP-1228)
export const WriteTxnMarkers = api('WriteTxnMarkers', {
  key: 27,
  versions: [1, 2],
  flexibleSince: 1,

  request: {
    markers: array({
      producerId: int64(),
      producerEpoch: int16(),
      transactionResult: boolean(),
      topics: array({
        name: string(),
        partitionIndexes: array(int32()),
      }),
      coordinatorEpoch: int32(),
      transactionVersion: int8({ since: 2, default: 0, ignorable: true }),
    }),
  },
  response: {
    markers: array({
      producerId: int64(),
      topics: array({
        name: string(),
        partitions: array(partitionError),
      }),
    }),
  },
});
