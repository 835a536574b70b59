/** A client and a continuous producer for measuring how long writes stall when nodes fail. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import type { ProcessCluster } from '@tidelog/harness';

/** Creates a client that retries every few milliseconds, so that its backoff does not distort the measurement. */
export function clientOf({ nodes }: ProcessCluster): Kafka {
  const brokers = nodes.map(({ port }) => `127.0.0.1:${port}`);
  return new Kafka({ brokers, clientId: 'bench', requestTimeoutMs: 5000, retryBackoffMs: 5, retryBackoffMaxMs: 10 });
}

/** Produces one record at a time with acks=all and records the time of each acknowledgment. */
export class SteadyProducer {
  readonly acknowledgedAt: number[] = [];
  readonly #done: Promise<void>;
  #stopped = false;

  constructor(kafka: Kafka, topic: string) {
    this.#done = this.#run(kafka, topic);
  }

  /** Returns the longest interval without an acknowledgment between `from` and now, in milliseconds. */
  longestGapSince(from: number): number {
    const after = this.acknowledgedAt.filter((at) => at >= from);
    const before = this.acknowledgedAt.findLast((at) => at < from) ?? from;
    let gap = 0;
    let last = before;
    for (const at of [...after, performance.now()]) {
      gap = Math.max(gap, at - last);
      last = at;
    }
    return gap;
  }

  /** Waits for `count` more acknowledgments. */
  async more(count: number): Promise<void> {
    const until = this.acknowledgedAt.length + count;
    while (this.acknowledgedAt.length < until) await sleep(5);
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#done;
  }

  async #run(kafka: Kafka, topic: string): Promise<void> {
    await using producer = kafka.producer();
    const value = Buffer.alloc(100, 'x');
    while (!this.#stopped) {
      await producer.send(topic, { value });
      this.acknowledgedAt.push(performance.now());
      await sleep(2);
    }
  }
}
