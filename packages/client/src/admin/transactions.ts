/**
 * Transactions, as their coordinators and the partitions know them (KIP-664). One hangs when it is open in a partition
 * and no coordinator knows it: readers of committed data wait there until it is aborted by hand.
 */
import type { TopicPartition } from '@tidelog/core';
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
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { askBrokers } from './brokers.ts';
import { forEachItem, oneByOne, resultsOf, type AdminOptions } from './items.ts';
import { nameOf, nested, type PartitionsByTopic } from './partitions.ts';

export interface ListTransactionsOptions extends AdminOptions {
  /** Ongoing, PrepareCommit, CompleteAbort and so on. */
  readonly states?: readonly string[] | undefined;
  readonly producerIds?: readonly number[] | undefined;
  /** Only those that are open for longer. */
  readonly openForMs?: number | undefined;
  /** A regular expression for the whole transactional id. */
  readonly pattern?: string | undefined;
}

export interface DescribeProducersOptions extends AdminOptions {
  /** Asks this replica for what it knows, instead of the leaders. */
  readonly brokerId?: number | undefined;
}

export interface ListedTransaction {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly state: string;
  /** The broker that ends it. */
  readonly coordinatorId: number;
}

export interface TransactionDescription {
  readonly state: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  /** Null when none is open. */
  readonly startedAt: Date | null;
  /** What it has written to. */
  readonly partitions: PartitionsByTopic;
}

/** What a partition remembers of one that has written to it. */
export interface ActiveProducer {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  readonly lastSequence: number;
  readonly lastWrittenAt: Date | null;
  /** Where its open transaction begins; null when it has none here. */
  readonly openSinceOffset: number | null;
}

export type HangingTransaction = TopicPartition &
  Pick<ActiveProducer, 'producerId' | 'producerEpoch' | 'coordinatorEpoch'>;

/** Every broker knows the transactions that it coordinates. */
export async function listTransactions(
  cluster: Cluster,
  options: ListTransactionsOptions,
): Promise<ListedTransaction[]> {
  const { states = [], producerIds = [], openForMs, pattern = null, ...times } = options;
  const request = {
    stateFilters: [...states],
    producerIdFilters: [...producerIds],
    transactionalIdPattern: pattern,
    ...(openForMs === undefined ? {} : { durationFilter: openForMs }),
  };
  const ask = async (coordinatorId: number): Promise<ListedTransaction[]> => {
    const answer = await cluster.request(routeTo.broker(coordinatorId), ListTransactions, request, times);
    throwIfError(`Broker ${coordinatorId} cannot list its transactions`, answer.errorCode);
    return answer.transactionStates.map(({ transactionState: state, ...one }) => ({ ...one, state, coordinatorId }));
  };
  const lists = Object.values(await askBrokers(cluster, ask, times));
  return lists.flat().toSorted((one, other) => (one.transactionalId < other.transactionalId ? -1 : 1));
}

export async function describeTransactions(
  cluster: Cluster,
  ids: readonly string[],
  options: AdminOptions,
): Promise<Record<string, TransactionDescription>> {
  const ask = oneByOne(async (id, left) => {
    const request = { transactionalIds: [id] };
    const { transactionStates } = await cluster.request(
      routeTo.transactionCoordinator(id),
      DescribeTransactions,
      request,
      left,
    );
    return transactionStates.map((one) => ({ name: id, errorCode: one.errorCode, result: descriptionOf(one) }));
  });
  return await forEachItem(cluster, { what: 'Cannot describe transaction', names: ids, ask }, options);
}

/** Whoever takes a transactional id fences its producer, and what that had open is aborted. */
export async function fenceProducers(cluster: Cluster, ids: readonly string[], options: AdminOptions): Promise<void> {
  const ask = oneByOne(async (transactionalId, left) => {
    const request = { transactionalId, transactionTimeoutMs: 60_000 };
    const { errorCode } = await cluster.request(
      routeTo.transactionCoordinator(transactionalId),
      InitProducerId,
      request,
      left,
    );
    return [{ name: transactionalId, errorCode, result: undefined }];
  });
  await forEachItem(cluster, { what: 'Cannot fence the producer of', names: ids, ask }, options);
}

export async function describeProducers(
  cluster: Cluster,
  wanted: PartitionsByTopic,
  { brokerId, ...options }: DescribeProducersOptions,
): Promise<Record<string, Record<number, ActiveProducer[]>>> {
  const places = Object.entries(wanted).flatMap(([topic, of]) => of.map((partition) => ({ topic, partition })));
  const asked = places.map(async ({ topic, partition }) => {
    const request = { topics: [{ name: topic, partitionIndexes: [partition] }] };
    const target = brokerId === undefined ? routeTo.leader(topic, partition) : routeTo.broker(brokerId);
    const answer = await cluster.request(target, DescribeProducers, request, options);
    return answer.topics.flatMap(({ partitions }) =>
      partitions.map(({ activeProducers, errorCode, errorMessage }) => {
        const result = { topic, partition, value: activeProducers.map(producerOf) };
        return { name: nameOf(result), errorCode, errorMessage, result };
      }),
    );
  });
  const answers = (await Promise.all(asked)).flat();
  return nested(Object.values(resultsOf('Cannot describe the producers of', answers)));
}

export async function abortTransaction(
  cluster: Cluster,
  hanging: HangingTransaction,
  options: AdminOptions,
): Promise<void> {
  const { topic, partition, producerId, producerEpoch } = hanging;
  const marker = {
    producerId,
    producerEpoch,
    // A partition that has never had a marker of this producer does not know of an epoch.
    coordinatorEpoch: Math.max(0, hanging.coordinatorEpoch),
    transactionResult: false,
    topics: [{ name: topic, partitionIndexes: [partition] }],
  };
  const answer = await cluster.request(
    routeTo.leader(topic, partition),
    WriteTxnMarkers,
    { markers: [marker] },
    options,
  );
  const errorCode = answer.markers[0]?.topics[0]?.partitions[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
  throwIfError(`Cannot abort the transaction in ${nameOf(hanging)}`, errorCode);
}

type AnsweredTransaction = ResponseOf<typeof DescribeTransactions>['transactionStates'][number];

function descriptionOf(answered: AnsweredTransaction): TransactionDescription {
  const { producerId, producerEpoch, topics } = answered;
  return {
    state: answered.transactionState,
    producerId,
    producerEpoch,
    timeoutMs: answered.transactionTimeoutMs,
    startedAt: dateOf(answered.transactionStartTimeMs),
    partitions: Object.fromEntries(topics.map(({ topic, partitions }) => [topic, partitions])),
  };
}

type AnsweredPartition = ResponseOf<typeof DescribeProducers>['topics'][number]['partitions'][number];

function producerOf({
  lastTimestamp,
  currentTxnStartOffset,
  ...same
}: AnsweredPartition['activeProducers'][number]): ActiveProducer {
  const openSinceOffset = currentTxnStartOffset < 0 ? null : currentTxnStartOffset;
  return { ...same, lastWrittenAt: dateOf(lastTimestamp), openSinceOffset };
}

const dateOf = (timestamp: number): Date | null => (timestamp < 0 ? null : new Date(timestamp));
