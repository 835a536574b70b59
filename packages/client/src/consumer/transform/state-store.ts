/** The committed state of one input partition, and its partition of the changelog topic. */
import { errorMessage, sleep, type Uuid } from '@tidelog/base';
import type { BatchRecord } from '@tidelog/protocol';
import type { Cluster } from '../../cluster/cluster.ts';
import { hasCode, isRetriableError, KafkaError } from '../../kafka-error.ts';
import type { Producer } from '../../producer/producer.ts';
import type { Transaction } from '../../producer/transaction.ts';
import { topic } from '../../serde/topic.ts';
import { recordId, tooLarge, type AnyTypedTopic } from '../../table/compacted-topic.ts';
import { EntryMap } from '../../table/core/entry-map.ts';
import { Discontinuity, LogReader } from '../../table/log-reader.ts';
import { changelogPrefix } from '../core/commit-state.ts';
import type { RecordSource } from '../message.ts';
import type { PartitionBuffer } from '../partition-buffer.ts';
import { BatchState, type StateChanges } from './state.ts';
import type { TimeSlice } from '../handlers/time-slice.ts';

export interface StateStoreOptions {
  readonly cluster: Cluster;
  readonly slice: TimeSlice;
  readonly changelog: AnyTypedTopic;
  readonly changelogId: Uuid;
  /** The partition count of the input and the changelog. */
  readonly partitions: number;
  readonly maxBytes: number;
}

/** The changes of a batch that are in the changelog, but whose transaction has not committed yet. */
export interface PreparedChanges {
  /** The metadata to commit with the input offset. It names the changelog records that the offset depends on. */
  readonly metadata: string;
  readonly onCommitted: () => void;
}

/** The bounds for the offset after the last committed record of a changelog partition. */
interface EndBounds {
  /** 0 if that record is a tombstone, which compaction may remove. */
  readonly min: number;
  readonly max: number;
}

const anyEnd: EndBounds = { min: 0, max: Infinity };

interface ChangelogCommit extends EndBounds {
  readonly topicId: Uuid;
  readonly partitions: number;
}

/** Parses the commit metadata that `StateStore.prepare` returns. Returns undefined for an application's metadata. */
export function parseCommit(metadata: string | null | undefined): ChangelogCommit | undefined {
  if (metadata?.startsWith(changelogPrefix) !== true) return undefined;
  const [, topicId, partitions, min, max] = /^changelog:([^:]+):(\d+):(\d+):(\d+|Infinity)$/.exec(metadata) ?? [];
  if (topicId === undefined) {
    const text = `The offset metadata "${metadata}" has an unknown format: use the client version that committed it`;
    throw new KafkaError('UNSUPPORTED_VERSION', text);
  }
  return { topicId, partitions: Number(partitions), min: Number(min), max: Number(max) };
}

export function stateLost(reason: string): KafkaError {
  const advice = "Use a matching changelog, or reset the group's offsets to accept this one as it is";
  return new KafkaError('STATE_LOST', `The state does not match the input offsets: ${reason}. ${advice}`);
}

export class StateStore {
  /** The store is valid while its buffer has this source, that is, until the position is cleared or reloaded. */
  readonly source: RecordSource;
  readonly #options: StateStoreOptions;
  /** `<changelog>-<partition>`, for messages. */
  readonly #name: string;
  readonly #discarded = new AbortController();
  /** The changelog topic that the committed input offset depends on. */
  readonly #committedId: Uuid;
  readonly #hasCommittedOffset: boolean;
  #committedEnd: EndBounds;
  /** The offset after the last changelog record that this store has read or written. */
  #nextOffset = 0;
  #entries = newEntries();
  #reader: LogReader | undefined;
  #isRestored = false;

  constructor({ source, commits }: PartitionBuffer, options: StateStoreOptions) {
    const committed = parseCommit(commits.metadata);
    this.source = source;
    this.#options = options;
    this.#name = `${options.changelog.name}-${source.partition}`;
    this.#committedId = committed?.topicId ?? options.changelogId;
    this.#hasCommittedOffset = commits.offset >= 0;
    this.#committedEnd = committed ?? (this.#hasCommittedOffset ? anyEnd : { min: 0, max: 0 });
  }

  get isRestored(): boolean {
    return this.#isRestored;
  }

  /** The metadata for a commit that leaves the changelog unchanged. */
  get metadata(): string {
    return this.#metadataOf(this.#committedEnd);
  }

  /** Reads the changelog partition. Retries indefinitely during an outage. */
  async restore(): Promise<void> {
    const { cluster, changelog, slice } = this.#options;
    const { partition } = this.source;
    const { signal } = this.#discarded;
    const apply = (record: BatchRecord): void => {
      this.#entries.put(recordId(record), record.value?.toString('latin1'));
      this.#nextOffset = record.offset + 1;
      this.#checkSize(this.#entries.bytes);
    };
    while (!this.#isRestored && !signal.aborted) {
      const reader = new LogReader(cluster, {
        topic: topic(changelog.name),
        partition,
        slice,
        apply,
        previous: this.#reader,
      });
      this.#reader = reader;
      this.#entries = newEntries();
      this.#nextOffset = 0;
      try {
        await reader.load();
        this.#onLoaded(reader.position(partition)?.topicId);
      } catch (error) {
        if (signal.aborted) return;
        if (hasCode(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw stateLost(`${changelog.name} was deleted`);
        if (!(error instanceof Discontinuity || isRetriableError(error))) throw error;
        cluster.logger.warn({ partition: this.#name, reason: errorMessage(error) }, 'restarting the state restore');
        await sleep(cluster.world, cluster.backoff.baseMs);
      } finally {
        void reader.stop();
      }
    }
  }

  /** Cancels the restore. */
  discard(): void {
    this.#discarded.abort();
    void this.#reader?.stop();
  }

  begin(): BatchState {
    return new BatchState(this.#options.changelog, this.#entries);
  }

  /** Writes a batch's changes to the changelog, and waits for their offsets. */
  async prepare(changes: StateChanges, transaction: Transaction, producer: Producer): Promise<PreparedChanges> {
    const { changelog } = this.#options;
    const { partition } = this.source;
    const sized = changes.map(([id, value]) => ({ id, value, growth: this.#entries.growthOf(id, value) }));
    this.#checkSize(sized.reduce((sum, { growth }) => sum + growth, this.#entries.bytes));
    // Free space first, so that a restore stays within `maxBytes` in the middle of the batch too.
    sized.sort((one, other) => one.growth - other.growth);
    const sends = sized.map(({ id, value }) => {
      const bytes = value === undefined ? null : Buffer.from(value, 'latin1');
      return transaction.send(changelog.name, { partition, key: Buffer.from(id, 'latin1'), value: bytes });
    });
    const [written] = await Promise.all([Promise.all(sends), sends.length > 0 && producer.flush()]);
    let end = this.#committedEnd;
    for (const [index, { offset }] of written.entries()) {
      end = offset < 0 ? anyEnd : { min: sized[index]?.value === undefined ? 0 : offset + 1, max: offset + 1 };
      // The broker may report no offset for a duplicate of a record that it has written before.
      if (offset < 0) continue;
      this.#checkLength(offset, this.#nextOffset);
      this.#nextOffset = offset + 1;
    }
    const onCommitted = (): void => {
      for (const { id, value } of sized) this.#entries.put(id, value);
      this.#committedEnd = end;
    };
    return { metadata: this.#metadataOf(end), onCommitted };
  }

  #metadataOf({ min, max }: EndBounds): string {
    const { changelogId, partitions } = this.#options;
    return `${changelogPrefix}${changelogId}:${partitions}:${min}:${max}`;
  }

  #onLoaded(topicId: Uuid | undefined): void {
    const { changelog, changelogId } = this.#options;
    if (topicId !== changelogId || changelogId !== this.#committedId)
      throw stateLost(`${changelog.name} was recreated, or is not the changelog that the group has used`);
    const { min, max } = this.#committedEnd;
    const end = this.#nextOffset;
    const cause = 'another group or producer has written them';
    if (end > 0 && !this.#hasCommittedOffset)
      throw stateLost(`${this.#name} has records, but the group has no committed offset. It has expired, or ${cause}`);
    if (end > max) {
      const text = `the records of ${this.#name} end at offset ${end}, expected at most ${max}`;
      throw stateLost(`${text}. The group's offsets are outdated, or ${cause}`);
    }
    this.#checkLength(end, min);
    this.#isRestored = true;
  }

  #checkLength(end: number, expected: number): void {
    if (end < expected)
      throw stateLost(`the records of ${this.#name} end at offset ${end}, expected at least ${expected}`);
  }

  #checkSize(bytes: number): void {
    const { maxBytes } = this.#options;
    if (bytes > maxBytes) throw tooLarge(`The state in ${this.#name}`, bytes, maxBytes);
  }
}

function newEntries(): EntryMap<string> {
  return new EntryMap((value) => value.length);
}
