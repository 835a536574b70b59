import { api } from '../schema/api.ts';
import { array, boolean, int16, int32, string, uuid } from '../schema/field.ts';

/** Describes brokers, topics and partition leaders. Can trigger automatic topic creation. */
// v0   an empty topic list selects all topics
// v1   null selects all topics and an empty list none; adds the controller ID and racks
// v2   adds the cluster ID
// v3   the response reports the throttle time
// v4   the client can disable automatic topic creation
// v5   reports offline replicas
// v7   adds the leader epoch
// v8   can report authorized operations
// v9   uses the flexible encoding
// v10  the response includes topic IDs (KIP-516)
// v11  the cluster's authorized operations move to DescribeCluster (KIP-700)
// v12  topics can be requested by ID
// v13  adds a top-level error code, used for REBOOTSTRAP_REQUIRED (KIP-1102)
export const Metadata = api('Metadata', {
  key: 3,
  versions: [0, 13],
  flexibleSince: 9,

  request: {
    topics: array(
      {
        topicId: uuid({ since: 10, ignorable: true }),
        name: string({ nullableSince: 10 }),
      },
      { nullableSince: 1 },
    ),
    allowAutoTopicCreation: boolean({ since: 4, default: true }),
    includeClusterAuthorizedOperations: boolean({ since: 8, until: 10 }),
    includeTopicAuthorizedOperations: boolean({ since: 8 }),
  },
  response: {
    throttleTimeMs: int32({ since: 3, default: 0 }),
    brokers: array({
      nodeId: int32(),
      host: string(),
      port: int32(),
      rack: string({ since: 1, nullable: true, default: null }),
    }),
    clusterId: string({ since: 2, nullable: true, default: null }),
    controllerId: int32({ since: 1, default: -1 }),
    topics: array({
      errorCode: int16(),
      name: string({ nullableSince: 12 }),
      topicId: uuid({ since: 10 }),
      isInternal: boolean({ since: 1, default: false }),
      partitions: array({
        errorCode: int16(),
        partitionIndex: int32(),
        leaderId: int32(),
        leaderEpoch: int32({ since: 7, default: -1 }),
        replicaNodes: array(int32()),
        isrNodes: array(int32()),
        offlineReplicas: array(int32(), { since: 5 }),
      }),
      topicAuthorizedOperations: int32({ since: 8, default: -2147483648 }),
    }),
    clusterAuthorizedOperations: int32({ since: 8, until: 10, default: -2147483648 }),
    errorCode: int16({ since: 13 }),
  },
});
