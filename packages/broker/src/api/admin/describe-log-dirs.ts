/** Handles DescribeLogDirs v1-5: the partitions, size and status of each log directory (KIP-113, KIP-827). */
import { getOrCreate, metadataTopicId } from '@tidelog/base';
import type { DirectoryStatus, FutureLog, LogStore } from '@tidelog/log';
import { handler, type RequestContext } from '@tidelog/net';
import { DescribeLogDirs, ErrorCode, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { clusterResource, type Authorizer } from '@tidelog/security';
import type { Replicas } from '../../replication/replicas.ts';

export interface DescribeLogDirsDeps {
  readonly nodeId: number;
  readonly store: LogStore;
  readonly replicas: Replicas;
  readonly authorizer: Authorizer;
}

type Request = RequestOf<typeof DescribeLogDirs>;
type Response = ResponseInputOf<typeof DescribeLogDirs>;
type Directory = Response['results'][number];
type Partition = Directory['topics'][number]['partitions'][number];

export const describeLogDirs = handler(DescribeLogDirs, [1, 5], handleDescribeLogDirs, { large: true });

const topLevelErrorSince = 3;

function handleDescribeLogDirs(deps: DescribeLogDirsDeps, request: Request, context: RequestContext): Response {
  if (!deps.authorizer.authorize(context, 'DESCRIBE', clusterResource)) {
    const errorCode =
      context.apiVersion >= topLevelErrorSince ? ErrorCode.CLUSTER_AUTHORIZATION_FAILED : ErrorCode.NONE;
    return { errorCode, results: [] };
  }
  const isRequested = requestedPartitions(request);
  const byDirectory = new Map<string, Map<string, Partition[]>>();
  const add = (
    log: Omit<FutureLog, 'offsetLag'>,
    fields: Omit<Partition, 'partitionIndex' | 'partitionSize'>,
  ): void => {
    if (!isRequested(log.topic, log.partition)) return;
    const topics = getOrCreate(byDirectory, log.directoryId, () => new Map());
    const partitions = getOrCreate(topics, log.topic, () => []);
    partitions.push({ partitionIndex: log.partition, partitionSize: log.sizeInBytes, ...fields });
  };
  for (const log of deps.store.logs()) {
    const offsetLag = deps.replicas.getById(log.topicId, log.partition)?.lag ?? 0;
    if (log.topicId !== metadataTopicId) add(log, { offsetLag, isFutureKey: false, cleanOffset: log.cleanPoint ?? -1 });
  }
  for (const log of deps.store.moves.futureLogs()) add(log, { offsetLag: log.offsetLag, isFutureKey: true });
  const cordoned = deps.replicas.image.cluster.broker(deps.nodeId)?.cordonedLogDirs ?? [];
  const directories = deps.store.directories().filter(({ path }) => deps.store.logDirs.has(path));
  const results = directories.map((directory) => ({
    ...describe(directory, byDirectory.get(directory.directoryId)),
    isCordoned: cordoned.includes(directory.directoryId),
  }));
  return { errorCode: ErrorCode.NONE, results };
}

function describe(directory: DirectoryStatus, topics: ReadonlyMap<string, Partition[]> | undefined): Directory {
  const { path, offline, totalBytes, usableBytes } = directory;
  if (offline) return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, logDir: path, topics: [] };
  return {
    errorCode: ErrorCode.NONE,
    logDir: path,
    topics: [...(topics ?? [])].map(([name, partitions]) => ({ name, partitions })),
    totalBytes,
    usableBytes,
  };
}

/** Returns a predicate for the requested partitions. A null topic list selects all of them. */
function requestedPartitions({ topics }: Request): (topic: string, partition: number) => boolean {
  if (topics === null) return () => true;
  const byTopic = new Map(topics.map(({ topic, partitions }) => [topic, new Set(partitions)]));
  return (topic, partition) => byTopic.get(topic)?.has(partition) === true;
}
