/**
 * Handles AlterReplicaLogDirs v1-2, which starts moving replicas to other log directories of this broker (KIP-113).
 * DescribeLogDirs shows the progress.
 */
import { getOrCreate } from '@tidelog/base';
import type { LogStore } from '@tidelog/log';
import { handler, type RequestContext } from '@tidelog/net';
import { AlterReplicaLogDirs, ErrorCode, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { clusterResource, type Authorizer } from '@tidelog/security';
import type { Replicas } from '../../replication/replicas.ts';
import { mapInSteps } from '../../requests/map-in-steps.ts';

export interface AlterReplicaLogDirsDeps {
  readonly store: LogStore;
  readonly replicas: Replicas;
  readonly authorizer: Authorizer;
}

export const alterReplicaLogDirs = handler(AlterReplicaLogDirs, [1, 2], handleAlterReplicaLogDirs, { large: true });

async function handleAlterReplicaLogDirs(
  { store, replicas, authorizer }: AlterReplicaLogDirsDeps,
  { dirs }: RequestOf<typeof AlterReplicaLogDirs>,
  context: RequestContext,
): Promise<ResponseInputOf<typeof AlterReplicaLogDirs>> {
  // As in Kafka, the last directory applies to a partition that is listed more than once.
  const pathsByTopic = new Map<string, Map<number, string>>();
  for (const { path, topics } of dirs) {
    for (const { name, partitions } of topics) {
      const paths = getOrCreate(pathsByTopic, name, () => new Map());
      for (const partition of partitions) paths.set(partition, path);
    }
  }
  const isAuthorized = authorizer.authorize(context, 'ALTER', clusterResource);
  const move = async (topic: string, partition: number, path: string): Promise<ErrorCode> => {
    if (!isAuthorized) return ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
    if (replicas.image.topics.get(topic)?.partitions.has(partition) !== true)
      return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const replica = replicas.get(topic, partition);
    if (replica !== undefined && replica.log === undefined) return ErrorCode.KAFKA_STORAGE_ERROR;
    // The log belongs to a deleted topic, or the broker has not opened its replicas yet.
    if (replica === undefined && store.get(topic, partition) !== undefined) return ErrorCode.REPLICA_NOT_AVAILABLE;
    return store.moves.request({ topic, partition }, path);
  };
  const results = await mapInSteps(context, [...pathsByTopic], async ([topicName, paths]) => ({
    topicName,
    partitions: await mapInSteps(context, [...paths], async ([partitionIndex, path]) => {
      return { partitionIndex, errorCode: await move(topicName, partitionIndex, path) };
    }),
  }));
  return { results };
}
