/** The applications and the operator of a mirror's source. Their links never fail, but their brokers do. */
import { hasCode, KafkaError, nestPartitions, partitionName } from '@tidelog/client';
import type { Kafka, Producer, Transaction } from '@tidelog/client';
import { must, sleep, type Millis, type SeededRandom, type TopicPartition } from '@tidelog/base';
import { compactedTopic, type CopyHistory, type StoredRecord } from './copy-history.ts';
import { oneOf, type Scenario } from './scenario.ts';

/** This group only advances. It can move to the target before the cutover. */
export const movingGroup = 'moving';
/** This group is often reset to an earlier offset. */
const resettingGroup = 'resetting';
export const groups = [movingGroup, resettingGroup];
export const allTopics = ['events', 'audit', compactedTopic, 'added'];

const compaction = { 'cleanup.policy': 'compact', 'segment.ms': 500, 'min.cleanable.dirty.ratio': 0.01 };
/** The mirror passes a batch with such a value through without encoding it again. */
const largeValueBytes = 66_000;

class DeliberateAbort extends Error {}

export class SourceWorkload {
  readonly #kafka: Kafka;
  readonly #history: CopyHistory;
  readonly #scenario: Scenario;
  readonly #random: SeededRandom;
  readonly #plain: Producer;
  readonly #transactional: Producer;
  readonly #partitions: TopicPartition[] = [];
  /** The offset after the last acknowledged record of each partition. */
  readonly #ends = new Map<string, TopicPartition & { readonly end: number }>();
  #groups = groups;
  #lastCommit: Promise<unknown> = Promise.resolve();
  #count = 0;
  /** The partition whose records are deleted. The way back uses another one, so that each side lacks some records. */
  #trimmed = 'events-0';
  /** The lowest offset of events-0 to which a group is reset. */
  #resetFloor = 0;

  constructor(kafka: Kafka, history: CopyHistory, scenario: Scenario, random: SeededRandom) {
    this.#kafka = kafka;
    this.#history = history;
    this.#scenario = scenario;
    this.#random = random;
    this.#plain = kafka.producer({ compression: 'none' });
    this.#transactional = kafka.producer({ transactionalId: 'writer', compression: oneOf(random, ['none', 'gzip']) });
  }

  get topics(): string[] {
    return [...new Set(this.#partitions.map(({ topic }) => topic))];
  }

  /** Uses the topics that exist, or creates the first ones. Then writes a backlog. */
  async prepare(existing: readonly string[]): Promise<void> {
    for (const [topic, { partitions }] of Object.entries(await this.#kafka.admin.describeTopics(existing)))
      this.#partitions.push(...partitions.map(({ partition }) => ({ topic, partition })));
    if (existing.length === 0) {
      await this.#addPartitions('events', 1 + this.#random.below(2));
      await this.#addPartitions(this.#scenario.hasLateRequests ? 'audit' : compactedTopic, 1);
    }
    await this.burst();
    if (existing.length > 0) this.#trimmed = 'events-1';
    else if (this.#random.next() < 0.3) await this.#deleteRecords();
  }

  /** Keeps the groups after the records that the old cluster may have deleted. A cutover rightly requires that. */
  async skipDeletedRecords(): Promise<void> {
    const { admin } = this.#kafka;
    const ends = await admin.listOffsets({ events: { 0: 'latest' } });
    this.#resetFloor = must(ends['events']?.[0]);
    for (const group of groups) await admin.alterConsumerGroupOffsets(group, ends);
  }

  /** Writes a few records, and commits offsets. */
  async burst(): Promise<void> {
    await Promise.all([this.write(), this.#transact()]);
    await this.#commitOffsets();
  }

  /** Resolves when the time has passed and the last operations have ended. */
  async run(durationMs: Millis): Promise<void> {
    const { world } = this.#kafka.cluster;
    const endsAt = world.clock.monotonic() + durationMs;
    const repeat = async (meanMs: Millis, step: () => Promise<unknown>): Promise<void> => {
      for (;;) {
        const delayMs = 2 * meanMs * this.#random.next();
        if (world.clock.monotonic() + delayMs > endsAt) return;
        await sleep(world, delayMs);
        await step();
      }
    };
    await Promise.all([
      repeat(400, () => this.write()),
      repeat(1000, () => this.#transact()),
      repeat(1000, () => (this.#lastCommit = this.#commitOffsets())),
      repeat(6000, () => this.#addPartitions(oneOf(this.#random, ['events', 'added']), 1)),
      this.#scenario.hasLateRequests ? undefined : repeat(2500, () => this.#deleteRecords()),
    ]);
  }

  async write(): Promise<void> {
    this.#history.onCommitted(await this.#send(this.#plain));
  }

  async stopMovingGroup(): Promise<void> {
    this.#groups = [resettingGroup];
    await this.#lastCommit;
  }

  async #transact(): Promise<void> {
    try {
      const records = await this.#transactional.transaction(async (transaction) => {
        const sent = await Promise.all([this.#send(transaction), this.#send(transaction)]);
        await sleep(this.#kafka.cluster.world, 1000 * this.#random.next() ** 3);
        if (this.#random.next() < 0.3) throw new DeliberateAbort();
        return sent.flat();
      });
      this.#history.onCommitted(records);
    } catch (error) {
      const isAborted = error instanceof KafkaError && !error.fatal && error.code !== 'COMMIT_UNKNOWN';
      if (!isAborted && !(error instanceof DeliberateAbort)) throw error;
    }
  }

  async #send(sender: Pick<Transaction, 'send'>): Promise<StoredRecord[]> {
    const random = this.#random;
    const { topic, partition } = oneOf(random, this.#partitions);
    const now = this.#kafka.cluster.world.clock.wall() - this.#scenario.recordAgeMs;
    const records = Array.from({ length: 1 + random.below(6) }, () => {
      const id = `${this.#history.name}${++this.#count}`;
      const isLarge = sender === this.#plain && random.next() < 0.02;
      const value = random.next() < 0.1 ? null : id.padEnd(isLarge ? largeValueBytes : random.below(100), '.');
      const key = random.next() < 0.3 ? id : `k${random.below(3)}`;
      return { id, partition, key, value, timestamp: now - random.below(50), headers: { id } };
    });
    const results = await sender.send(topic, records);
    const name = partitionName({ topic, partition });
    const end = Math.max(must(results.at(-1)).offset + 1, this.#ends.get(name)?.end ?? 0);
    this.#ends.set(name, { topic, partition, end });
    return records.map((record, at) => ({ ...record, topic, site: undefined, offset: must(results[at]).offset }));
  }

  /** An offset can be that of a marker, or of an aborted or removed record. */
  async #commitOffsets(): Promise<void> {
    const random = this.#random;
    if (this.#scenario.merge) return;
    for (const group of this.#groups) {
      const chosen = [...this.#ends.values()].filter(() => random.next() < 0.6);
      const floorOf = (one: TopicPartition): number => (partitionName(one) === 'events-0' ? this.#resetFloor : 0);
      const offsets = nestPartitions(chosen, (one) => ({
        offset: group === movingGroup ? one.end : Math.max(floorOf(one), random.below(one.end + 1)),
        metadata: `${this.#history.name}${++this.#count}`,
      }));
      if (chosen.length > 0) await this.#kafka.admin.alterConsumerGroupOffsets(group, offsets);
    }
  }

  async #deleteRecords(): Promise<void> {
    const chosen = [...this.#ends.values()].filter((one) => partitionName(one) === this.#trimmed);
    for (const { topic, partition, end } of chosen) {
      const offset = Math.max(0, end - this.#random.below(8));
      this.#history.beforeDeletion({ topic, partition }, offset);
      // The high watermark of a new leader can still be below the offset.
      await this.#kafka.admin.deleteRecords({ [topic]: { [partition]: offset } }).catch((error: unknown) => {
        if (!hasCode(error, 'OFFSET_OUT_OF_RANGE')) throw error;
      });
    }
  }

  async #addPartitions(topic: string, count: number): Promise<void> {
    const { admin, cluster } = this.#kafka;
    const first = this.#partitions.filter((one) => one.topic === topic).length;
    const partitions = first + count;
    const config = topic === compactedTopic ? compaction : {};
    try {
      if (first === 0) await admin.createTopics({ [topic]: { partitions, config } });
      else await admin.createPartitions({ [topic]: partitions });
    } catch (error) {
      // Too few brokers are up, or an earlier attempt has succeeded.
      if (hasCode(error, 'INVALID_REPLICATION_FACTOR')) return;
      if (!hasCode(error, 'TOPIC_ALREADY_EXISTS') && !hasCode(error, 'INVALID_PARTITIONS')) throw error;
    }
    while (cluster.metadata.topic(topic)?.partitions.length !== partitions) {
      await sleep(cluster.world, 100);
      await cluster.connect({ topics: [topic] });
    }
    for (let partition = first; partition < partitions; partition++) this.#partitions.push({ topic, partition });
  }
}
