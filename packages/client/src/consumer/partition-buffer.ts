/**
 * One partition that this consumer reads: what was fetched and not handed out yet, and how far it is processed.
 *
 *   committable ≤ handed out ≤ fetched = `position`
 *
 * A feed without a position waits until somebody finds out where to begin.
 */
import { Chunks, type Millis, type Uuid } from '@tidelog/core';
import {
  batchesOf,
  BatchRecord,
  readControlRecord,
  recordCursor,
  recordsOf,
  verifyCrc,
  type BatchHeader,
  type BatchSlice,
  type Fetch,
  type RecordCursor,
  type ResponseOf,
} from '@tidelog/protocol';
import { KafkaError } from '../kafka-error.ts';
import { textParserOf, type SerdeContext } from '../serde/serde.ts';
import type { TypedTopic } from '../serde/topic.ts';
import { Progress, type Piece } from './core/progress.ts';
import { VisibleBatches } from './core/visible-batches.ts';

export type FetchedPartition = ResponseOf<typeof Fetch>['responses'][number]['partitions'][number];

/** What is with a handler does not count as buffered: large records go out in smaller runs. */
const handedOutBytes = 1024 * 1024;

type OneOrMore<T> = [T, ...T[]];

interface Buffered extends Pick<BatchSlice, 'header' | 'bytes'> {
  readonly isVisible: boolean;
  /** Memory that is free when it is read. */
  heldBytes: number;
  /** How much its consumer had fetched by then. */
  readonly cameAt: number;
}

export interface AcceptOptions {
  readonly isReadCommitted: boolean;
  /** By the consumer so far, of all partitions. */
  readonly fetchedBytes: number;
  readonly maxBufferedBytes: number;
}

export class PartitionBuffer {
  readonly topic: TypedTopic<unknown, unknown>;
  readonly partition: number;
  readonly name: string;
  readonly keyContext: SerdeContext;
  readonly valueContext: SerdeContext;
  /** Where the topic's serde wants the text and not the bytes. */
  readonly parseKey: ((text: string) => unknown) | undefined;
  readonly parseValue: ((text: string) => unknown) | undefined;
  /** The offset to fetch next. */
  position: number | undefined;
  /**
   * The leader epoch of the last record that was fetched, by which a truncated log is noticed (KIP-320); -1: unknown.
   */
  positionEpoch = -1;
  /** The topic that these epochs are of: another one of its name begins with its own. */
  topicId: Uuid | undefined;
  /** Of the leader as it is known now; a broker that knows another one rejects to be read from. */
  leaderEpoch = -1;
  /** The leader epoch at which the log was last known to contain what was read before `position`. */
  checkedEpoch = -1;
  /** Another replica that the leader would rather have us read from (KIP-392). */
  preferredReplica: number | undefined;
  /** Which fetch last brought records: whose turn was longer ago is asked for first. */
  lastFetch = 0;
  /** After an error: not before this time. */
  restsUntil: Millis = 0;
  isPaused = false;
  /** It is being given up: nothing more is handed out. */
  isRevoked = false;
  /** How far consumers may read, as of the last answer. */
  end: number | undefined;
  /** The same, when the consumer began; known only to one that stops there. */
  firstEnd: number | undefined;
  /** When the last answer came, or before the first one the partition. */
  heardAt: Millis;
  bufferedBytes = 0;
  /** What the group has committed. */
  committed = -1;
  committedMetadata: string | undefined;
  /** The offset that the program last named in a commit; -1 when reading has moved elsewhere since. */
  named = -1;
  /** The program has moved the reading, and no transaction has taken the group there since. */
  isSought = false;
  #progress: Progress | undefined;
  readonly #buffered: Buffered[] = [];
  /** In the first of them. */
  #cursor: RecordCursor | undefined;
  /** Behind the last batch that was read to its end, with whatever in it nobody is to see. */
  #readTo = 0;
  /** How many pieces are with handlers, also those from before a seek. */
  #inHand = 0;
  #idle: PromiseWithResolvers<void> | undefined;

  constructor(topic: TypedTopic<unknown, unknown>, partition: number, now: Millis) {
    this.topic = topic;
    this.partition = partition;
    this.heardAt = now;
    this.name = `${topic.name}-${partition}`;
    this.keyContext = { topic: topic.name, part: 'key' };
    this.valueContext = { topic: topic.name, part: 'value' };
    this.parseKey = textParserOf(topic.key);
    this.parseValue = textParserOf(topic.value);
  }

  get isReadable(): boolean {
    return !this.isPaused && !this.isRevoked;
  }

  /** What may be committed; undefined while nobody knows where to begin. */
  get committable(): number | undefined {
    return this.#progress?.committable;
  }

  /** Where the group should be: what the program has committed ahead of its handlers is not taken back. */
  get nextCommit(): number | undefined {
    const { committable, named, committed } = this;
    return committable === undefined ? undefined : Math.max(committable, Math.min(named, committed));
  }

  /** All is handed out and finished that was there at the beginning. */
  get isAtEnd(): boolean {
    return this.firstEnd !== undefined && (this.committable ?? -1) >= this.firstEnd;
  }

  /** Records behind the last one that was processed. */
  get lag(): number | undefined {
    if (this.end === undefined || this.committable === undefined) return undefined;
    return Math.max(0, this.end - this.committable);
  }

  /** Begins to read at an offset; what was buffered or is with a handler has nothing to do with it any more. */
  seek(offset: number, leaderEpoch = -1): void {
    this.named = -1;
    this.positionEpoch = leaderEpoch;
    this.#readFrom(offset);
  }

  #readFrom(offset: number): void {
    this.#forget();
    this.#progress = new Progress(offset);
    this.#readTo = offset;
    this.position = offset;
  }

  /** The broker that is taken for the leader has been replaced since something was read, and may lack it. */
  isAheadOf({ leaderEpoch }: { readonly leaderEpoch: number }, topicId: Uuid | undefined): boolean {
    if (this.topicId !== undefined && this.topicId !== topicId) this.positionEpoch = this.checkedEpoch = -1;
    this.topicId = topicId;
    this.leaderEpoch = leaderEpoch;
    return leaderEpoch >= 0 && leaderEpoch < this.positionEpoch;
  }

  /** Its topic was deleted and made again: nothing that is known of the former one is true of this one. */
  renew(topicId: Uuid): void {
    this.lose();
    this.topicId = topicId;
    this.positionEpoch = this.checkedEpoch = this.committed = -1;
    this.end = this.firstEnd = undefined;
  }

  /** The position has to be found anew. */
  lose(): void {
    this.#forget();
    this.#progress = undefined;
    this.position = undefined;
  }

  /**
   * Takes in what a fetch from `position` brought. Throws KafkaError when the bytes are not what the broker wrote.
   *
   * Records share their memory with all others of the answer. When those of a busy partition come and go while these
   * wait, a few bytes would keep much more in memory than the consumer may have: they get memory of their own.
   */
  accept(
    { records, abortedTransactions }: Pick<FetchedPartition, 'records' | 'abortedTransactions'>,
    { isReadCommitted, fetchedBytes, maxBufferedBytes }: AcceptOptions,
  ): void {
    if (records === null) return;
    const [oldest] = this.#buffered;
    const isLeftBehind = oldest !== undefined && fetchedBytes - oldest.cameAt > maxBufferedBytes;
    const kept = isLeftBehind ? Chunks.of(Buffer.concat(records.pieces)) : records;
    const visible = isReadCommitted ? new VisibleBatches(abortedTransactions) : undefined;
    let restBytes = kept.byteLength;
    let last: Buffered | undefined;
    for (const { header, bytes } of batchesOf(kept)) {
      if (!verifyCrc(bytes, 0, header)) throw this.#corrupt(header);
      const isVisible = visible?.has(header, () => isAbortMarker(bytes, header)) ?? !header.isControl;
      if (header.nextOffset <= (this.position ?? 0)) continue;
      last = { header, bytes, isVisible, heldBytes: bytes.byteLength, cameAt: fetchedBytes };
      this.#buffered.push(last);
      this.bufferedBytes += bytes.byteLength;
      restBytes -= bytes.byteLength;
      this.position = header.nextOffset;
      this.positionEpoch = header.partitionLeaderEpoch;
    }
    if (last === undefined) return;
    // Apache Kafka cuts an answer anywhere. A piece of a batch stays in memory with the others, and is asked for again.
    last.heldBytes += restBytes;
    this.bufferedBytes += restBytes;
  }

  /** The next records, so many at the most, which are being processed from now on; undefined when there are none. */
  take(maxRecords: number): HandedOut | undefined {
    const progress = this.#progress;
    if (progress === undefined) return undefined;
    const first = this.#next(progress.next);
    if (first === undefined) {
      progress.skipTo(this.#readTo);
      return undefined;
    }
    const records: OneOrMore<BatchRecord> = [first];
    const before = this.bufferedBytes;
    while (records.length < maxRecords && before - this.bufferedBytes < handedOutBytes) {
      const record = this.#next(progress.next);
      if (record === undefined) break;
      records.push(record);
    }
    const handedOut = new HandedOut(this, records, progress);
    progress.handOut(handedOut);
    this.#inHand++;
    return handedOut;
  }

  /** Whether a record that was handed out under this progress still counts. */
  isReading(progress: Progress): boolean {
    return this.#progress === progress && !this.isRevoked;
  }

  /** Hands out again what was abandoned, and what came after it. True when there is such a thing to fetch. */
  rewind(): boolean {
    if (this.#progress?.isTorn !== true) return false;
    this.#readFrom(this.#progress.committable);
    return true;
  }

  /** Resolves when no handler has a record of it; undefined when none has one now. */
  idle(): Promise<void> | undefined {
    return this.#inHand === 0 ? undefined : (this.#idle ??= Promise.withResolvers()).promise;
  }

  /** A piece was finished or abandoned. */
  settled(): void {
    if (--this.#inHand > 0) return;
    this.#idle?.resolve();
    this.#idle = undefined;
  }

  /** The next record that is seen, not below an offset: a batch may begin before the one that was asked for. */
  #next(from: number): BatchRecord | undefined {
    for (;;) {
      const [batch] = this.#buffered;
      if (batch === undefined) return undefined;
      if (batch.isVisible) {
        const cursor = (this.#cursor ??= recordCursor(batch.bytes, batch.header));
        while (cursor.next()) if (cursor.offset >= from) return new BatchRecord(cursor);
      }
      this.#cursor = undefined;
      this.#readTo = batch.header.nextOffset;
      this.#buffered.shift();
      this.bufferedBytes -= batch.heldBytes;
    }
  }

  #forget(): void {
    this.#buffered.length = 0;
    this.bufferedBytes = 0;
    this.#cursor = undefined;
    this.#progress = undefined;
  }

  #corrupt({ baseOffset }: BatchHeader): KafkaError {
    const text = `The batch at offset ${baseOffset} of ${this.name} does not match its checksum`;
    return new KafkaError('CORRUPT_MESSAGE', text);
  }
}

/** Records that are with a handler. Where their partition was told to read elsewhere since, their end means nothing. */
export class HandedOut implements Piece {
  readonly feed: PartitionBuffer;
  readonly records: Readonly<OneOrMore<BatchRecord>>;
  from: number;
  readonly end: number;
  isActive = true;
  readonly #progress: Progress;

  constructor(feed: PartitionBuffer, records: Readonly<OneOrMore<BatchRecord>>, progress: Progress) {
    this.feed = feed;
    this.records = records;
    this.from = records[0].offset;
    this.end = (records.at(-1) ?? records[0]).offset + 1;
    this.#progress = progress;
  }

  /** The partition is being given up, or reads elsewhere. */
  get isStale(): boolean {
    return !this.feed.isReading(this.#progress);
  }

  /** All of them are processed, or those up to this offset. */
  finish(lastOffset = Infinity): void {
    if (!this.isActive) return;
    this.#progress.finish(this, lastOffset + 1);
    if (!this.isActive) this.feed.settled();
  }

  /** What is not finished comes again, here after a `rewind` or to whoever has the partition next. */
  abandon(): void {
    if (!this.isActive) return;
    this.#progress.abandon(this);
    this.feed.settled();
  }
}

function isAbortMarker(bytes: BatchSlice['bytes'], header: BatchHeader): boolean {
  for (const { key } of recordsOf(bytes, header)) return readControlRecord(key)?.name === 'ABORT';
  return false;
}
