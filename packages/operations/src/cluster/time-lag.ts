/** Reads consumer lag in time, which the partition leaders compute, and combines the lag of several partitions. */
import { KafkaError, routeTo, type Cluster } from '@tidelog/client';
import type { Millis } from '@tidelog/base';
import { DescribeRecordAges, maxRecordAgesPerRequest } from '@tidelog/protocol';
import type { PartitionLag } from './consumer-lag.ts';

/** A field is undefined if its value is unknown. */
export interface Lag {
  /** The number of records that the group has not finished. */
  readonly lag?: number | undefined;
  /** The age of the oldest of those records. */
  readonly lagMs?: Millis | undefined;
}

const requestTimeoutMs: Millis = 3000;

/** Returns the total of several partitions. It is unknown if any part is, because a partial total hides a backlog. */
export function totalLag(partitions: readonly Lag[]): Lag {
  let records = 0;
  let oldestMs = 0;
  for (const { lag = NaN, lagMs = NaN } of partitions) {
    records += lag;
    oldestMs = Math.max(oldestMs, lagMs);
  }
  return { lag: Number.isNaN(records) ? undefined : records, lagMs: Number.isNaN(oldestMs) ? undefined : oldestMs };
}

/**
 * Returns the lag in time of each position. It makes a single attempt and omits the positions that fail. Apache Kafka
 * does not have the request, so only a lag of 0 is known there.
 */
export async function readTimeLag(
  cluster: Cluster,
  positions: readonly PartitionLag[],
): Promise<ReadonlyMap<PartitionLag, Millis>> {
  const lags = new Map(positions.filter(({ lag }) => lag === 0).map((position) => [position, 0]));
  const readFrom = async (leader: number, pending: PartitionLag[]): Promise<void> => {
    while (pending.length > 0) {
      const part = pending.splice(0, maxRecordAgesPerRequest);
      const records = part.map(({ topic, partition, committed = 0 }) => ({ topic, partition, offset: committed }));
      const route = routeTo.broker(leader);
      const { results } = await cluster.requestOnce(route, DescribeRecordAges, { records }, { requestTimeoutMs });
      for (const [index, position] of part.entries()) {
        const ageMs = results[index]?.ageMs ?? -1;
        if (ageMs >= 0) lags.set(position, ageMs);
      }
    }
  };
  const byLeader = Map.groupBy(
    positions.filter(({ committed, lag = 0 }) => committed !== undefined && lag > 0),
    ({ topic, partition }) => cluster.metadata.image.leaderOf(topic, partition)?.nodeId ?? -1,
  );
  byLeader.delete(-1);
  await Promise.all(Array.from(byLeader, ([leader, led]) => readFrom(leader, led).catch(ignoreKafkaError)));
  return lags;
}

function ignoreKafkaError(error: unknown): void {
  if (!(error instanceof KafkaError)) throw error;
}
