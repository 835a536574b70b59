import { partitionError } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, int16, int32, string } from '../../schema/field.ts';

/** Deletes a group's committed offsets for individual partitions (KIP-496). This API has no flexible version. */
export const OffsetDelete = api('OffsetDelete', {
  key: 47,
  versions: [0, 0],

  request: {
    groupId: string(),
    topics: array({
      name: string(),
      partitions: array({
        partitionIndex: int32(),
      }),
    }),
  },
  response: {
    errorCode: int16(),
    throttleTimeMs: int32({ default: 0 }),
    topics: array({
      name: string(),
      partitions: array(partitionError),
    }),
  },
});
