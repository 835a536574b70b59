/**
 * Metrics for open transactions and for the producers that block the last stable offset. Both kinds of series have a
 * `producer_id` label so that they can be joined, because a partition does not know its producers' transactional IDs.
 * Only the oldest few transactions are reported individually.
 */
import type { Clock, Labels, Metrics, Millis } from '@tidelog/base';
import type { LocalReplica } from '../runtime/local-replicas.ts';
import type { TransactionsCore } from './core/transactions-core.ts';

export interface TransactionMetricsDeps {
  readonly metrics: Metrics;
  readonly clock: Clock;
  readonly cores: () => Iterable<TransactionsCore>;
  readonly replicas: { all(): Iterable<LocalReplica> };
  /** transaction.max.timeout.ms */
  readonly maxTimeoutMs: Millis;
}

const maxReported = 10;
/** As in Kafka, a transaction counts as late once it exceeds `transaction.max.timeout.ms` by this margin. */
const lateMs: Millis = 5 * 60_000;

type Aged = readonly [labels: Labels, sinceWall: number];

/** A summary of the producer state of this broker's replicas. */
interface Producers {
  readonly blocking: readonly Aged[];
  readonly count: number;
}

/** How long the producer summary is cached, so that one scrape scans the replicas (possibly 10,000) only once. */
const cacheMs: Millis = 250;

export function exposeTransactions({ metrics, clock, cores, replicas, maxTimeoutMs }: TransactionMetricsDeps): void {
  let known: Producers | undefined;
  let knownAt = -Infinity;
  const producers = (): Producers => {
    const now = clock.monotonic();
    if (known === undefined || now - knownAt > cacheMs) {
      known = producersOf(replicas.all());
      knownAt = now;
    }
    return known;
  };
  const ages = (all: Iterable<Aged>): (readonly [Labels, number])[] => {
    const oldest = Array.from(all).sort(([, one], [, other]) => one - other);
    const now = clock.wall();
    return oldest.slice(0, maxReported).map(([labels, since]) => [labels, Math.max(0, now - since) / 1000]);
  };
  metrics.gaugeOf(
    { name: 'tidelog_transactions_open', help: 'Number of open transactions coordinated by this broker.' },
    () => {
      let count = 0;
      for (const _ of openTransactions(cores())) count++;
      return count;
    },
  );
  metrics.gaugeOf(
    {
      name: 'tidelog_transaction_open_seconds',
      help: `Age of each of the ${maxReported} oldest open transactions.`,
      labels: ['transactional_id', 'producer_id'],
    },
    () => ages(openTransactions(cores())),
  );
  metrics.gaugeOf(
    {
      name: 'tidelog_last_stable_offset_held_seconds',
      help: `Idle time of a producer whose open transaction blocks the last stable offset (top ${maxReported}).`,
      labels: ['topic', 'partition', 'producer_id'],
    },
    () => ages(producers().blocking),
  );
  metrics.gaugeOf(
    {
      name: 'kafka_server_replicamanager_partitionswithlatetransactionscount',
      help: 'Number of leader partitions with a hanging transaction. Run tidelog transactions find-hanging.',
    },
    () => {
      const before = clock.wall() - maxTimeoutMs - lateMs;
      return producers().blocking.filter(([, since]) => since < before).length;
    },
  );
  metrics.gaugeOf(
    { name: 'kafka_server_replicamanager_produceridcount', help: 'Number of producer IDs tracked by local replicas.' },
    () => producers().count,
  );
}

function* openTransactions(cores: Iterable<TransactionsCore>): Generator<Aged> {
  for (const { transactions } of cores) {
    for (const [id, { status, producerId, startedAt }] of transactions) {
      if (status === 'Ongoing') yield [{ transactional_id: id, producer_id: String(producerId) }, startedAt];
    }
  }
}

function producersOf(replicas: Iterable<LocalReplica>): Producers {
  const blocking: Aged[] = [];
  let count = 0;
  for (const { log, role, topic, partition } of replicas) {
    if (log === undefined) continue;
    count += log.producers.size;
    const by = role === 'leader' ? log.producers.oldestOpen : undefined;
    if (by === undefined) continue;
    const labels = { topic, partition: String(partition), producer_id: String(by.producerId) };
    blocking.push([labels, by.lastTimestamp]);
  }
  return { blocking, count };
}
