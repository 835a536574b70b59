/** Implements `Consumer.transform`: processes the ready batches in a transaction that also commits their offsets. */
import { AsyncResource } from 'node:async_hooks';
import { must, type Millis, type Uuid } from '@tidelog/base';
import type { Cluster } from '../../cluster/cluster.ts';
import { KafkaError } from '../../kafka-error.ts';
import type { Producer } from '../../producer/producer.ts';
import type { OffsetToCommit } from '../../producer/transaction-manager.ts';
import type { Transaction } from '../../producer/transaction.ts';
import type { TypedTopic } from '../../serde/topic.ts';
import { callHandler } from '../../telemetry/tracing.ts';
import type { BatchOptions } from '../handlers/batch-collector.ts';
import { isDeleted, type ConsumerRuntime } from '../consumer-runtime.ts';
import {
  messagesOf,
  ReceivedBatch,
  reportTo,
  type Delivery,
  type BatchOf,
  type MessageBatch,
} from '../message-batch.ts';
import type { Message, RecordSource } from '../message.ts';
import type { PartitionBuffer, RecordLease } from '../partition-buffer.ts';
import { RecordDecoder } from '../record-decoder.ts';
import type { PreparedChanges } from './state-store.ts';
import type { StateStores } from './state-stores.ts';
import type { State, StateChanges } from './state.ts';

/**
 * The default of `maxWaitMs`, and how long a transaction accepts further batches. Kafka Streams has the same
 * commit.interval.ms for exactly-once processing.
 */
export const commitIntervalMs: Millis = 100;
/** How long an open transaction waits for deserializers, which can retry indefinitely. */
const decodeTimeoutMs: Millis = 1000;

/** Processes one batch inside a transaction. Produce the output with `transaction.send`. */
export type TransformHandler<M> = (batch: BatchOf<M>, transaction: Transaction) => unknown;

/** Processes one batch inside a transaction, with the state of the batch's partition. */
export type StatefulHandler<M, S> = (batch: BatchOf<M>, transaction: Transaction, state: S) => unknown;

/** Options for `Consumer.transform` with state. */
export interface StatefulOptions<Key, Value, KeyInput = Key, ValueInput = Value> extends BatchOptions {
  /**
   * The changelog topic that stores the state, with synchronous serdes. Only this consumer group may write to it. If it
   * is missing, it is created with cleanup.policy=compact and the input topic's partition count.
   */
  readonly state: TypedTopic<Key, Value, KeyInput, ValueInput>;
  /**
   * The size limit for the state of each partition. An entry counts as its serialized key and value plus 128 bytes. A
   * batch that would exceed the limit is aborted.
   * @defaultValue 268435456 (256 MiB)
   */
  readonly maxBytes?: number | undefined;
}

export interface Transform<M> {
  readonly cluster: Cluster;
  readonly runtime: ConsumerRuntime;
  readonly groupId: string;
  readonly producer: Producer;
  /** Receives a state only if `stores` is set. */
  readonly handler: StatefulHandler<M, State<unknown, unknown> | undefined>;
  readonly stores: StateStores | undefined;
  readonly signal: AbortSignal | undefined;
  /** The partitions whose last transaction has failed. */
  readonly failed: WeakSet<PartitionBuffer>;
}

/** The first unprocessed offset of a partition when a transaction began. */
interface Position {
  readonly buffer: PartitionBuffer;
  readonly topicId: Uuid | undefined;
  readonly offset: number;
}

export interface LoopDelivery extends Delivery {
  /** Takes another batch, even if it is not due. The loop releases it together with this one. */
  readonly takeAnother: (isFree: (buffer: PartitionBuffer) => boolean) => Delivery | undefined;
}

/** One batch of a transaction. */
interface Part extends Delivery {
  readonly topicId: Uuid | undefined;
  changes?: StateChanges | undefined;
  prepared?: PreparedChanges | undefined;
}

/** Processes a due batch in a transaction, together with one batch of each other partition that has records. */
export async function transformBatches<M extends Message<unknown, unknown>>(
  transform: Transform<M>,
  { takeAnother, ...due }: LoopDelivery,
): Promise<void> {
  const { runtime, groupId, producer, stores, failed } = transform;
  const first: Part = { ...due, topicId: due.lease.buffer.topicId };
  const parts = new Map([[first.lease.buffer, first]]);
  const messages = await decode(transform, first);
  let mayHaveCommitted = false;
  try {
    if (isRepositioned(first.lease.buffer)) {
      // After a seek or a truncation, first commit the position in a separate transaction. If the batch's transaction
      // then fails, the committed offset leads this consumer or the next owner back to the batch.
      const { buffer, from } = first.lease;
      await producer.transaction((one) =>
        one.commitOffsets(groupId, [offsetOf(runtime, first, from)], runtime.groupMetadata),
      );
      if (first.lease.isStale) return;
      buffer.commits.onPositionCommitted(from);
    }
    await producer.transaction(async (transaction) => {
      const { clock } = transform.cluster.world;
      const startedAt = clock.monotonic();
      const isWanted = (): boolean => clock.monotonic() - startedAt < decodeTimeoutMs;
      const decoder = new RecordDecoder<RecordLease>(transform.cluster, { isWanted });
      await handle(transform, first, messages, transaction);
      const sharesUntil = startedAt + (canShare(transform, first) ? commitIntervalMs : 0);
      offerBuffered(runtime);
      while (clock.monotonic() < sharesUntil && !isStopping(transform)) {
        const next = takeAnother((buffer) => !parts.has(buffer) && canJoin(transform, buffer));
        if (next === undefined) break;
        const part = { ...next, decoder, topicId: next.lease.buffer.topicId };
        parts.set(part.lease.buffer, part);
        await handle(transform, part, await decode(transform, part), transaction);
      }
      const preparing = Array.from(parts, async ([buffer, part]) => {
        part.prepared = await stores?.of(buffer).prepare(must(part.changes), transaction, producer);
      });
      await Promise.all(preparing);
      stores?.checkTopics();
      const offsets = Array.from(parts.values(), (part) => offsetOf(runtime, part, part.lease.end));
      await transaction.commitOffsets(groupId, offsets, runtime.groupMetadata);
      mayHaveCommitted = true;
    });
  } catch (error) {
    for (const buffer of parts.keys()) {
      failed.add(buffer);
      // If the commit may have succeeded, reload the position from the group's committed offset. The batch is then
      // redelivered only if the commit failed. Reloading also discards the partition's state.
      if (mayHaveCommitted && !buffer.commits.hasUncommittedSeek) runtime.positions.reloadPosition(buffer);
    }
    throw error;
  } finally {
    offerBuffered(runtime);
    for (const [buffer, { lease, topicId }] of parts)
      reloadIfRegained(transform, { buffer, topicId, offset: lease.from });
  }
  for (const [buffer, { lease, topicId, prepared }] of parts) {
    failed.delete(buffer);
    prepared?.onCommitted();
    // The topic may have been recreated during the commit, and the offset does not apply to its successor.
    const current = runtime.buffers.get(buffer.topic.name, buffer.partition);
    if (current?.topicId === topicId) current?.commits.onCommittedInTransaction(lease.end, prepared?.metadata);
    lease.markProcessed();
  }
}

function decode<M>({ runtime }: Transform<M>, part: Part): Promise<M[]> {
  return messagesOf(part, runtime.slice, reportTo(runtime.options.onInvalid, part.lease)) as Promise<M[]>;
}

async function handle<M extends Message<unknown, unknown>>(
  { runtime, handler, stores }: Transform<M>,
  part: Part,
  messages: readonly M[],
  transaction: Transaction,
): Promise<void> {
  transaction.interrupted.throwIfAborted();
  const batch = new ReceivedBatch(part.call, part.lease, messages) as MessageBatch<M> as BatchOf<M>;
  const state = stores?.of(part.lease.buffer).begin();
  // The scope keeps a handler's `AsyncLocalStorage.enterWith` from reaching the next batch.
  const run = () => new AsyncResource('tidelog.batch').runInAsyncScope(() => handler(batch, transaction, state));
  if (messages.length > 0) await callHandler(part.call, run, batch, runtime.traceScope).finally(() => state?.seal());
  part.changes = state?.changes;
  if (runtime.slice.isOver) await runtime.slice.next();
  // If the producer was closed meanwhile, the loop has ended and would never release another batch.
  transaction.interrupted.throwIfAborted();
}

/**
 * Returns true if the transaction may take other batches. A repeated batch needs its own transaction, so that it cannot
 * keep aborting the others. So does a batch whose position must be committed first. While such a batch is ready, no
 * transaction is shared, because the round-robin order could otherwise skip it indefinitely.
 */
function canShare<M>(transform: Transform<M>, first: Part): boolean {
  const { runtime, stores, failed } = transform;
  if (failed.has(first.lease.buffer)) return false;
  return [...runtime.buffers.unprocessed].every((buffer) => {
    const isReady = buffer.bufferedBytes > 0 && buffer.isReadable && stores?.isReady(buffer) !== false;
    return !isReady || canJoin(transform, buffer);
  });
}

function canJoin<M>({ stores, failed }: Transform<M>, buffer: PartitionBuffer): boolean {
  if (failed.has(buffer) || buffer.commits.isCommitRequired || isRepositioned(buffer)) return false;
  return stores?.isReady(buffer) !== false;
}

function isStopping<M>({ runtime, signal }: Transform<M>): boolean {
  return runtime.isEnded || signal?.aborted === true;
}

/** A batch that cannot begin a transaction may join one, and the reverse, so each phase checks the batches again. */
function offerBuffered({ buffers }: ConsumerRuntime): void {
  for (const buffer of buffers.unprocessed) buffers.offer(buffer);
}

function isRepositioned({ commits, committable = Infinity }: PartitionBuffer): boolean {
  return commits.hasUncommittedSeek || committable < commits.offset;
}

function offsetOf(runtime: ConsumerRuntime, { lease, topicId, prepared }: Part, offset: number): OffsetToCommit {
  const { name, topic, partition, commits } = lease.buffer;
  // Check here that the consumer still owns the partition. The coordinator's epoch check is not enough, because a
  // member that lost the partition may have rejoined with a valid epoch.
  if (!runtime.buffers.has(lease.buffer) || lease.buffer.topicId !== topicId) {
    const text = `Partition ${name} was reassigned or its topic was recreated during the transaction`;
    throw new KafkaError('STALE_MEMBER_EPOCH', text);
  }
  const metadata = prepared?.metadata ?? commits.defaultMetadata;
  return { topic: topic.name, topicId, partition, offset, leaderEpoch: lease.buffer.leaderEpochFor(offset), metadata };
}

/**
 * Reloads the positions that an earlier loop has left. The group's offsets may have changed since, by a reset or by a
 * worker that fenced the producer. Without state, a seek takes precedence over the group's offset. With state, a
 * position cannot be before that offset.
 */
export function reloadPositions<M>({ runtime, stores }: Transform<M>): void {
  for (const buffer of runtime.buffers.all) {
    const { commits, nextCommit = Infinity } = buffer;
    if (stores === undefined && commits.hasUncommittedSeek) continue;
    const isTooLow = stores !== undefined && nextCommit < commits.offset;
    runtime.positions.reloadPosition(buffer, buffer, isTooLow ? commits.offset : buffer.nextCommit);
  }
}

/** Returns the partitions whose position must be committed without waiting for a batch. */
export function uncommittedPositions<M>({ cluster, runtime }: Transform<M>): PartitionBuffer[] {
  const required = [...runtime.buffers.commitRequired];
  return required.filter(({ topic, commits, position, positionEpoch, fetch, isHeld, isRevoked }) => {
    if (position === undefined || isHeld || isRevoked) return false;
    // A seek to an offset has no leader epoch and can be out of range, so its commit waits for a fetch.
    if (commits.hasUncommittedSeek && positionEpoch < 0 && position > (fetch.endOffset ?? -1)) return false;
    return !isDeleted(cluster, topic.name);
  });
}

/** Omits partitions that are not restored, because a restore must see the offset that the group had before. */
export function duePositions<M>(transform: Transform<M>): PartitionBuffer[] {
  return uncommittedPositions(transform).filter((buffer) => transform.stores?.isReady(buffer) !== false);
}

/**
 * Commits the positions without waiting for a batch, so that a handover skips no record of an idle partition. It uses a
 * transaction, because a delayed OffsetCommit request could overwrite the offset of a later batch.
 */
export async function commitPositions<M>(transform: Transform<M>): Promise<void> {
  const { cluster, runtime, groupId, producer, stores } = transform;
  let positions: (Position & OffsetToCommit & { readonly source: RecordSource })[] = [];
  try {
    const committed = await producer.transaction(async (transaction) => {
      positions = duePositions(transform).map((buffer) => {
        const { source, partition, commits } = buffer;
        const { name: topic } = buffer.topic;
        const { topicId = cluster.metadata.image.topics.get(topic)?.topicId } = buffer;
        const offset = must(buffer.nextCommit);
        const leaderEpoch = buffer.leaderEpochFor(offset);
        const kept = offset === commits.offset ? commits.metadata : commits.defaultMetadata;
        const metadata = stores?.of(buffer).metadata ?? kept;
        return { buffer, source, topicId, topic, partition, offset, leaderEpoch, metadata };
      });
      for (const { buffer } of positions) buffer.retain();
      // No fetch reveals that the topic of a paused partition was deleted or recreated.
      await cluster.connect({ topics: positions.map(({ topic }) => topic) });
      const valid = positions.filter(({ buffer, source, topic }) => {
        return buffer.source === source && !isDeleted(cluster, topic);
      });
      await transaction.commitOffsets(groupId, valid, runtime.groupMetadata);
      return valid;
    });
    for (const { buffer, source, offset, metadata } of committed)
      if (buffer.source === source) buffer.commits.onPositionCommitted(offset, metadata);
  } finally {
    for (const position of positions) {
      reloadIfRegained(transform, position);
      position.buffer.onLeaseEnded();
    }
  }
}

/**
 * The consumer may have lost the partition and regained it while an offset commit was in flight. The commit can still
 * succeed, because the coordinator may have treated this member as the owner throughout. The partition's new buffer may
 * then have loaded the offset from before the commit and would repeat or skip records, so reload its position.
 */
function reloadIfRegained<M>({ cluster, runtime }: Transform<M>, { buffer, topicId, offset }: Position): void {
  const { name } = buffer.topic;
  const again = runtime.buffers.get(name, buffer.partition) ?? buffer;
  if (again === buffer || again.commits.hasUncommittedSeek) return;
  const isSameTopic = cluster.metadata.image.topics.get(name)?.topicId === topicId;
  if (isSameTopic) runtime.positions.reloadPosition(again, buffer, buffer.commits.next(offset));
  else runtime.positions.reloadPosition(again);
}

/** The abortable errors that the same batch would cause again until its output, a limit or an ACL changes. */
const repeating: ReadonlySet<string> = new Set([
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
  'TOPIC_AUTHORIZATION_FAILED',
  'GROUP_AUTHORIZATION_FAILED',
]);

/** Returns true if a new transaction for the same batch may succeed after this error. */
export function canRetryTransaction(error: unknown): boolean {
  if (!(error instanceof KafkaError) || error.fatal || repeating.has(error.code)) return false;
  return error.abortable || error.retriable || error.code === 'COMMIT_UNKNOWN';
}
