/** Describes the log directories of brokers and the replicas in them. */
import type { TopicPartition } from '@tidelog/core';
import { DescribeLogDirs, type ResponseOf } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo, type RequestTarget } from '../cluster/target.ts';
import { brokerError, type KafkaError } from '../kafka-error.ts';
import { asRecord, runBatch, unwrap, type AdminOptions } from './items.ts';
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
      partitions.map(({ partitionIndex: partition, partitionSize: bytes, offsetLag, isFutureKey: isFuture }) => {
        return { topic, partition, bytes, offsetLag, isFuture };
      }),
    ),
  };
}
