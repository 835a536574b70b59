/** Checks that `@tidelog/client` follows leader changes with its default settings. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, type Producer } from '@tidelog/client';
import { Outage } from '../outage.ts';

const sendIntervalMs = 1000;

interface DefaultClientOptions {
  readonly bootstrap: string;
  readonly topic: string;
  readonly partitions: number;
}

/** Writes to every partition every second, with at most one pending record per partition. */
export class DefaultClient implements AsyncDisposable {
  readonly outage: Outage;
  readonly #kafka: Kafka;
  #isClosed = false;

  constructor({ bootstrap, topic, partitions }: DefaultClientOptions) {
    this.outage = new Outage(partitions);
    this.outage.begin(performance.now());
    this.#kafka = new Kafka(bootstrap);
    const producer = this.#kafka.producer();
    for (let partition = 0; partition < partitions; partition++) void this.#write(producer, topic, partition);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    await this.#kafka.close();
  }

  async #write(producer: Producer, topic: string, partition: number): Promise<void> {
    while (!this.#isClosed) {
      await producer.send(topic, { partition, value: 'x' }).then(
        () => this.outage.acknowledged(partition, performance.now()),
        (error: unknown) => console.error(`  @tidelog/client failed to write to partition ${partition}:`, error),
      );
      // The partitions send at the same time, so that they share requests.
      await sleep(sendIntervalMs - (performance.now() % sendIntervalMs));
    }
  }
}
