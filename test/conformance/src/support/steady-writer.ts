/** Continuously produces the numbers 0, 1, 2, ... round-robin to a topic's partitions until it is stopped. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kafka, Producer, ProducerOptions } from '@tidelog/client';

export interface SteadyWriterOptions {
  readonly kafka: Kafka;
  readonly topic: string;
  readonly partitions: number;
  /** Converts a number to the record value. Defaults to `String`. */
  readonly textOf?: (number: number) => string;
  /** The number of records in each send, 300 by default. */
  readonly atOnce?: number;
  /** Delay between batches, 50 ms by default. Increase it for slow consumers. */
  readonly pauseMs?: number;
  /** The longest outage that the writer outlasts. Defaults to that of the producer. */
  readonly deliveryTimeoutMs?: number;
}

export class SteadyWriter {
  /** Number of acknowledged records. */
  count = 0;
  readonly #done: Promise<void>;
  readonly #producerOptions: ProducerOptions;
  #producer: Producer;
  #isStopped = false;
  #sentAt: number | undefined;
  #longestStallMs = 0;

  constructor(options: SteadyWriterOptions) {
    this.#producerOptions = { lingerMs: 5, deliveryTimeoutMs: options.deliveryTimeoutMs };
    this.#producer = options.kafka.producer(this.#producerOptions);
    this.#done = this.#run(options);
  }

  /** Switches to another client, like an application that is restarted with new settings. */
  moveTo(kafka: Kafka): void {
    this.#producer = kafka.producer(this.#producerOptions);
  }

  /** Returns the longest wait for an acknowledgment since the previous call, including a wait that has not ended. */
  takeLongestStallMs(): number {
    const longest = Math.max(this.#longestStallMs, performance.now() - (this.#sentAt ?? Infinity));
    this.#longestStallMs = 0;
    return Math.round(longest);
  }

  /** Stops producing and returns the number of records written. Rejects if any send failed. */
  async stop(): Promise<number> {
    this.#isStopped = true;
    await this.#done;
    return this.count;
  }

  async #run({ topic, partitions, textOf = String, atOnce = 300, pauseMs = 50 }: SteadyWriterOptions): Promise<void> {
    while (!this.#isStopped) {
      const numbers = Array.from({ length: atOnce }, (_, i) => this.count + i);
      this.#sentAt = performance.now();
      await this.#producer.send(
        topic,
        numbers.map((number) => ({ value: textOf(number), partition: number % partitions })),
      );
      this.#longestStallMs = Math.max(this.#longestStallMs, performance.now() - this.#sentAt);
      this.#sentAt = undefined;
      this.count += atOnce;
      await sleep(pauseMs);
    }
  }
}

/** Returns the expected content of each partition after `count` numbers were written. */
export function numbersBy(partitions: number, count: number): number[][] {
  return Array.from({ length: partitions }, (_, partition) =>
    Array.from({ length: Math.ceil((count - partition) / partitions) }, (__, i) => partition + i * partitions),
  );
}

/** Consumes a topic and returns the numbers in each partition, in order. */
export async function numbersIn(kafka: Kafka, topic: string, partitions: number): Promise<number[][]> {
  const numbers: number[][] = Array.from({ length: partitions }, () => []);
  for await (const { partition, messages } of kafka.consumer({ topics: [topic], stopAtEnd: true }).batches()) {
    for (const { value } of messages) numbers[partition]?.push(Number(String(value)));
  }
  return numbers;
}
