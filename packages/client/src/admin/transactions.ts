/**
 * Inspects and aborts transactions (KIP-664). A transaction is hanging if it is open in a partition but unknown to its
 * coordinator. It blocks `read_committed` consumers of that partition until an operator aborts it.
 */
import { partitionName, type TopicPartition } from '@tidelog/base';
import {
  DescribeProducers,
  DescribeTransactions,
  ErrorCode,
  InitProducerId,
  ListTransactions,
  WriteTxnMarkers,
  type ResponseOf,
} from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo, type RequestTarget } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { asList, asRecord, asVoid, runBatch, unwrap, type AdminOptions, type Batch } from './items.ts';
import {
  asNested,
  groupByTopic,
  leaderOf,
  partitionResponses,
  topicPartitions,
  type ByPartition,
  type PartitionsByTopic,
} from './partitions.ts';
import { liveBrokerIds } from './routing.ts';

/** Options for `Admin.listTransactions`. A transaction must match all filters that are set. */
export interface ListTransactionsOptions extends AdminOptions {
  /** Lists only transactions in these states, such as `Ongoing`, `PrepareCommit` or `CompleteAbort`. */
  readonly states?: readonly string[] | undefined;
  /** Lists only transactions of these producer IDs. */
  readonly producerIds?: readonly number[] | undefined;
  /** Lists only transactions that have been open for longer than this many milliseconds. */
  readonly openForMs?: number | undefined;
  /** A regular expression that the whole transactional ID must match. */
  readonly pattern?: string | undefined;
}

/** Options for `Admin.describeProducers`. */
export interface DescribeProducersOptions extends AdminOptions {
  /**
   * The broker whose replicas to query.
   * @defaultValue the leader of each partition
   */
  readonly brokerId?: number | undefined;
}

/** A transaction as returned by `Admin.listTransactions`. */
export interface TransactionListing {
  /** The transactional ID. */
  readonly transactionalId: string;
  /** The producer ID. */
  readonly producerId: number;
  /** The transaction state, such as `Ongoing` or `CompleteCommit`. */
  readonly state: string;
  /** The node ID of the transaction coordinator. */
  readonly coordinatorId: number;
}

/** The coordinator's state of a transactional ID. */
export interface TransactionDescription {
  /** The transaction state, such as `Ongoing` or `CompleteCommit`. */
  readonly state: string;
  /** The producer ID. */
  readonly producerId: number;
  /** The producer epoch. */
  readonly producerEpoch: number;
  /** The producer's `transaction.timeout.ms`. */
  readonly timeoutMs: number;
  /** The start time of the transaction, or `null` if none is open. */
  readonly startedAt: Date | null;
  /** The partitions that have been added to the transaction. */
  readonly partitions: PartitionsByTopic;
}

/** A partition's state for one idempotent or transactional producer. */
export interface ProducerState {
  /** The producer ID. */
  readonly producerId: number;
  /** The producer epoch. */
  readonly producerEpoch: number;
  /** The coordinator epoch of the producer's last transaction marker in the partition, or -1 if there is none. */
  readonly coordinatorEpoch: number;
  /** The sequence number of the producer's last record. */
  readonly lastSequence: number;
  /** The timestamp of the producer's last write, or `null` if it is unknown. */
  readonly lastWrittenAt: Date | null;
  /** The first offset of the producer's open transaction in the partition, or `null` if it has none. */
  readonly openSinceOffset: number | null;
}

/** Identifies the transaction to abort in one partition. Take the producer fields from `Admin.describeProducers`. */
export type AbortTransactionSpec = TopicPartition &
  Pick<ProducerState, 'producerId' | 'producerEpoch' | 'coordinatorEpoch'>;

export async function listTransactions(
  cluster: Cluster,
  { states = [], producerIds = [], openForMs, pattern, ...options }: ListTransactionsOptions,
): Promise<TransactionListing[]> {
  const request = {
    stateFilters: [...states],
    producerIdFilters: [...producerIds],
    transactionalIdPattern: pattern ?? null,
    ...(openForMs === undefined ? {} : { durationFilter: openForMs }),
  };
  const send = async (broker: RequestTarget, [coordinatorId = -1]: number[], attempt: AdminOptions) => {
    const { errorCode, transactionStates } = await cluster.request(broker, ListTransactions, request, attempt);
    const result = transactionStates.map(({ transactionState: state, ...one }) => ({ ...one, state, coordinatorId }));
    return [{ name: String(coordinatorId), errorCode, result }];
  };
  const items = await liveBrokerIds(cluster, options);
  const action = 'Cannot list the transactions of broker';
  const batch = { action, items, nameOf: String, targetOf: routeTo.broker, send };
  return unwrap(await runBatch(cluster, batch, options), (lists) => {
    return asList(lists)
      .flat()
      .toSorted((one, other) => (one.transactionalId < other.transactionalId ? -1 : 1));
  });
}

function idBatch<T>(action: string, items: readonly string[], send: Batch<string, T>['send']): Batch<string, T> {
  return { action, items, nameOf: String, targetOf: routeTo.transactionCoordinator, send };
}

export async function describeTransactions(
  cluster: Cluster,
  ids: readonly string[],
  options: AdminOptions,
): Promise<Record<string, TransactionDescription>> {
  const batch = idBatch('Cannot describe transaction', ids, async (coordinator, transactionalIds, attempt) => {
    const response = await cluster.request(coordinator, DescribeTransactions, { transactionalIds }, attempt);
    return response.transactionStates.map((one) => ({ ...one, name: one.transactionalId, result: descriptionOf(one) }));
  });
  return unwrap(await runBatch(cluster, batch, options), asRecord);
}

/**
 * Fences producers by sending InitProducerId, which bumps the producer epoch and aborts the open transaction. Each
 * request holds only one transactional ID.
 */
export async function fenceProducers(cluster: Cluster, ids: readonly string[], options: AdminOptions): Promise<void> {
  const batch = idBatch('Cannot fence the producer of', ids, async (coordinator, transactionalIds, attempt) => {
    const responses = transactionalIds.map(async (transactionalId) => {
      const request = { transactionalId, transactionTimeoutMs: 60_000 };
      const { errorCode } = await cluster.request(coordinator, InitProducerId, request, attempt);
      return { name: transactionalId, errorCode, result: undefined };
    });
    return await Promise.all(responses);
  });
  unwrap(await runBatch(cluster, batch, options), asVoid);
}

export async function describeProducers(
  cluster: Cluster,
  wanted: PartitionsByTopic,
  { brokerId, ...options }: DescribeProducersOptions,
): Promise<ByPartition<ProducerState[]>> {
  const send = async (broker: RequestTarget, items: TopicPartition[], attempt: AdminOptions) => {
    const topics = groupByTopic(items, ({ partition }) => partition).map(({ name, partitions }) => {
      return { name, partitionIndexes: partitions };
    });
    const response = await cluster.request(broker, DescribeProducers, { topics }, attempt);
    return partitionResponses(response.topics, ({ activeProducers }) => activeProducers.map(producerOf));
  };
  const targetOf = brokerId === undefined ? leaderOf : () => routeTo.broker(brokerId);
  const items = topicPartitions(wanted);
  const batch = { action: 'Cannot describe the producers of', items, nameOf: partitionName, targetOf, send };
  return unwrap(await runBatch(cluster, batch, options), asNested);
}

export async function abortTransaction(
  cluster: Cluster,
  spec: AbortTransactionSpec,
  options: AdminOptions,
): Promise<void> {
  const { topic, partition, producerId, producerEpoch } = spec;
  const marker = {
    producerId,
    producerEpoch,
    // Replace a coordinator epoch of -1 with 0. DescribeProducers reports -1 if the partition has never had a marker
    // from this producer.
    coordinatorEpoch: Math.max(0, spec.coordinatorEpoch),
    transactionResult: false,
    topics: [{ name: topic, partitionIndexes: [partition] }],
  };
  await cluster.topicMetadata(topic, options);
  const response = await cluster.request(leaderOf(spec), WriteTxnMarkers, { markers: [marker] }, options);
  const errorCode = response.markers[0]?.topics[0]?.partitions[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
  throwIfError(`Cannot abort the transaction in ${partitionName(spec)}`, errorCode);
}

type WireTransaction = ResponseOf<typeof DescribeTransactions>['transactionStates'][number];

function descriptionOf(transaction: WireTransaction): TransactionDescription {
  const { producerId, producerEpoch, topics } = transaction;
  return {
    state: transaction.transactionState,
    producerId,
    producerEpoch,
    timeoutMs: transaction.transactionTimeoutMs,
    startedAt: dateOf(transaction.transactionStartTimeMs),
    partitions: Object.fromEntries(topics.map(({ topic, partitions }) => [topic, partitions])),
  };
}

type WirePartition = ResponseOf<typeof DescribeProducers>['topics'][number]['partitions'][number];

function producerOf(producer: WirePartition['activeProducers'][number]): ProducerState {
  const { lastTimestamp, currentTxnStartOffset, ...rest } = producer;
  const openSinceOffset = currentTxnStartOffset < 0 ? null : currentTxnStartOffset;
  return { ...rest, lastWrittenAt: dateOf(lastTimestamp), openSinceOffset };
}

const dateOf = (timestamp: number): Date | null => (timestamp < 0 ? null : new Date(timestamp));
