/**
 * Finds hanging transactions (KIP-664). A transaction hangs if it is open in a partition but unknown to its
 * coordinator. No marker will ever be written, so it blocks `read_committed` consumers of that partition indefinitely.
 */
import { flattenPartitions, partitionsByTopic, type Kafka, type PartitionsByTopic } from '@tidelog/client';
import { transactionTopic } from '@tidelog/base';
import type { KnownTransactions, PartitionProducer } from '@tidelog/operations';

export interface PartitionFilter {
  /** The topic to inspect, or undefined for all topics. */
  readonly topic?: string | undefined;
  readonly partition?: number | undefined;
  /** The broker whose replicas to query, or undefined to query the leaders. */
  readonly brokerId?: number | undefined;
}

/** Returns the producer state of the selected partitions. */
export async function producersOf(kafka: Kafka, wanted: PartitionFilter): Promise<PartitionProducer[]> {
  const { brokerId } = wanted;
  const found = await kafka.admin.describeProducers(await partitionsOf(kafka.admin, wanted), { brokerId });
  return flattenPartitions(found).flatMap(({ value, ...partition }) => value.map((one) => ({ ...partition, ...one })));
}

/** Returns the transactions that the coordinators have for these producer IDs, by transactional ID. */
export async function transactionsOf(kafka: Kafka, producerIds: readonly number[]): Promise<KnownTransactions> {
  if (producerIds.length === 0) return {};
  await checkCoordinators(kafka);
  const listed = await kafka.admin.listTransactions({ producerIds: [...new Set(producerIds)] });
  return await kafka.admin.describeTransactions(listed.map(({ transactionalId }) => transactionalId));
}

/**
 * Throws if a transaction coordinator is offline. Otherwise that coordinator's transactions would be reported as
 * hanging, even though it may still commit them.
 */
async function checkCoordinators({ cluster: { metadata } }: Kafka): Promise<void> {
  await metadata.refresh([transactionTopic]);
  const offline = metadata.topic(transactionTopic)?.partitions.find(({ leaderId }) => leaderId < 0);
  if (offline === undefined) return;
  throw new Error(`cannot detect hanging transactions while ${transactionTopic}-${offline.partition} has no leader`);
}

async function partitionsOf(admin: Kafka['admin'], wanted: PartitionFilter): Promise<PartitionsByTopic> {
  const { topic, partition, brokerId } = wanted;
  const names = topic === undefined ? await admin.listTopics({ internal: true }) : [topic];
  const selected = Object.values(await admin.describeTopics(names)).flatMap(({ name, partitions }) => {
    const chosen = partitions.filter((one) => partition === undefined || one.partition === partition);
    const here = chosen.filter(({ replicas }) => brokerId === undefined || replicas.includes(brokerId));
    return here.map((one) => ({ topic: name, ...one }));
  });
  if (selected.length === 0 && partition !== undefined) {
    throw new Error(`${topic} has no partition ${partition}${brokerId === undefined ? '' : ` on broker ${brokerId}`}`);
  }
  const isQueryable = ({ leaderId }: { readonly leaderId: number }): boolean => brokerId !== undefined || leaderId >= 0;
  const leaderless = selected.filter((one) => !isQueryable(one)).map((one) => `${one.topic}-${one.partition}`);
  if (leaderless.length > 0) {
    console.error(
      `skipping partitions without a leader (use --broker-id to query another replica): ${leaderless.join(', ')}`,
    );
  }
  return partitionsByTopic(selected.filter(isQueryable));
}
