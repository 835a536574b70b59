/**
 * Transactions as partitions see them (KIP-664). One hangs when it is open in a partition and its coordinator does not
 * know of that any more: nobody will write the marker, and readers of committed data wait there for ever.
 */
import {
  flattenPartitions,
  partitionsByTopic,
  type Kafka,
  type PartitionsByTopic,
  type ProducerState,
  type TransactionDescription,
} from '@tidelog/client';
import type { TopicPartition } from '@tidelog/core';

export interface PartitionsWanted {
  /** Without one: every topic. */
  readonly topic?: string | undefined;
  readonly partition?: number | undefined;
  /** What this replica knows; without one the leaders are asked. */
  readonly brokerId?: number | undefined;
}

export type KnownTransactions = Readonly<Record<string, TransactionDescription>>;

export type PartitionProducer = TopicPartition & ProducerState;

const stateTopic = '__transaction_state';

/** The producers that partitions remember. */
export async function producersOf(kafka: Kafka, wanted: PartitionsWanted): Promise<PartitionProducer[]> {
  const { brokerId } = wanted;
  const found = await kafka.admin.describeProducers(await partitionsOf(kafka.admin, wanted), { brokerId });
  return flattenPartitions(found).flatMap(({ value, ...partition }) => value.map((one) => ({ ...partition, ...one })));
}

/** What the coordinators know of the transactions of these producers, and will end, by transactional id. */
export async function transactionsOf(kafka: Kafka, producerIds: readonly number[]): Promise<KnownTransactions> {
  if (producerIds.length === 0) return {};
  await checkCoordinators(kafka);
  const listed = await kafka.admin.listTransactions({ producerIds: [...new Set(producerIds)] });
  return await kafka.admin.describeTransactions(listed.map(({ transactionalId }) => transactionalId));
}

/** A coordinator that is away lists nothing, and may yet commit what would seem to hang. */
async function checkCoordinators({ cluster: { metadata } }: Kafka): Promise<void> {
  await metadata.refresh([stateTopic]);
  const away = metadata.topic(stateTopic)?.partitions.find(({ leaderId }) => leaderId < 0);
  if (away === undefined) return;
  throw new Error(`whether a transaction hangs cannot be told while ${stateTopic}-${away.partition} has no leader`);
}

/** Of what is open in partitions, that which no coordinator will end. */
export function hangingAmong(producers: readonly PartitionProducer[], known: KnownTransactions): PartitionProducer[] {
  const awaited = new Set(
    Object.values(known).flatMap(({ producerId, partitions: topics }) =>
      Object.entries(topics).flatMap(([topic, of]) => of.map((partition) => `${producerId} ${partition} ${topic}`)),
    ),
  );
  return producers.filter(({ producerId, partition, topic, openSinceOffset }) => {
    return openSinceOffset !== null && !awaited.has(`${producerId} ${partition} ${topic}`);
  });
}

async function partitionsOf(admin: Kafka['admin'], wanted: PartitionsWanted): Promise<PartitionsByTopic> {
  const { topic, partition, brokerId } = wanted;
  const names = topic === undefined ? await admin.listTopics({ internal: true }) : [topic];
  const places = Object.values(await admin.describeTopics(names)).flatMap(({ name, partitions }) => {
    const chosen = partitions.filter((one) => partition === undefined || one.partition === partition);
    const here = chosen.filter(({ replicas }) => brokerId === undefined || replicas.includes(brokerId));
    return here.map((one) => ({ topic: name, ...one }));
  });
  if (places.length === 0 && partition !== undefined) {
    throw new Error(`${topic} has no partition ${partition}${brokerId === undefined ? '' : ` on broker ${brokerId}`}`);
  }
  const isAsked = ({ leaderId }: { readonly leaderId: number }): boolean => brokerId !== undefined || leaderId >= 0;
  const leaderless = places.filter((place) => !isAsked(place)).map((place) => `${place.topic}-${place.partition}`);
  if (leaderless.length > 0) {
    console.error(`without a leader, and not asked (--broker-id asks another replica): ${leaderless.join(', ')}`);
  }
  return partitionsByTopic(places.filter(isAsked));
}
