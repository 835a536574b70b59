/**
 * Who has transactions open, and whom the readers of committed data wait for. Partitions know producers by their ids,
 * and only coordinators know the transactional ids, so both tell the producer id. Of many, the oldest few are named.
 */
import type { Clock, Labels, Metrics, Millis } from '@tidelog/core';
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

const named = 10;
/** So much longer than any transaction may take, as Apache Kafka has it. */
const lateMs: Millis = 5 * 60_000;

type Aged = readonly [labels: Labels, sinceWall: number];

/** What the replicas here know of producers. */
interface Producers {
  readonly heldBack: readonly Aged[];
  readonly count: number;
}

/** There may be ten thousand replicas, so they are gone through once for all that a scrape reads off them. */
const keptMs: Millis = 250;

export function exposeTransactions({ metrics, clock, cores, replicas, maxTimeoutMs }: TransactionMetricsDeps): void {
  let known: Producers | undefined;
  let knownAt = -Infinity;
  const producers = (): Producers => {
    const now = clock.monotonic();
    if (known === undefined || now - knownAt > keptMs) [known, knownAt] = [producersOf(replicas.all()), now];
    return known;
  };
  const ages = (all: Iterable<Aged>): (readonly [Labels, number])[] => {
    const oldest = Array.from(all).sort(([, one], [, other]) => one - other);
    const now = clock.wall();
    return oldest.slice(0, named).map(([labels, since]) => [labels, Math.max(0, now - since) / 1000]);
  };
  metrics.gaugeOf(
    { name: 'tidelog_transactions_open', help: 'Open transactions that this broker coordinates.' },
    () => {
      let count = 0;
      for (const _ of openTransactions(cores())) count++;
      return count;
    },
  );
  metrics.gaugeOf(
    {
      name: 'tidelog_transaction_open_seconds',
      help: `How long the ${named} oldest of them are open.`,
      labels: ['transactional_id', 'producer_id'],
    },
    () => ages(openTransactions(cores())),
  );
  metrics.gaugeOf(
    {
      name: 'tidelog_last_stable_offset_held_seconds',
      help: `How long a producer is silent whose transaction readers of a partition wait for; the ${named} longest.`,
      labels: ['topic', 'partition', 'producer_id'],
    },
    () => ages(producers().heldBack),
  );
  metrics.gaugeOf(
    {
      name: 'kafka_server_replicamanager_partitionswithlatetransactionscount',
      help: 'Led partitions with a transaction that should be over: see tidelog transactions find-hanging.',
    },
    () => {
      const before = clock.wall() - maxTimeoutMs - lateMs;
      return producers().heldBack.filter(([, since]) => since < before).length;
    },
  );
  metrics.gaugeOf(
    { name: 'kafka_server_replicamanager_produceridcount', help: 'Producers that the replicas here remember.' },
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
  const heldBack: Aged[] = [];
  let count = 0;
  for (const { log, role, topic, partition } of replicas) {
    if (log === undefined) continue;
    count += log.producerCount;
    const by = role === 'leader' ? log.oldestOpenTransaction : undefined;
    if (by === undefined) continue;
    const labels = { topic, partition: String(partition), producer_id: String(by.producerId) };
    heldBack.push([labels, by.lastTimestamp]);
  }
  return { heldBack, count };
}
