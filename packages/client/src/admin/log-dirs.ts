/** Describes the log directories of brokers, and moves replicas between them. */
import type { TopicPartition } from '@tidelog/base';
import { AlterReplicaLogDirs, DescribeLogDirs, ErrorCode, type ResponseOf } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo, type RequestTarget } from '../cluster/target.ts';
import { brokerError, type KafkaError } from '../kafka-error.ts';
import { acceptErrorCodes, asRecord, asVoid, runBatch, unwrap, type AdminOptions } from './items.ts';
import { liveBrokerIds } from './routing.ts';

/** Options for `Admin.describeLogDirs`. */
export interface DescribeLogDirsOptions extends AdminOptions {
  /**
   * The node IDs of the brokers to query.
   * @defaultValue all unfenced brokers
   */
  readonly brokers?: readonly number[] | undefined;
}

/** One log directory of a broker. */
export interface LogDirDescription {
  /** The directory's path on the broker. */
  readonly path: string;
  /** The reason why the directory is offline, or `null` if it is online. */
  readonly error: KafkaError | null;
  /** The size of the directory's volume in bytes, or `null` if the broker does not report it. */
  readonly totalBytes: number | null;
  /** The free space on the directory's volume in bytes, or `null` if the broker does not report it. */
  readonly usableBytes: number | null;
  /** True if no new replicas are placed in this directory (KIP-1066). */
  readonly isCordoned: boolean;
  /** The replicas stored in the directory. */
  readonly replicas: readonly ReplicaInfo[];
}

/** A replica in a log directory. */
export interface ReplicaInfo extends TopicPartition {
  /** The replica's log size in bytes. */
  readonly bytes: number;
  /**
   * The number of offsets by which this log lags behind the high watermark. For a future log, it is the lag behind the
   * replica's current log.
   */
  readonly offsetLag: number;
  /** True if this log will replace the replica's current log, which is in another directory. */
  readonly isFuture: boolean;
  /**
   * The offset below which the replica has compacted its log, so that each key has at most one record there. It is
   * `null` before the first compaction, for a future log, and on Apache Kafka.
   */
  readonly cleanOffset: number | null;
}

/** The log directory in which a broker should store its replica of a partition. */
export interface ReplicaLogDir extends TopicPartition {
  /** The node ID of the broker. */
  readonly brokerId: number;
  /** The directory's path on the broker, as returned by `describeLogDirs`. */
  readonly path: string;
}

const moveAdvice: Readonly<Record<number, string>> = {
  [ErrorCode.LOG_DIR_NOT_FOUND]: "The path is not one of the broker's log.dirs",
  [ErrorCode.INVALID_REPLICA_ASSIGNMENT]: 'The directory is cordoned (cordoned.log.dirs)',
  [ErrorCode.KAFKA_STORAGE_ERROR]: 'The replica or the directory is offline, or the directory is nearly full',
  [ErrorCode.REPLICA_NOT_AVAILABLE]: 'The broker has no replica of this partition',
  [ErrorCode.INVALID_TOPIC_EXCEPTION]: 'The topic name is too long for the name of the temporary directory',
};

export async function alterReplicaLogDirs(
  cluster: Cluster,
  items: readonly ReplicaLogDir[],
  options: AdminOptions,
): Promise<void> {
  const nameOf = ({ topic, partition, brokerId }: Omit<ReplicaLogDir, 'path'>): string =>
    `${topic}-${partition}-${brokerId}`;
  const send = async (broker: RequestTarget, moves: ReplicaLogDir[], attempt: AdminOptions) => {
    const dirs = Array.from(
      Map.groupBy(moves, ({ path }) => path),
      ([path, ofPath]) => ({
        path,
        topics: Array.from(
          Map.groupBy(ofPath, ({ topic }) => topic),
          ([name, ofTopic]) => ({ name, partitions: ofTopic.map(({ partition }) => partition) }),
        ),
      }),
    );
    const { results } = await cluster.request(
      broker,
      AlterReplicaLogDirs,
      { dirs },
      { ...attempt, ...acceptErrorCodes },
    );
    const brokerId = moves[0]?.brokerId ?? -1;
    return results.flatMap(({ topicName: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, errorCode }) => {
        return {
          name: nameOf({ topic, partition, brokerId }),
          errorCode,
          advice: moveAdvice[errorCode],
          result: undefined,
        };
      }),
    );
  };
  const targetOf = ({ brokerId }: ReplicaLogDir): RequestTarget => routeTo.broker(brokerId);
  unwrap(await runBatch(cluster, { action: 'Cannot move replica', items, nameOf, targetOf, send }, options), asVoid);
}

export async function describeLogDirs(
  cluster: Cluster,
  { brokers, ...options }: DescribeLogDirsOptions,
): Promise<Record<number, LogDirDescription[]>> {
  const send = async (broker: RequestTarget, [nodeId]: number[], attempt: AdminOptions) => {
    const { errorCode, results } = await cluster.request(broker, DescribeLogDirs, { topics: null }, attempt);
    return [{ name: String(nodeId), errorCode, result: results.map(directoryOf) }];
  };
  const items = brokers ?? (await liveBrokerIds(cluster, options));
  const action = 'Cannot describe the log directories of broker';
  return unwrap(
    await runBatch(cluster, { action, items, nameOf: String, targetOf: routeTo.broker, send }, options),
    asRecord,
  );
}

function directoryOf(directory: ResponseOf<typeof DescribeLogDirs>['results'][number]): LogDirDescription {
  const { logDir: path, errorCode, totalBytes, usableBytes, isCordoned, topics } = directory;
  return {
    path,
    error: errorCode === 0 ? null : brokerError(`Log directory ${path} is unavailable`, errorCode),
    totalBytes: totalBytes < 0 ? null : totalBytes,
    usableBytes: usableBytes < 0 ? null : usableBytes,
    isCordoned,
    replicas: topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex, partitionSize, offsetLag, isFutureKey, cleanOffset }) => ({
        topic,
        partition: partitionIndex,
        bytes: partitionSize,
        offsetLag,
        isFuture: isFutureKey,
        cleanOffset: cleanOffset < 0 ? null : cleanOffset,
      })),
    ),
  };
}
