/**
 * Soak test of @tidelog/client, with the duration set by TIDELOG_SOAK_MINUTES. One broker is killed or stopped every
 * minute. No record may be lost, duplicated or stuck, and the client's memory must not grow.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, type Consumer, type Message } from '@tidelog/client';
import { SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { retainedMebibytes } from '../support/retained-memory.ts';
import { startCluster } from '../support/start-cluster.ts';
import { pollOptions } from '../support/timeouts.ts';

const minutes = Number(process.env['TIDELOG_SOAK_MINUTES'] ?? 3);
const partitions = 6;
const sendIntervalMs = 20;
const recordsPerSend = 2 * partitions;
/** Tolerance for variation in garbage collection and Node.js caches. */
const growthMaxMebibytes = 24;

/**
 * Verifies that each partition's values increase by one. After a rebalance, values may repeat but must never be
 * skipped.
 */
class Sequence {
  readonly #next = new Array<number>(partitions).fill(0);
  repeated = 0;
  readonly gaps: string[] = [];

  take({ partition, value }: Message): void {
    const number = Number(value?.toString());
    const next = this.#next[partition] ?? 0;
    if (number > next) this.gaps.push(`partition ${partition} skips from ${next - 1} to ${number}`);
    if (number < next) this.repeated++;
    this.#next[partition] = Math.max(next, number + 1);
  }

  get count(): number {
    return this.#next.reduce((sum, next) => sum + next, 0);
  }
}

class Writer {
  readonly failures: unknown[] = [];
  sent = 0;
  longestMs = 0;
  readonly #sending: Promise<void>;
  #isStopped = false;

  constructor(kafka: Kafka) {
    this.#sending = this.#send(kafka.producer({ lingerMs: 5 }));
  }

  async finish(): Promise<void> {
    this.#isStopped = true;
    await this.#sending;
  }

  async #send(producer: ReturnType<Kafka['producer']>): Promise<void> {
    while (!this.#isStopped) {
      const from = performance.now();
      const records = Array.from({ length: recordsPerSend }, () => {
        const number = this.sent++;
        return { partition: number % partitions, value: String(Math.floor(number / partitions)) };
      });
      producer.send('soak', records).then(
        () => (this.longestMs = Math.max(this.longestMs, performance.now() - from)),
        (error) => this.failures.push(error),
      );
      await sleep(sendIntervalMs);
    }
    await producer.flush();
  }
}

test(
  'the client survives repeated broker failures without data loss or memory growth',
  { timeout: (minutes + 20) * 60_000 },
  async () => {
    const random = new SeededRandom(8);
    await using cluster = await startCluster({ brokers: 3, settings: { 'min.insync.replicas': 2 } });
    await using kafka = new Kafka(cluster.bootstrap);
    await kafka.admin.createTopics({ soak: { partitions } });
    const writer = new Writer(kafka);
    const read = new Sequence();
    const members = [1, 2].map(() => kafka.consumer({ group: 'readers', topics: ['soak'] }));
    const running = members.map(async (member: Consumer) => await member.run((message: Message) => read.take(message)));

    let initialRetained = 0;
    for (let minute = 0; minute < minutes; minute++) {
      const node = cluster.node(1 + random.below(3));
      const signal = minute % 2 === 0 ? 'SIGKILL' : 'SIGTERM';
      await node.signal(signal);
      await sleep(random.below(10_000));
      node.spawn();
      await node.ready();
      await sleep(60_000 - random.below(10_000));
      const retained = retainedMebibytes();
      if (minute === 0) initialRetained = retained;
      const { sent, longestMs } = writer;
      const reading = `${read.count} consumed, ${read.repeated} redelivered`;
      const state = `${retained.toFixed(1)} MiB retained, slowest send ${Math.round(longestMs)} ms`;
      console.log(`minute ${minute + 1}, ${signal}: ${sent} sent, ${reading}; ${state}`);
    }
    await writer.finish();
    expect(writer.failures).toEqual([]);
    await expect.poll(() => read.count, pollOptions).toBe(writer.sent);
    expect(read.gaps).toEqual([]);
    expect(retainedMebibytes() - initialRetained).toBeLessThan(growthMaxMebibytes);
    await Promise.all(members.map(async (member) => await member.close()));
    await Promise.all(running);

    const written = new Sequence();
    for await (const { messages } of kafka.consumer({ topics: ['soak'], stopAtEnd: true }).batches()) {
      for (const message of messages) written.take(message);
    }
    expect(written).toMatchObject({ count: writer.sent, repeated: 0, gaps: [] });
  },
);
