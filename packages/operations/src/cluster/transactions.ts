/** Finds the open transactions, by comparing the state of the coordinators with that of the partitions (KIP-664). */
import {
  flattenPartitions,
  partitionName,
  partitionsByTopic,
  settle,
  type Admin,
  type Kafka,
  type TransactionDescription,
} from '@tidelog/client';
import { transactionTopic, type TopicPartition } from '@tidelog/base';
import type { OpenTransaction, TransactionPartition, TransactionsView } from '../views/transactions.ts';
import { hangingAmong, type KnownTransactions, type PartitionProducer } from './core/hanging-transactions.ts';
import { readOffsets } from './offsets.ts';
import { partitionsOfTopic } from './topics.ts';

export interface OpenTransactions {
  readonly known: KnownTransactions;
  /** The open transactions as the partition leaders report them. */
  readonly producers: readonly PartitionProducer[];
  /** The producers that no coordinator reports. They are hanging if all coordinators are available. */
  readonly unmatched: readonly PartitionProducer[];
  readonly areCoordinatorsAvailable: boolean;
  /** The high watermarks by partition name. */
  readonly ends: ReadonlyMap<string, number>;
  readonly unavailable: readonly TopicPartition[];
}

/** The permissions that DescribeTransactions and DescribeProducers require. */
export interface TransactionVisibility {
  readonly canDescribeId: (transactionalId: string) => boolean;
  readonly canDescribeTopic: (topic: string) => boolean;
  readonly canReadTopic: (topic: string) => boolean;
}

const openStates = ['Ongoing', 'PrepareCommit', 'PrepareAbort', 'PrepareEpochFence'];
const singleAttempt = { retry: false, timeoutMs: 3000 };
const maxShown = 200;

export async function readOpenTransactions({ admin, cluster }: Kafka): Promise<OpenTransactions> {
  await cluster.metadata.refreshAll();
  const { topics } = cluster.metadata.image;
  const partitions = [...topics.values()].flatMap(partitionsOfTopic);
  const ends = await readOffsets(admin, partitions, 'latest');
  const stable = await readOffsets(admin, partitions, 'latest', 'read_committed');
  const gaps = partitions.map((one) => (ends.get(partitionName(one)) ?? NaN) - (stable.get(partitionName(one)) ?? NaN));
  const blocked = partitions.filter((_, index) => (gaps[index] ?? 0) > 0);
  const { producers, failures } = await readOpenProducers(admin, blocked);
  const listed = await settle(admin.listTransactions({ states: openStates, ...singleAttempt }));
  const ids = listed.results.map(({ transactionalId }) => transactionalId);
  const { results: known, failures: undescribed } = await settle(admin.describeTransactions(ids, singleAttempt));
  const areCoordinatorsAvailable =
    Object.keys({ ...listed.failures, ...undescribed }).length === 0 &&
    (topics.get(transactionTopic)?.partitions.every(({ leaderId }) => leaderId >= 0) ?? true);
  // A transaction can end between the requests. It is unmatched only if it was open both before and after them.
  const suspects = hangingAmong(producers, known);
  const stillOpen = new Set((await readOpenProducers(admin, suspects)).producers.map(identityOf));
  const unmatched = suspects.filter((one) => stillOpen.has(identityOf(one)));
  const unavailable = partitions.filter((one, index) => Number.isNaN(gaps[index]) || partitionName(one) in failures);
  return { known, producers, unmatched, areCoordinatorsAvailable, ends, unavailable };
}

async function readOpenProducers(admin: Admin, partitions: readonly TopicPartition[]) {
  const distinct = new Map(partitions.map((one) => [partitionName(one), one]));
  const wanted = partitionsByTopic([...distinct.values()]);
  const { results, failures } = await settle(admin.describeProducers(wanted, singleAttempt));
  const producers = flattenPartitions(results).flatMap(({ value, ...partition }) =>
    value.flatMap((one): PartitionProducer[] => (one.openSinceOffset === null ? [] : [{ ...partition, ...one }])),
  );
  return { producers, failures };
}

function identityOf(producer: PartitionProducer): string {
  return `${partitionName(producer)} ${producer.producerId} ${producer.openSinceOffset}`;
}

/** Identifies the ongoing transaction of a transactional ID, or returns undefined if it has none. */
export function ongoingTransactionOf({
  state,
  producerId,
  producerEpoch,
  startedAt,
}: TransactionDescription): string | undefined {
  return state === 'Ongoing' ? `${producerId}-${producerEpoch}-${startedAt?.getTime()}` : undefined;
}

export function transactionsView(found: OpenTransactions, viewer: TransactionVisibility): TransactionsView {
  const { known, producers, unmatched, areCoordinatorsAvailable, ends, unavailable } = found;
  const starts = new Map(producers.map((one) => [`${partitionName(one)} ${one.producerId}`, one.openSinceOffset]));
  const partitionView = (producerId: number, { topic, partition }: TopicPartition): TransactionPartition => {
    const name = partitionName({ topic, partition });
    const firstOffset = starts.get(`${name} ${producerId}`) ?? undefined;
    if (firstOffset === undefined || !viewer.canReadTopic(topic)) return { topic, partition };
    return { topic, partition, firstOffset, blockedOffsets: Math.max(0, (ends.get(name) ?? 0) - firstOffset) };
  };
  const ageOf = (time: Date | null): number | undefined =>
    time ? Math.max(0, Date.now() - time.getTime()) : undefined;
  const tracked = Object.entries(known)
    .filter(([id, { state }]) => openStates.includes(state) && viewer.canDescribeId(id))
    .map(([transactionalId, description]): OpenTransaction => {
      const { producerId, state, startedAt, timeoutMs, partitions: byTopic } = description;
      const transaction = ongoingTransactionOf(description);
      const partitions = Object.entries(byTopic)
        .filter(([topic]) => viewer.canDescribeTopic(topic))
        .flatMap(([topic, numbers]) => numbers.map((partition) => partitionView(producerId, { topic, partition })));
      return { transactionalId, producerId, transaction, state, ageMs: ageOf(startedAt), timeoutMs, partitions };
    });
  const untracked = unmatched
    .filter(({ topic }) => viewer.canReadTopic(topic))
    .map((one): OpenTransaction => {
      const { producerId, lastWrittenAt } = one;
      const state = areCoordinatorsAvailable ? 'Hanging' : 'Unknown';
      return { producerId, state, ageMs: ageOf(lastWrittenAt), partitions: [partitionView(producerId, one)] };
    });
  const open = [untracked, tracked].flatMap((list) => list.toSorted((a, b) => (b.ageMs ?? 0) - (a.ageMs ?? 0)));
  return {
    open: open.slice(0, maxShown),
    omitted: Math.max(0, open.length - maxShown),
    isRestricted: !viewer.canDescribeId('*'),
    areCoordinatorsAvailable,
    unavailablePartitions: unavailable.filter(({ topic }) => viewer.canDescribeTopic(topic)).length,
  };
}
