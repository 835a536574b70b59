/** Log directories: what is where on the disks of the brokers. Each broker knows its own. */
import type { TopicPartition } from '@tidelog/core';
import { DescribeLogDirs, type ResponseOf } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError, brokerError, type KafkaError } from '../kafka-error.ts';
import { askBrokers, type BrokersOptions } from './brokers.ts';
import { asItIs } from './items.ts';

export interface LogDirectory {
  readonly path: string;
  /** Why the broker cannot use it; null when it can. */
  readonly error: KafkaError | null;
  /** Of the disk; null where the broker is too old to say. */
  readonly totalBytes: number | null;
  readonly usableBytes: number | null;
  /** It gets no new replicas (KIP-1066). */
  readonly isCordoned: boolean;
  readonly replicas: readonly ReplicaLog[];
}

export interface ReplicaLog extends TopicPartition {
  readonly bytes: number;
  /** Records that it is behind. */
  readonly offsetLag: number;
  /** A copy that will take the place of the one in another directory of the broker. */
  readonly isFuture: boolean;
}

export async function describeLogDirs(
  cluster: Cluster,
  options: BrokersOptions,
): Promise<Record<number, LogDirectory[]>> {
  const ask = async (nodeId: number): Promise<LogDirectory[]> => {
    const answer = await cluster.request(
      routeTo.broker(nodeId),
      DescribeLogDirs,
      { topics: null },
      { ...options, ...asItIs },
    );
    throwIfError(`Broker ${nodeId} cannot describe its log directories`, answer.errorCode);
    return answer.results.map(directoryOf);
  };
  return await askBrokers(cluster, ask, options);
}

type Answered = ResponseOf<typeof DescribeLogDirs>['results'][number];

function directoryOf({ logDir: path, errorCode, totalBytes, usableBytes, isCordoned, topics }: Answered): LogDirectory {
  return {
    path,
    error: errorCode === 0 ? null : brokerError(`Cannot use ${path}`, errorCode),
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
