/** Implements `Consumer.transform`: processes each batch in a transaction that also commits the batch's offsets. */
import { must, type Uuid } from '@tidelog/core';
import type { Cluster } from '../cluster/cluster.ts';
import { KafkaError } from '../kafka-error.ts';
import type { Producer } from '../producer/producer.ts';
import type { OffsetToCommit } from '../producer/transaction-manager.ts';
import type { Transaction } from '../producer/transaction.ts';
import type { TypedTopic } from '../serde/topic.ts';
import { callHandler } from '../telemetry/tracing.ts';
import type { BatchOptions } from './batch-collector.ts';
import { isDeleted, type ConsumerRuntime } from './consumer-runtime.ts';
import { messagesOf, ReceivedBatch, reportTo, type Delivery, type MessageBatch } from './message-batch.ts';
import type { Message, RecordSource } from './message.ts';
import type { PartitionBuffer } from './partition-buffer.ts';
import type { PreparedChanges } from './state-store.ts';
import type { StateStores } from './state-stores.ts';
import type { State } from './state.ts';

/** Processes one batch inside a transaction. Produce the output with `transaction.send`. */
export type TransformHandler<M> = (batch: MessageBatch<M>, transaction: Transaction) => unknown;

/** Processes one batch inside a transaction, with the state of the batch's partition. */
export type StatefulHandler<M, S> = (batch: MessageBatch<M>, transaction: Transaction, state: S) => unknown;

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
}

/** The first unprocessed offset of a partition when a transaction began. */
interface Position {
  readonly buffer: PartitionBuffer;
  readonly topicId: Uuid | undefined;
  readonly offset: number;
}

export async function transformBatch<M extends Message<unknown, unknown>>(
  transform: Transform<M>,
  delivery: Delivery,
): Promise<void> {
  const { runtime, groupId, producer, handler, stores } = transform;
  const { lease, call } = delivery;
  const { buffer, end } = lease;
  const { topicId } = buffer;
  const store = stores?.of(buffer);
  const messages = (await messagesOf(delivery, runtime.slice, reportTo(runtime.options.onInvalid, lease))) as M[];
  const batch = new ReceivedBatch(call, lease, messages);
  const { topic, partition } = batch;
  const commitAt = async (
    offset: number,
    transaction: Transaction,
    metadata = buffer.commits.defaultMetadata,
  ): Promise<void> => {
    // Check here that the consumer still owns the partition. The coordinator's epoch check is not enough, because a
    // member that lost the partition may have rejoined with a valid epoch.
    if (!runtime.buffers.has(buffer) || buffer.topicId !== topicId) {
      const text = `Partition ${buffer.name} was reassigned or its topic was recreated during the transaction`;
      throw new KafkaError('STALE_MEMBER_EPOCH', text);
    }
    const position = { topic, topicId, partition, offset, leaderEpoch: buffer.positionEpoch, metadata };
    await transaction.commitOffsets(groupId, [position], runtime.groupMetadata);
  };
  let mayHaveCommitted = false;
  let committed: PreparedChanges | undefined;
  try {
    if (buffer.commits.hasUncommittedSeek || lease.from < buffer.commits.offset) {
      // After a seek or a truncation, first commit the position in a separate transaction. If the batch's transaction
      // then fails, the committed offset leads this consumer or the next owner back to the batch.
      await producer.transaction((transaction) => commitAt(lease.from, transaction));
      if (lease.isStale) return;
      buffer.commits.onPositionCommitted(lease.from);
    }
    committed = await producer.transaction(async (transaction) => {
      const state = store?.begin();
      try {
        if (messages.length > 0) await callHandler(call, (input) => handler(input, transaction, state), batch, groupId);
      } finally {
        state?.seal();
      }
      const prepared = state && (await store?.prepare(state.changes, transaction, producer));
      stores?.checkTopics();
      await commitAt(end, transaction, prepared?.metadata);
      mayHaveCommitted = true;
      return prepared;
    });
    committed?.onCommitted();
  } catch (error) {
    // If the commit may have succeeded, reload the position from the group's committed offset. The batch is then
    // redelivered only if the commit failed. Reloading also discards the partition's state.
    if (mayHaveCommitted && !buffer.commits.hasUncommittedSeek) runtime.positions.reloadPosition(buffer);
    throw error;
  } finally {
    reloadIfRegained(transform, { buffer, topicId, offset: lease.from });
  }
  // The topic may have been recreated during the commit, and the offset does not apply to its successor.
  const current = runtime.buffers.get(topic, partition);
  if (current?.topicId === topicId) current?.commits.onCommittedInTransaction(end, committed?.metadata);
  lease.markProcessed();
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
  return runtime.buffers.all.filter(({ topic, commits, position, positionEpoch, fetch, isHeld, isRevoked }) => {
    if (!commits.isCommitRequired || position === undefined || isHeld || isRevoked) return false;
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
        const { source, partition, positionEpoch: leaderEpoch, commits } = buffer;
        const { name: topic } = buffer.topic;
        const { topicId = cluster.metadata.image.topics.get(topic)?.topicId } = buffer;
        const offset = must(buffer.nextCommit);
        const kept = offset === commits.offset ? commits.metadata : commits.defaultMetadata;
        const metadata = stores?.of(buffer).metadata ?? kept;
        return { buffer, source, topicId, topic, partition, offset, leaderEpoch, metadata };
      });
      for (const { buffer } of positions) buffer.retain();
      // No fetch reveals that the topic of a paused partition was deleted or recreated.
      await cluster.metadata.refresh(positions.map(({ topic }) => topic));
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
 * Simulation seed 25002263 found this case.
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
