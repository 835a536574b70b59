import { partitionError } from '../common-structs.ts';
import { api } from '../schema/api.ts';
import { array, int32, string } from '../schema/field.ts';

/** Moves replicas between the log directories of a broker. */
// v2  uses the flexible encoding
export const AlterReplicaLogDirs = api('AlterReplicaLogDirs', {
  key: 34,
  versions: [1, 2],
  flexibleSince: 2,

  request: {
    dirs: array({
      path: string(),
      topics: array({
        name: string(),
        partitions: array(int32()),
      }),
    }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    results: array({
      topicName: string(),
      partitions: array(partitionError),
    }),
  },
});
