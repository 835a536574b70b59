/** The kafkajs options of a consumer and of its run() method. */
import type { RetryOptions } from '../settings.ts';
import type { PartitionAssigner } from './assigners.ts';
import type { EachBatchHandler, EachMessageHandler } from './batch-work.ts';

export interface ConsumerConfig {
  groupId: string;
  partitionAssigners?: PartitionAssigner[];
  metadataMaxAge?: number;
  sessionTimeout?: number;
  rebalanceTimeout?: number;
  heartbeatInterval?: number;
  maxBytesPerPartition?: number;
  minBytes?: number;
  maxBytes?: number;
  maxWaitTimeInMs?: number;
  retry?: RetryOptions;
  allowAutoTopicCreation?: boolean;
  maxInFlightRequests?: number;
  readUncommitted?: boolean;
  rackId?: string;
  /**
   * Not in kafkajs. `cooperative` members keep reading what does not move when others come and go; so do those of the
   * `consumer` protocol (KIP-848), which the brokers share out. A group goes over to the first while it is stopped, and
   * to the second member by member.
   */
  groupProtocol?: 'classic' | 'cooperative' | 'consumer';
  /** Not in kafkajs: makes this a static member, which keeps its partitions over a restart. */
  groupInstanceId?: string;
}

export interface ConsumerRunConfig {
  autoCommit?: boolean;
  autoCommitInterval?: number | null;
  autoCommitThreshold?: number | null;
  eachBatchAutoResolve?: boolean;
  partitionsConsumedConcurrently?: number;
  eachBatch?: EachBatchHandler;
  eachMessage?: EachMessageHandler;
}
