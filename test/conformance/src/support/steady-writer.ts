/** Writes numbers from 0 on, to the partitions of a topic in turn, until it is told to stop: there is always work. */
import type { Kafka, Producer } from '@tidelog/client';

export interface SteadyWriterOptions {
  readonly kafka: Kafka;
  readonly topic: string;
  readonly partitions: number;
  /** Default: the number. */
  readonly textOf?: (number: number) => string;
  /** Between two lots of `atOnce`; longer for readers that do more than read. */
  readonly pauseMs?: number;
}

const atOnce = 300;

export class SteadyWriter {
  /** So many were acknowledged. */
  count = 0;
  readonly #done: Promise<void>;
  #producer: Producer;
  #isStopped = false;

  constructor(options: SteadyWriterOptions) {
    this.#producer = producerOf(options.kafka);
    this.#done = this.#run(options);
  }

  /** Goes on by another client, as an application that was started again with other settings. */
  moveTo(kafka: Kafka): void {
    this.#producer = producerOf(kafka);
  }

  /** How many there are; rejects when one was not written. */
  async stop(): Promise<number> {
    this.#isStopped = true;
    await this.#done;
    return this.count;
  }

  async #run({ topic, partitions, textOf = String, pauseMs = 50 }: SteadyWriterOptions): Promise<void> {
    while (!this.#isStopped) {
      const numbers = Array.from({ length: atOnce }, (_, i) => this.count + i);
      await this.#producer.send(
        topic,
        numbers.map((number) => ({ value: textOf(number), partition: number % partitions })),
      );
      this.count += atOnce;
      await new Promise((done) => void setTimeout(done, pauseMs));
    }
  }
}

function producerOf(kafka: Kafka): Producer {
  return kafka.producer({ lingerMs: 5 });
}

/** What of so many numbers is in each partition, in order. */
export function numbersBy(partitions: number, count: number): number[][] {
  return Array.from({ length: partitions }, (_, partition) =>
    Array.from({ length: Math.ceil((count - partition) / partitions) }, (__, i) => partition + i * partitions),
  );
}

/** What is in each partition of a topic, in order. */
export async function numbersIn(kafka: Kafka, topic: string, partitions: number): Promise<number[][]> {
  const numbers: number[][] = Array.from({ length: partitions }, () => []);
  for await (const { partition, messages } of kafka.consumer({ topics: [topic], stopAtEnd: true }).batches()) {
    for (const { value } of messages) numbers[partition]?.push(Number(String(value)));
  }
  return numbers;
}
