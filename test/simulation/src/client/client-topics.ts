/** The topics of the client workload, and the records that were sent to them. */
import { isDeepStrictEqual } from 'node:util';
import type { Message } from '@tidelog/client';
import { must, type TopicPartition } from '@tidelog/base';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { PartitionHistory, type Sent } from '../oracle/partition-history.ts';
import { Violation } from '../violation.ts';
import { nameOf } from '../workload/record-name.ts';

/** A topic with a low max.message.bytes, which makes the producer split batches. */
export const narrowTopic = 'client-narrow';
export const narrowTopicBytes = 3000;
export const wideTopic = 'client-wide';
export const partitionCounts: Readonly<Record<string, number>> = { [narrowTopic]: 2, [wideTopic]: 1 };

export interface ClientRecord extends TopicPartition {
  readonly name: string;
  readonly key: string | null;
  readonly value: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly timestamp: number;
}

/** Adds to `PartitionHistory` the records' content, the outcomes without an offset, and the group's progress. */
export class ClientPartition {
  readonly history: PartitionHistory;
  readonly #cluster: SimCluster;
  readonly #records = new Map<string, ClientRecord>();
  readonly #flushed: string[] = [];
  readonly #rejected: string[] = [];
  readonly #processed = new Set<number>();
  #firstUnprocessed = 0;

  constructor(cluster: SimCluster, topic: string, partition: number) {
    this.#cluster = cluster;
    this.history = new PartitionHistory(cluster, topic, partition);
  }

  /** The first offset that no member of the group has ever processed. */
  get firstUnprocessed(): number {
    return this.#firstUnprocessed;
  }

  onSent(record: ClientRecord, sent: Sent): void {
    this.#records.set(record.name, record);
    this.history.onSent(record.name, sent);
  }

  /** Records that `flush` has confirmed a record from `enqueue`. */
  onFlushed({ name }: ClientRecord): void {
    this.#flushed.push(name);
  }

  /** Records a failure which promises that the record was not written. */
  onRejected({ name }: ClientRecord): void {
    this.#rejected.push(name);
  }

  onDelivered({ topic, partition, offset, key, value, headers, timestamp }: Message): void {
    const name = nameOf(value);
    try {
      this.history.onSeen(offset, name);
      const content = { key: key?.toString() ?? null, value: String(value), headers: { ...headers.toJSON() } };
      if (!isDeepStrictEqual({ name, topic, partition, timestamp, ...content }, this.#records.get(name))) {
        throw new Violation('record changed', `${name} at offset ${offset} differs from the record that was sent`);
      }
    } catch (violation) {
      // The consumer would treat an exception as a failure of its handler.
      this.#cluster.fail(violation);
    }
  }

  isProcessed(offset: number): boolean {
    return this.#processed.has(offset);
  }

  onProcessed(offset: number): void {
    this.#processed.add(offset);
    while (this.#processed.has(this.#firstUnprocessed)) this.#firstUnprocessed++;
  }

  /** Compares the final content of the log with everything that the clients observed. */
  check(log: ReadonlyMap<number, string>): void {
    this.history.check(log);
    const stored = new Set(log.values());
    const lost = this.#flushed.find((name) => !stored.has(name));
    if (lost) throw new Violation('acknowledged record lost', `${lost} was flushed, but is not in the log`);
    const written = this.#rejected.find((name) => stored.has(name));
    if (written) throw new Violation('rejected record written', `${written} was rejected, but is in the log`);
  }
}

export class ClientTopics {
  /** The partitions, by `<topic>-<partition>`. */
  readonly partitions = new Map<string, ClientPartition>();

  constructor(cluster: SimCluster) {
    for (const [topic, count] of Object.entries(partitionCounts)) {
      for (let i = 0; i < count; i++) this.partitions.set(`${topic}-${i}`, new ClientPartition(cluster, topic, i));
    }
  }

  get({ topic, partition }: TopicPartition): ClientPartition {
    return must(this.partitions.get(`${topic}-${partition}`));
  }
}
