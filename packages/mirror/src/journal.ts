/**
 * A mirror's state, as JSON values in a compacted topic. The journal is written in transactions, so that its entries
 * are consistent and only the newest process can change them. It is on the target, or on the source with `--merge`.
 */
import { hasCode, KafkaError, type Kafka, type KafkaErrorCode, type Producer, type Topic } from '@tidelog/client';
import { unknownFormat, type Millis, type Uuid } from '@tidelog/base';
import type { Record } from '@tidelog/protocol';
import type { Checkpoint, TopicIdPartition } from './core/checkpoint.ts';
import { MirroredPartition } from './core/mirrored-partition.ts';
import { journalPrefix } from './core/names.ts';
import type { CommitHistory } from './core/offset-commits.ts';
import { OffsetMap } from './core/offset-map.ts';
import { problemOf, type Problem } from './core/problems.ts';
import { hasCleanupPolicy, type SettingChanges } from './core/topic-settings.ts';
import type { MirrorOptions } from './options.ts';
import { PartitionReader } from './partition-reader.ts';

const config = { 'cleanup.policy': 'compact', 'segment.bytes': 2 * 1024 * 1024, 'delete.retention.ms': 600_000 };
/** The format of the entries. A mirror rejects a journal with a higher version. */
const version = 2;
const closeTimeoutMs: Millis = 1000;
/** After any other error, the next transaction may succeed. */
const permanentErrors = new Set<KafkaErrorCode>([
  'CLOSED',
  'SASL_AUTHENTICATION_FAILED',
  'UNSUPPORTED_SASL_MECHANISM',
  'CLUSTER_AUTHORIZATION_FAILED',
  'TOPIC_AUTHORIZATION_FAILED',
  'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  'INVALID_TRANSACTION_TIMEOUT',
  'UNSUPPORTED_COMPRESSION_TYPE',
  'UNSUPPORTED_FOR_MESSAGE_FORMAT',
  'UNSUPPORTED_VERSION',
]);

/** The JSON value of each key. The journal also has the pages of the offset maps, as text under `page/`. */
interface Entries {
  version: number;
  /** The process that has claimed the journal. `intervalMs` is absent after a clean stop. */
  owner: { readonly id: Uuid; readonly intervalMs?: Millis };
  /** The ID of an owner that a cutover is waiting for. */
  stopRequest: Uuid;
  /** The wall time of the owner's last heartbeat. */
  seenAt: Millis;
  /** The owner's current problems, for `status`. */
  problems: readonly Problem[];
  /** The wall times as of which the target is known to have all records, and all group offsets. */
  recordsCompleteAt: Millis;
  groupsCompleteAt: Millis;
  /** The wall time of the latest cutover. Applications may have used the target since. */
  cutOverAt: Millis;
  /** A topic's final settings. The cutover applies those that do not lower the copy's retention. */
  [key: `settings/${string}`]: SettingChanges;
  [key: `topic/${string}`]: { readonly sourceId: Uuid; readonly targetId: Uuid };
  [key: `partition/${string}`]: Checkpoint & { readonly pages: [first: number, count: number] };
  [key: `group/${string}`]: CommitHistory;
  /** The ACLs that the source has had. */
  [key: `acl/${string}`]: true;
}

interface OpenPartition {
  readonly partition: MirroredPartition;
  /** The checkpoint that was last copied into the entries. */
  staged?: Checkpoint;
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
  readonly #partitions = new Map<string, OpenPartition>();
  readonly #fenced = new AbortController();
  #producer: Producer | undefined;
  #reader: PartitionReader | undefined;
  #lastWrite: Promise<void> = Promise.resolve();
  /** The write that waits for the one in flight. */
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
    await this.#createIfMissing();
    const options = { transactionalId: this.topic, allowAutoTopicCreation: false, closeTimeoutMs };
    this.#producer ??= this.#kafka.producer(options);
    this.set('owner', owner);
    this.set('problems', []);
    await this.touch();
    await this.#read(await this.#kafka.cluster.topicMetadata(this.topic));
    // The commit marker may not have been written yet, so the earlier owner may have been read.
    this.set('owner', owner);
    this.set('version', version);
  }

  /** Reads the journal without claiming it. A journal that does not exist has no entries. */
  async load(): Promise<this> {
    const topic = await this.#describe();
    if (topic !== undefined) await this.#read(topic);
    return this;
  }

  /** Returns the latest value of an entry that another process writes. It skips the new records of all other keys. */
  async refresh<Key extends 'owner' | 'stopRequest'>(key: Key): Promise<Entries[Key] | undefined> {
    const wanted = Buffer.from(key);
    await this.#readNewRecords((record) => {
      if (record.key?.equals(wanted) === true) this.#entries.set(key, String(record.value));
    });
    return this.get(key);
  }

  /** This is the only write outside a transaction, because beginning one would fence the owner. */
  async requestStop(ownerId: Uuid): Promise<void> {
    await using producer = this.#kafka.producer({ allowAutoTopicCreation: false });
    await producer.send(this.topic, { key: 'stopRequest', value: JSON.stringify(ownerId), partition: 0 });
  }

  /** Returns a problem if an administrator has given the topic a policy under which retention deletes entries. */
  async checkCleanupPolicy(): Promise<Problem | undefined> {
    const existing = await this.#describe();
    if (existing === undefined) return undefined;
    try {
      const settings = await this.#kafka.admin.describeConfig({ topic: this.topic }, { keys: ['cleanup.policy'] });
      if (!hasCleanupPolicy(settings, 'delete')) return undefined;
      return problemOf(this.topic, "retention would delete the mirror's state. Set cleanup.policy=compact on it");
    } catch (error) {
      // A merge does not need DescribeConfigs, and a migration reports that it is missing when it copies settings.
      if (hasCode(error, 'TOPIC_AUTHORIZATION_FAILED')) return undefined;
      throw error;
    }
  }

  async close(): Promise<void> {
    try {
      await this.#producer?.close();
    } catch {
      // The next claim aborts any transaction that is still open.
    }
  }

  get<Key extends keyof Entries>(key: Key): Entries[Key] | undefined {
    const text = this.#entries.get(key);
    return text === undefined ? undefined : (JSON.parse(text) as Entries[Key]);
  }

  /** Changes an entry in memory. The next `save` makes it durable. */
  set<Key extends keyof Entries>(key: Key, value: Entries[Key]): void {
    this.#setText(key, JSON.stringify(value));
  }

  /** The names of all topics that the mirror has started to copy. */
  get topics(): string[] {
    const prefix = 'topic/';
    const keys = this.#entries.keys().filter((key) => key.startsWith(prefix));
    return Array.from(keys, (key) => key.slice(prefix.length));
  }

  /** Returns the started partitions of a source topic. It needs no metadata of the target, which may be unreachable. */
  partitionsOf({ name: topic, topicId, partitions }: Topic): MirroredPartition[] {
    const ids = this.get(`topic/${topic}`);
    if (ids === undefined) return [];
    const started = partitions.map(({ partition }) => this.partition({ topic, topicId, partition }, ids.targetId));
    return started.filter((partition) => partition !== undefined);
  }

  /** Returns the partitions that a migration has copied into a target topic. It needs no metadata of the source. */
  partitionsInto(target: Topic): MirroredPartition[] {
    const ids = this.get(`topic/${target.name}`);
    if (ids?.targetId !== target.topicId) return [];
    return this.partitionsOf({ ...target, topicId: ids.sourceId });
  }

  /** Returns the state machine of a started partition. From then on, each `save` includes its changes. */
  partition(source: TopicIdPartition, targetId: Uuid): MirroredPartition | undefined {
    const key = keyOf(source, targetId);
    const open = this.#partitions.get(key);
    if (open !== undefined) return open.partition;
    const stored = this.get(`partition/${key}`);
    if (stored === undefined) return undefined;
    return this.add(source, targetId, stored, this.#restoreMap(key, ...stored.pages));
  }

  add(source: TopicIdPartition, targetId: Uuid, checkpoint: Checkpoint, map = new OffsetMap()): MirroredPartition {
    const partition = new MirroredPartition(source, targetId, checkpoint, map, { merge: this.#merge });
    this.#partitions.set(keyOf(source, targetId), { partition });
    return partition;
  }

  /** Saves even if nothing has changed, and so proves that no other process has taken over. */
  touch(): Promise<void> {
    this.set('seenAt', this.#kafka.cluster.world.clock.wall());
    this.#unsaved.add('seenAt');
    return this.save();
  }

  /** Saves, and resolves when other processes can read the entries. */
  async publish(): Promise<void> {
    await this.save();
    // The coordinator begins this transaction only after it has written the previous one's marker.
    await this.touch();
  }

  /** Resolves when the entries and all partitions are durable. Concurrent callers share a transaction. */
  save(): Promise<void> {
    if (this.#nextWrite === undefined) {
      // The callers of the previous write receive its error, and this write repeats its entries.
      const write = (): Promise<void> => this.#write();
      this.#nextWrite = this.#lastWrite.then(write, write);
      this.#lastWrite = this.#nextWrite;
    }
    return this.#nextWrite;
  }

  async #write(): Promise<void> {
    this.#nextWrite = undefined;
    this.fenced.throwIfAborted();
    this.#stagePartitions();
    if (this.#unsaved.size === 0) return;

    const records = Array.from(this.#unsaved, (key) => ({ key, value: this.#entries.get(key) ?? null, partition: 0 }));
    this.#unsaved.clear();
    try {
      await this.#producer?.transaction((transaction) => transaction.send(this.topic, records));
    } catch (error) {
      for (const { key } of records) this.#unsaved.add(key);
      if (!(error instanceof KafkaError)) throw error;
      if (error.fatal) this.#fenced.abort(error);
      const retriable = error.retriable || !permanentErrors.has(error.code);
      throw new KafkaError(error.code, `Cannot write ${this.topic}: ${error.message}`, { cause: error, retriable });
    }
  }

  /** Copies the changed checkpoints and pages into the entries. */
  #stagePartitions(): void {
    for (const [key, open] of this.#partitions) {
      const { checkpoint, map } = open.partition;
      if (checkpoint === open.staged) continue;
      open.staged = checkpoint;
      for (const { index, text } of map.takeChanges()) this.#setText(`page/${key}/${index}`, text);
      this.set(`partition/${key}`, { ...checkpoint, pages: map.extent });
    }
  }

  #restoreMap(key: string, firstPage: number, pageCount: number): OffsetMap {
    const pages: string[] = [];
    for (let index = firstPage; index < firstPage + pageCount; index++) {
      const page = this.#entries.get(`page/${key}/${index}`);
      if (page === undefined) {
        const advice = 'If no application uses the target, delete the journal and the copied topics to start again';
        throw new Error(`${this.topic} has lost records. ${advice}`);
      }
      pages.push(page);
    }
    return new OffsetMap(firstPage, pages);
  }

  #setText(key: string, text: string | undefined): void {
    if (text !== this.#entries.get(key)) this.#unsaved.add(key);
    if (text === undefined) this.#entries.delete(key);
    else this.#entries.set(key, text);
  }

  async #createIfMissing(): Promise<void> {
    const existing = await this.#describe();
    if (existing !== undefined) return;
    try {
      await this.#kafka.admin.createTopics({ [this.topic]: { partitions: 1, config } });
    } catch (error) {
      // Another process or an earlier attempt may have created it first.
      if (!hasCode(error, 'TOPIC_ALREADY_EXISTS')) throw error;
    }
  }

  async #describe(): Promise<Topic | undefined> {
    const { cluster } = this.#kafka;
    await cluster.connect({ topics: [this.topic] });
    return cluster.metadata.topic(this.topic);
  }

  async #read({ name: topic, topicId }: Topic): Promise<void> {
    this.#reader = new PartitionReader(this.#kafka.cluster, { topic, topicId, partition: 0 }, `topic ${topic}`);
    await this.#readNewRecords(({ key, value }) => this.#setText(String(key), value?.toString()));
    this.#unsaved.clear();
    const found = this.get('version') ?? version;
    if (found > version) throw new Error(unknownFormat(topic, found));
  }

  async #readNewRecords(onRecord: (record: Record) => void): Promise<void> {
    const reader = this.#reader;
    if (reader === undefined) return;
    reader.resume();
    let record = await reader.next();
    while (record !== undefined) {
      onRecord(record);
      record = reader.poll() ?? (await reader.next());
    }
  }
}
