/** Replicas with in-memory logs and virtual time, for tests that decide when and whether each append commits. */
import { Chunks, createNodeWorld, must, noMetrics, silentLogger, type World } from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';
import type { AppendOutcome, ReadOutcome } from '@tidelog/log';
import { emptyMetadataImage, MetadataDelta, newPartition, type AnyMetadataRecord } from '@tidelog/metadata';
import { ErrorCode, readBatchHeader, type BatchHeader } from '@tidelog/protocol';
import type { LeadershipListener } from '../runtime/leadership-listener.ts';
import type { LocalReplica, LocalReplicas } from '../runtime/local-replicas.ts';
import { idOf } from './group-harness.ts';

type AppendOptions = Parameters<LocalReplica['append']>[1];
type Watcher = Parameters<LocalReplica['watch']>[0];

class MemoryReplica implements LocalReplica {
  readonly topic: string;
  readonly topicId: string;
  readonly partition = 0;
  readonly log = undefined;
  readonly logStartOffset = 0;
  readonly batches: { readonly header: BatchHeader; readonly bytes: Chunks }[] = [];
  /** The results of the next appends. */
  readonly appendErrors: ErrorCode[] = [];
  role = 'leader';
  leaderEpoch = 0;
  highWatermark = 0;
  isReadable = true;
  /** If true, each batch stays in flight until `commitNext` is called. */
  holds = false;
  readonly #inFlight: { readonly end: number; readonly waiter: AppendOptions['waiter'] | undefined }[] = [];
  readonly #watchers = new Set<Watcher>();

  constructor(topic: string) {
    this.topic = topic;
    this.topicId = idOf(topic);
  }

  get logEndOffset(): number {
    return this.batches.at(-1)?.header.nextOffset ?? 0;
  }

  append(records: Chunks, options?: AppendOptions): AppendOutcome {
    const error = this.appendErrors.shift() ?? ErrorCode.NONE;
    if (error !== ErrorCode.NONE) return { kind: 'rejected', error, detail: '', recordErrors: [] };
    const firstOffset = this.logEndOffset;
    const buffer = records.toBuffer();
    buffer.writeBigInt64BE(BigInt(firstOffset));
    const bytes = Chunks.of(buffer);
    const header = must(readBatchHeader(bytes));
    this.batches.push({ header, bytes });
    this.#inFlight.push({ end: header.nextOffset, waiter: options?.waiter });
    if (!this.holds) void Promise.resolve().then(() => this.commitNext());
    return {
      kind: 'accepted',
      firstOffset,
      lastOffset: header.lastOffset,
      logAppendTimeMs: -1,
      sizeInBytes: buffer.length,
    };
  }

  /** Commits the oldest batch in flight, and reports `error` to its waiter. */
  commitNext(error: ErrorCode = ErrorCode.NONE): void {
    const { end, waiter } = must(this.#inFlight.shift(), 'a batch in flight');
    this.highWatermark = end;
    for (const watcher of this.#watchers) watcher.onReplicaChanged();
    waiter?.onAcknowledged(error);
  }

  /** Returns one batch. */
  read({ offset }: { readonly offset: number }): ReadOutcome {
    if (!this.isReadable) return { kind: 'error', error: ErrorCode.KAFKA_STORAGE_ERROR, detail: 'the disk has failed' };
    const { header, bytes } = must(this.batches.find((batch) => batch.header.lastOffset >= offset));
    return { kind: 'data', records: bytes, firstOffset: header.baseOffset, logStartOffset: 0, fromMemory: true };
  }

  onLogStartMoved(): void {}

  watch(watcher: Watcher): () => void {
    this.#watchers.add(watcher);
    return () => void this.#watchers.delete(watcher);
  }
}

/** The replicas of broker 1, which has partition 0 of each topic. */
export class MemoryReplicas implements LocalReplicas {
  readonly time = new VirtualTime();
  readonly world: World = { ...createNodeWorld(), clock: this.time.clock, timers: this.time.timers };
  /** The dependencies that the parts of the coordinators have in common. */
  readonly deps = {
    world: this.world,
    logger: silentLogger,
    metrics: noMetrics,
    replicas: this as LocalReplicas,
    image: () => this.image,
  };
  image = emptyMetadataImage;
  readonly #replicas = new Map<string, MemoryReplica>();
  readonly #listeners: LeadershipListener[] = [];

  /** Creates one partition for each leader. Call `elect` to notify the coordinators. */
  createTopic(name: string, leaders = [1]): MemoryReplica {
    const replica = new MemoryReplica(name);
    const { topicId } = replica;
    const partitions = leaders.map((leader, partitionId) =>
      newPartition({ topicId, partitionId, replicas: [1, 2, 3], leader }),
    );
    this.apply({ type: 'topic', name, topicId }, ...partitions);
    this.#replicas.set(name, replica);
    return replica;
  }

  apply(...records: readonly AnyMetadataRecord[]): MetadataDelta {
    const delta = new MetadataDelta(this.image);
    for (const record of records) delta.replay(record);
    this.image = delta.apply({ offset: this.image.offset + 1, epoch: 1 });
    return delta;
  }

  /** Starts a new leader epoch, and resolves when the coordinator has loaded the log. */
  elect(replica: MemoryReplica): Promise<void> {
    replica.leaderEpoch++;
    for (const listener of this.#listeners) listener.onElected(replica);
    return this.time.advance(5);
  }

  get(topic: string): MemoryReplica | undefined {
    return this.#replicas.get(topic);
  }

  all(): Iterable<LocalReplica> {
    return this.#replicas.values();
  }

  addLeadershipListener(listener: LeadershipListener): void {
    this.#listeners.push(listener);
  }

  appendAndCommit(): never {
    throw new Error('MemoryReplicas does not append transaction markers');
  }
}
