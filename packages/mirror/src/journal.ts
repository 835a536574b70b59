/**
 * A mirror's state, as JSON values in a compacted topic. The journal is written in transactions, so that its entries
 * are consistent and only the newest process can change them. It is on the target, or on the source with `--merge`.
 */
import { hasCode, KafkaError, type Kafka, type Producer, type Topic } from '@tidelog/client';
import { unknownFormat, type Millis, type Uuid } from '@tidelog/core';
import { MirroredPartition, type Checkpoint, type TopicIdPartition } from './core/mirrored-partition.ts';
import type { CommitHistory } from './core/offset-commits.ts';
import { OffsetMap } from './core/offset-map.ts';
import type { Problem } from './core/problems.ts';
import type { MirrorOptions } from './options.ts';
import { PartitionReader } from './partition-reader.ts';

export const journalPrefix = '_tidelog_mirror_';
const config = { 'cleanup.policy': 'compact', 'segment.bytes': 2 * 1024 * 1024, 'delete.retention.ms': 600_000 };
const version = 1;

interface Entries {
  version: number;
  /** The process that has claimed the journal. `intervalMs` is absent after a clean stop. */
  owner: { readonly id: Uuid; readonly intervalMs?: Millis };
  seenAt: Millis;
  problems: readonly Problem[];
  [key: `topic/${string}`]: { readonly sourceId: Uuid; readonly targetId: Uuid };
  [key: `partition/${string}`]: Checkpoint & { readonly pages: [first: number, count: number] };
  [key: `group/${string}`]: CommitHistory;
  /** The ACLs that the source has had. */
  [key: `acl/${string}`]: true;
}

/** The key has both topic IDs, so a recreated topic never inherits a position. */
export function keyOf({ topic, partition, topicId }: TopicIdPartition, targetId: Uuid): string {
  return `${topic}/${partition}/${topicId}/${targetId}`;
}

export class Journal {
  readonly name: string;
  readonly topic: string;
  readonly #kafka: Kafka;
  readonly #merge: boolean;
  readonly #entries = new Map<string, string>();
  readonly #unsaved = new Set<string>();
  readonly #partitions = new Map<string, { readonly partition: MirroredPartition; saved?: Checkpoint }>();
  readonly #fenced = new AbortController();
  #producer: Producer | undefined;
  #lastWrite: Promise<void> = Promise.resolve();
  #nextWrite: Promise<void> | undefined;

  constructor({ source, target, name, merge = false }: Pick<MirrorOptions, 'source' | 'target' | 'name' | 'merge'>) {
    this.name = name;
    this.topic = journalPrefix + name;
    this.#kafka = merge ? source : target;
    this.#merge = merge;
  }

  /** Aborts when this process can no longer write, usually because another one has claimed the journal. */
  get fenced(): AbortSignal {
    return this.#fenced.signal;
  }

  /** Fences any earlier process, and then loads the journal. */
  async claim(owner: Entries['owner']): Promise<void> {
    if ((await this.#describe()) === undefined) {
      await this.#kafka.admin.createTopics({ [this.topic]: { partitions: 1, config } }).catch((error: unknown) => {
        if (!hasCode(error, 'TOPIC_ALREADY_EXISTS')) throw error;
      });
    }
    const options = { transactionalId: this.topic, allowAutoTopicCreation: false, closeTimeoutMs: 1000 };
    this.#producer ??= this.#kafka.producer(options);
    this.set('owner', owner);
    this.set('problems', []);
    await this.touch();
    await this.#read(await this.#kafka.cluster.topicMetadata(this.topic));
    // The commit marker may not have been written yet, so the earlier owner may have been read.
    this.set('owner', owner);
    this.set('version', version);
  }

  async load(): Promise<this> {
    const topic = await this.#describe();
    if (topic !== undefined) await this.#read(topic);
    return this;
  }

  async close(): Promise<void> {
    await this.#producer?.close().catch(() => undefined);
  }

  get<Key extends keyof Entries>(key: Key): Entries[Key] | undefined {
    return (JSON.parse(this.#entries.get(key) ?? 'null') as Entries[Key] | null) ?? undefined;
  }

  set<Key extends keyof Entries>(key: Key, value: Entries[Key]): void {
    this.#setText(key, JSON.stringify(value));
  }

  /** The names of all topics that the mirror has started to copy. */
  get topics(): string[] {
    return [...this.#entries.keys()].flatMap((key) => /^topic\/(.*)/.exec(key)?.[1] ?? []);
  }

  /** Returns the started partitions of a source topic. It needs no metadata of the target, which may be unreachable. */
  partitionsOf({ name: topic, topicId, partitions }: Topic): MirroredPartition[] {
    const { targetId = '' } = this.get(`topic/${topic}`) ?? {};
    return partitions.flatMap(({ partition }) => this.partition({ topic, topicId, partition }, targetId) ?? []);
  }

  partition(source: TopicIdPartition, targetId: Uuid): MirroredPartition | undefined {
    const key = keyOf(source, targetId);
    const stored = this.#partitions.has(key) ? undefined : this.get(`partition/${key}`);
    if (stored !== undefined) {
      const [first, length] = stored.pages;
      const pages = Array.from({ length }, (_, at) => this.#entries.get(`page/${key}/${first + at}`));
      if (!pages.every((page) => page !== undefined))
        throw new Error(`${this.topic} has lost records. Delete it and the copied topics to start again`);
      this.add(source, targetId, stored, new OffsetMap(first, pages));
    }
    return this.#partitions.get(key)?.partition;
  }

  add(source: TopicIdPartition, targetId: Uuid, checkpoint: Checkpoint, map = new OffsetMap()): void {
    const partition = new MirroredPartition(source, targetId, checkpoint, map, { merge: this.#merge });
    this.#partitions.set(keyOf(source, targetId), { partition });
  }

  /** Saves even if nothing has changed, and so proves that no other process has taken over. */
  touch(): Promise<void> {
    this.set('seenAt', this.#kafka.cluster.world.clock.wall());
    this.#unsaved.add('seenAt');
    return this.save();
  }

  /** Resolves when the entries and all partitions are durable. Concurrent callers share a transaction. */
  save(): Promise<void> {
    const write = (): Promise<void> => this.#write();
    return (this.#lastWrite = this.#nextWrite ??= this.#lastWrite.then(write, write));
  }

  async #write(): Promise<void> {
    this.#nextWrite = undefined;
    this.fenced.throwIfAborted();
    for (const [key, entry] of this.#partitions) {
      const { checkpoint, map } = entry.partition;
      if (checkpoint === entry.saved) continue;
      entry.saved = checkpoint;
      for (const { index, text } of map.takeChanges()) this.#setText(`page/${key}/${index}`, text);
      this.set(`partition/${key}`, { ...checkpoint, pages: map.extent });
    }
    const records = Array.from(this.#unsaved, (key) => ({ key, value: this.#entries.get(key) ?? null }));
    this.#unsaved.clear();
    try {
      if (records.length > 0) await this.#producer?.transaction((transaction) => transaction.send(this.topic, records));
    } catch (error) {
      for (const { key } of records) this.#unsaved.add(key);
      if (!(error instanceof KafkaError)) throw error;
      if (error.fatal) this.#fenced.abort(error);
      const retriable = error.retriable || !/AUTH|UNSUPPORTED|CLOSED|TRANSACTION_TIMEOUT/.test(error.code);
      throw new KafkaError(error.code, `Cannot write ${this.topic}: ${error.message}`, { cause: error, retriable });
    }
  }

  #setText(key: string, text: string | undefined): void {
    if (text !== this.#entries.get(key)) this.#unsaved.add(key);
    if (text === undefined) this.#entries.delete(key);
    else this.#entries.set(key, text);
  }

  async #describe(): Promise<Topic | undefined> {
    const { cluster } = this.#kafka;
    await cluster.connect({ topics: [this.topic] });
    return cluster.metadata.topic(this.topic);
  }

  async #read({ name: topic, topicId }: Topic): Promise<void> {
    const reader = new PartitionReader(this.#kafka.cluster, { topic, topicId, partition: 0 }, `topic ${topic}`);
    for (let record; (record = reader.poll() ?? (await reader.next()));)
      this.#setText(String(record.key), record.value?.toString());
    this.#unsaved.clear();
    const found = this.get('version') ?? version;
    if (found !== version) throw new Error(unknownFormat(topic, found));
  }
}
