/** Test helpers for share consumers and queues. */
import { createNodeWorld, Deadlines, silentLogger, type Timers } from '@tidelog/base';
import { vi } from 'vitest';
import { Kafka, type KafkaOptions } from '../index.ts';
import type { SharedCluster } from './shared-cluster.ts';

/** The broker settings that let Apache Kafka start share groups as quickly as a test cluster does. */
export const quickShareGroups = {
  'group.share.heartbeat.interval.ms': 200,
  'group.share.min.heartbeat.interval.ms': 10,
  'group.share.assignment.interval.ms': 0,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  'share.coordinator.state.topic.num.partitions': 1,
};

/** True if TIDELOG_TEST_BROKER=kafka has substituted Apache Kafka for the test cluster. */
export const isApacheKafka = ({ servers }: SharedCluster): boolean => !('clock' in servers);

/** Retries an assertion until it passes. Unlike `expect.poll`, it also works in concurrent tests. */
export const eventually = (check: () => unknown): Promise<unknown> =>
  vi.waitFor(check, { timeout: 60_000, interval: 10 });

/** Creates a topic with the values 0, 1, ... and a share group of the same name that starts at the beginning. */
export async function sharedTopic(
  kafka: Kafka,
  name: string,
  { count, partitions = 1 }: { readonly count: number; readonly partitions?: number },
): Promise<{ group: string; topics: string[] }> {
  await kafka.admin.alterConfig({ group: name }, { 'share.auto.offset.reset': 'earliest' });
  await kafka.admin.createTopics({ [name]: { partitions } });
  await using producer = kafka.producer();
  const records = Array.from({ length: count }, (_, i) => ({ value: String(i), partition: i % partitions }));
  await producer.send(name, records);
  return { group: name, topics: [name] };
}

/** Creates a silent client. `skip` moves its monotonic clock and its timers forward, as a blocked event loop would. */
export function skippingClient(options: KafkaOptions): Kafka & { readonly skip: (ms: number) => void } {
  const real = createNodeWorld();
  let skippedMs = 0;
  const clock = { wall: () => real.clock.wall(), monotonic: () => real.clock.monotonic() + skippedMs };
  const deadlines = new Deadlines({ clock, timers: real.timers });
  const timers: Timers = {
    endOfTurn: (callback) => real.timers.endOfTurn(callback),
    after(delayMs, callback) {
      const deadline = deadlines.after(delayMs, callback);
      return { cancel: () => deadlines.cancel(deadline) };
    },
  };
  const world = { ...real, clock, timers };
  const kafka = new Kafka({ logger: silentLogger, requestTimeoutMs: 600_000, ...options, world });
  const skip = (ms: number): void => {
    // An immediate deadline makes the shared timer fire, which runs all that have become due.
    deadlines.after(0, () => undefined);
    skippedMs += ms;
  };
  return Object.assign(kafka, { skip });
}
