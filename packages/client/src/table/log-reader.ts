/**
 * Reads a compacted topic from its start, for a table or a state restore. A consumer continues after a truncation or an
 * offset reset. A reader instead ends with `Discontinuity` as soon as the records that it has applied may no longer add
 * up to the topic's contents, and its owner starts again with a new reader and an empty map.
 */
import { must, PeriodicTask, type Millis, type Uuid } from '@tidelog/base';
import type { BatchRecord } from '@tidelog/protocol';
import { ItemsFailedError } from '../admin/items.ts';
import { listOffsets } from '../admin/offsets.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { untilAborted } from '../cluster/retry-deadline.ts';
import { ConsumerRuntime } from '../consumer/consumer-runtime.ts';
import { Interrupted } from '../consumer/handlers/handler-calls.ts';
import { blockedPartitions } from '../consumer/health.ts';
import { reportTo } from '../consumer/message-batch.ts';
import type { InvalidMessageHandler, Message, RecordSource } from '../consumer/message.ts';
import type { PartitionBuffer, RecordLease } from '../consumer/partition-buffer.ts';
import { DeserializationError, type RecordDecoder } from '../consumer/record-decoder.ts';
import type { TimeSlice } from '../consumer/handlers/time-slice.ts';
import { hasCode, isRetriableError, KafkaError } from '../kafka-error.ts';
import { unresponsiveAfterMs } from '../problem-list.ts';
import { topicConfig, type AnyTypedTopic } from './compacted-topic.ts';
import { Condition } from './condition.ts';
import type { TablePosition } from './options.ts';

export class Discontinuity extends Error {}

export interface LogReaderOptions {
  readonly topic: AnyTypedTopic;
  /** The only partition to read. By default the reader reads all, including those that are added later. */
  readonly partition?: number;
  readonly slice: TimeSlice;
  readonly onInvalid?: InvalidMessageHandler | undefined;
  /** Receives each record that has a key. `message` is undefined if `onInvalid` has accepted the record. */
  readonly apply: (record: BatchRecord, message: Message<unknown, unknown> | undefined, partition: number) => void;
  /** The reader that this one replaces. */
  readonly previous: LogReader | undefined;
}

/** Where a record was written. */
export interface Write {
  readonly partition: number;
  readonly offset: number;
}

/** The high watermark of a partition, and the epoch of the leader that reported it. */
interface End extends Write {
  readonly leaderEpoch: number;
}

const recordsAtOnce = 500;
/** A load that is faster than this is not compared with delete.retention.ms, which saves a request. */
const fastLoadMs: Millis = 1000;
/** How often a table looks for added partitions. No fetch response reveals them. */
const partitionCheckMs: Millis = 30_000;
const defaultDeleteRetentionMs: Millis = 86_400_000;

export class LogReader {
  readonly #cluster: Cluster;
  readonly #options: Omit<LogReaderOptions, 'previous'>;
  readonly #runtime: ConsumerRuntime;
  readonly #decoder: RecordDecoder<RecordLease>;
  readonly #stopped = new AbortController();
  /** The applied position of each partition. A buffer gets a new source whenever its position jumps. */
  readonly #applied = new Map<number, Omit<TablePosition, 'topicId'> & { readonly source: RecordSource }>();
  /** The partitions that have changed since `#applied` was last updated. */
  readonly #changed: Set<PartitionBuffer>;
  readonly #progress = new Condition();
  readonly #followsSlowLoad: boolean;
  #wasSlow = false;
  #topicId: Uuid | undefined;
  #gapsWhenLoaded: Map<PartitionBuffer, number> | undefined;
  /** The record for which `onInvalid` is running. */
  #invalid: string | undefined;

  constructor(cluster: Cluster, { previous, ...options }: LogReaderOptions) {
    const { topic, partition } = options;
    this.#cluster = cluster;
    this.#options = options;
    this.#followsSlowLoad = previous !== undefined && previous.#wasSlow;
    const partitions = partition === undefined ? undefined : [partition];
    this.#runtime = new ConsumerRuntime(cluster, { topics: [topic], partitions });
    this.#changed = this.#runtime.buffers.trackChanges();
    this.#decoder = this.#runtime.createDecoder(() => false);
  }

  get isStopped(): boolean {
    return this.#stopped.signal.aborted;
  }

  get problems(): readonly string[] {
    const { ownProblems, buffers } = this.#runtime;
    const problems = [...ownProblems, ...blockedPartitions(buffers.all, unresponsiveAfterMs)];
    return this.#invalid === undefined ? problems : [...problems, `Waiting for onInvalid to accept ${this.#invalid}`];
  }

  get lag(): number {
    const { all } = this.#runtime.buffers;
    return all.reduce((sum, { fetch, committable = 0 }) => sum + Math.max(0, fetch.highWatermark - committable), 0);
  }

  position(partition: number): TablePosition | undefined {
    const applied = this.#applied.get(partition);
    return applied && { topicId: must(this.#topicId), offset: applied.offset, leaderEpoch: applied.leaderEpoch };
  }

  /**
   * Applies the records up to the current high watermarks. The last stable offset is not enough, because acknowledged
   * records can follow another producer's open transaction.
   */
  async load(): Promise<void> {
    const { clock } = this.#cluster.world;
    const monotonic = clock.monotonic();
    const wall = clock.wall();
    let ends: End[];
    do {
      ends = await this.#findEnds(this.#stopped.signal, this.#options.partition);
      this.#runtime.start();
      await this.#readUntil(() => !this.#mustWait(ends));
    } while (ends.length > 0);
    const { all } = this.#runtime.buffers;
    this.#gapsWhenLoaded = new Map(all.map((buffer) => [buffer, buffer.gaps]));
    // The monotonic clock may pause while the machine is suspended.
    if (all.some(({ gaps }) => gaps > 0))
      await this.#checkLoadTime(Math.max(clock.monotonic() - monotonic, clock.wall() - wall));
    this.#check();
  }

  /** Applies new records after `load`. Rejects when the reader stops. */
  async follow(): Promise<void> {
    const { world, metadata, logger } = this.#cluster;
    const partitionCheck = new PeriodicTask(world, {
      intervalMs: partitionCheckMs,
      run: () => metadata.refresh([this.#options.topic.name]),
      onError: (error) => logger.debug({ err: error }, 'cannot check for added partitions; retrying'),
    });
    partitionCheck.start(partitionCheckMs);
    try {
      await this.#readUntil(() => false);
    } finally {
      partitionCheck.stop();
    }
  }

  /** Waits until `follow` has applied one write, or by default all writes that have been acknowledged. */
  async catchUp(signal: AbortSignal, write?: Write): Promise<void> {
    // A write's offset alone proves nothing, because the log may have been truncated or recreated since the last fetch.
    const found = await this.#findEnds(signal, write?.partition);
    const ends = found.map((end) => ({ ...end, offset: Math.min(end.offset, (write?.offset ?? Infinity) + 1) }));
    this.#check();
    while (this.#mustWait(ends)) {
      await this.#progress.wait(signal);
      this.#check();
    }
    if (ends.length > 0) await this.catchUp(signal, write);
  }

  /** Makes the pending and later calls reject with `reason`. Resolves when the connections are closed. */
  stop(reason?: unknown): Promise<void> {
    this.#stopped.abort(reason);
    this.#progress.notifyAll();
    this.#runtime.stop();
    return this.#runtime.closed;
  }

  async #readUntil(isDone: () => boolean): Promise<void> {
    const { buffers } = this.#runtime;
    const { slice } = this.#options;
    for (;;) {
      while (slice.isOver) await slice.next();
      this.#check();
      const lease = buffers.take(recordsAtOnce);
      if (lease === undefined) this.#onApplied();
      else await this.#apply(lease);
      if (isDone()) return;
      if (lease === undefined) await buffers.filled.wait();
    }
  }

  /** Deserializes the records first, so that the entries and the positions change in one synchronous step. */
  async #apply(lease: RecordLease): Promise<void> {
    const { slice, onInvalid, apply } = this.#options;
    const { source, records } = lease;
    const messages: (Message<unknown, unknown> | undefined)[] = [];
    try {
      for (const record of records) {
        if (slice.isOver) await slice.next();
        try {
          if (record.keyLength < 0) throw new DeserializationError(source, record, 'a table requires a key');
          const message = this.#decoder.decode(source, record, lease);
          messages.push(message instanceof Promise ? await message : message);
        } catch (error) {
          if (error instanceof Interrupted) return;
          this.#invalid = `the record at offset ${record.offset} of ${source.name}`;
          await untilAborted(reportTo(onInvalid, lease)(error, record), this.#stopped.signal);
          this.#invalid = undefined;
          messages.push(undefined);
        }
      }
      this.#check();
      if (lease.isStale) return;
      records.forEach((record, index) => {
        if (record.keyLength >= 0) apply(record, messages[index], source.partition);
      });
      lease.markProcessed();
      this.#changed.add(lease.buffer);
      this.#onApplied();
    } finally {
      lease.release();
    }
  }

  #onApplied(): void {
    for (const { partition, source, committable: offset, deliveredEpoch: leaderEpoch } of this.#changed) {
      if (offset !== undefined && offset !== this.#applied.get(partition)?.offset)
        this.#applied.set(partition, { source, offset, leaderEpoch });
    }
    this.#changed.clear();
    this.#progress.notifyAll();
  }

  /**
   * Removes reached ends from the back of the list, so that each call visits few partitions. Returns false if none is
   * left, or if the next one has a new leader. The ends must then be looked up again, because a leader from an unclean
   * election may never reach them.
   */
  #mustWait(ends: End[]): boolean {
    ends.splice(ends.findLastIndex((end) => !this.#hasReached(end)) + 1);
    const next = ends.at(-1);
    if (next === undefined) return false;
    const leader = this.#cluster.metadata.image.leaderOf(this.#options.topic.name, next.partition);
    return (leader?.leaderEpoch ?? -1) <= next.leaderEpoch;
  }

  /** After a leader change, an offset counts only once the position has been checked for truncation. */
  #hasReached({ partition, offset, leaderEpoch }: End): boolean {
    const buffer = this.#runtime.buffers.get(this.#options.topic.name, partition);
    if (buffer === undefined || (this.#applied.get(partition)?.offset ?? -1) < offset) return false;
    return buffer.positionEpoch < 0 || buffer.fetch.validatedEpoch >= leaderEpoch;
  }

  /** Throws if the reader has stopped or cannot continue. */
  #check(): void {
    const reason = this.isStopped ? undefined : this.#reasonToStop();
    if (reason !== undefined) void this.stop(reason);
    this.#stopped.signal.throwIfAborted();
  }

  #reasonToStop(): unknown {
    const { failure } = this.#runtime;
    if (failure !== undefined) return failure;
    if (this.#cluster.isClosed) return new KafkaError('CLOSED', 'The client is closed');
    const topicId = this.#cluster.metadata.topic(this.#options.topic.name)?.topicId;
    if (topicId !== undefined && topicId !== (this.#topicId ?? topicId))
      return new Discontinuity('the topic was deleted and recreated');
    for (const buffer of this.#changed) {
      const { name, partition, source, gaps } = buffer;
      if (source !== (this.#applied.get(partition)?.source ?? source))
        return new Discontinuity(`records of ${name} were truncated or deleted`);
      // A reader that keeps up sees every offset. One that was overtaken by compaction may have missed a tombstone.
      if (this.#gapsWhenLoaded !== undefined && gaps > (this.#gapsWhenLoaded.get(buffer) ?? 0))
        return new Discontinuity('unread records were compacted');
    }
    return undefined;
  }

  /**
   * Compaction keeps a tombstone for delete.retention.ms after it has removed the key's older values. A load that takes
   * longer may have read such a value and missed the tombstone.
   */
  async #checkLoadTime(elapsedMs: Millis): Promise<void> {
    if (elapsedMs < fastLoadMs) return;
    const { name } = this.#options.topic;
    const configured = await topicConfig(this.#cluster, name, 'delete.retention.ms', this.#stopped.signal).catch(
      (error: unknown) => (hasCode(error, 'TOPIC_AUTHORIZATION_FAILED') ? undefined : Promise.reject(error)),
    );
    const retentionMs = Number(configured ?? defaultDeleteRetentionMs);
    if (elapsedMs <= retentionMs) return;
    this.#wasSlow = true;
    const text = `took ${Math.round(elapsedMs)} ms, but the topic's delete.retention.ms is ${retentionMs}`;
    if (!this.#followsSlowLoad) throw new Discontinuity(`loading ${text}`);
    throw new KafkaError('STATE_LOST', `Loading ${name} ${text}, so deletions may be missing: raise that setting`);
  }

  /**
   * Looks up the high watermarks with new requests. A Fetch response would not do, because a new leader can report a
   * stale high watermark there. Retries indefinitely, unless the topic is missing.
   */
  async #findEnds(signal: AbortSignal, only: number | undefined): Promise<End[]> {
    const cluster = this.#cluster;
    const { name } = this.#options.topic;
    const retries = cluster.retryDeadline({ timeoutMs: Infinity, signal });
    for (;;) {
      try {
        await cluster.connect({ topics: [name], signal, retry: false });
        const { topicId, partitions } = await cluster.topicMetadata(name, { signal });
        this.#topicId ??= topicId;
        const wanted = only === undefined ? partitions : partitions.filter(({ partition }) => partition === only);
        const specs = Object.fromEntries(wanted.map(({ partition }) => [partition, 'latest' as const]));
        const offsets = await listOffsets(cluster, { [name]: specs }, { signal, retry: false });
        const leaders = cluster.metadata.topic(name)?.partitions;
        return wanted.map(({ partition, leaderEpoch }) => {
          const offset = must(offsets[name]?.[partition]);
          return { partition, offset, leaderEpoch: leaders?.[partition]?.leaderEpoch ?? leaderEpoch };
        });
      } catch (error) {
        const isMissing = hasCode(error, 'UNKNOWN_TOPIC_OR_PARTITION') && !(error instanceof ItemsFailedError);
        if (isMissing || !isRetriableError(error)) throw error;
        retries.recordFailure(error);
      }
      await retries.backOff();
      this.#check();
    }
  }
}
