/**
 * Handles DeleteRecords v0-2. It advances the log start offset to the given offset (-1 means the high watermark) and
 * responds when every live or electable replica has saved that offset. Internal topics are rejected, and so are
 * compact-only topics, which must keep the latest record of each key. In a tiered topic, the controller commits the
 * offset first.
 */
import { isInternalTopic, type Deadline, type Deadlines, type Millis } from '@tidelog/core';
import { handler, type RequestContext } from '@tidelog/net';
import { DeleteRecords, ErrorCode, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import type { Authorizer } from '@tidelog/security';
import type { LowWatermarkWaiter } from '../../replication/core/partition-events.ts';
import type { Replica } from '../../replication/replica.ts';
import type { Replicas } from '../../replication/replicas.ts';
import { distinctPartitions } from '../../requests/duplicate-items.ts';

export interface DeleteRecordsDeps {
  readonly replicas: Replicas;
  readonly authorizer: Authorizer;
}

type DeleteRecordsRequest = RequestOf<typeof DeleteRecords>;
type DeleteRecordsResponse = ResponseInputOf<typeof DeleteRecords>;
type PartitionResult = DeleteRecordsResponse['topics'][number]['partitions'][number];

export const deleteRecords = handler(DeleteRecords, [0, 2], handleDeleteRecords);

async function handleDeleteRecords(
  deps: DeleteRecordsDeps,
  request: DeleteRecordsRequest,
  context: RequestContext,
): Promise<DeleteRecordsResponse> {
  const pending: Promise<void>[] = [];
  const topicResults = await context.inSteps(startDeletions(deps, { request, context, pending }));
  await Promise.all(pending);
  return { topics: topicResults };
}

interface Deletions {
  readonly request: DeleteRecordsRequest;
  readonly context: RequestContext;
  /** Receives a promise for each partition whose result is filled in later. */
  readonly pending: Promise<void>[];
}

function* startDeletions(
  { replicas, authorizer }: DeleteRecordsDeps,
  { request, context, pending }: Deletions,
): Generator<void, DeleteRecordsResponse['topics']> {
  const limits = { deadlines: replicas.deadlines, timeoutMs: request.timeoutMs, tiering: replicas.tiering, context };
  const topics: { name: string; partitions: PartitionResult[] }[] = [];
  for (const { name, partitions } of distinctPartitions(request.topics, ({ partitionIndex }) => partitionIndex)) {
    yield;
    const isAllowed = authorizer.authorize(context, 'DELETE', { type: 'TOPIC', name });
    const results: PartitionResult[] = [];
    topics.push({ name, partitions: results });
    for (const [i, { partitionIndex, offset }] of partitions.entries()) {
      const replica = isAllowed ? replicas.get(name, partitionIndex) : undefined;
      const errorCode = isAllowed ? replicas.errorOf(name, partitionIndex) : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      const result = replica === undefined ? failed(partitionIndex, errorCode) : deleteUpTo(replica, offset, limits);
      if (result instanceof Promise) pending.push(result.then((later) => void (results[i] = later)));
      else results[i] = result;
      yield;
    }
  }
  return topics;
}

interface WaitLimits extends Pick<Replicas, 'deadlines' | 'tiering'> {
  readonly timeoutMs: Millis;
  readonly context: RequestContext;
}

function deleteUpTo(
  replica: Replica,
  offset: number,
  { deadlines, timeoutMs, tiering, context }: WaitLimits,
): PartitionResult | Promise<PartitionResult> {
  const { topic, partition, log } = replica;
  if (isInternalTopic(topic)) return failed(partition, ErrorCode.INVALID_TOPIC_EXCEPTION);
  const error = replica.checkEpoch(-1, { leaderOnly: true });
  if (error !== ErrorCode.NONE || log === undefined) return failed(partition, error || ErrorCode.KAFKA_STORAGE_ERROR);
  const { cleanupPolicy } = log.config;
  if (cleanupPolicy.includes('compact') && !cleanupPolicy.includes('delete')) {
    return failed(partition, ErrorCode.POLICY_VIOLATION);
  }
  const target = offset === -1 ? replica.highWatermark : offset;
  if (target < 0 || target > replica.highWatermark) return failed(partition, ErrorCode.OFFSET_OUT_OF_RANGE);
  return new Promise((resolve) => {
    const waiter = new DeleteWaiter(partition, resolve, { deadlines, timeoutMs });
    context.onClose(() => waiter.onLowWatermark(ErrorCode.REQUEST_TIMED_OUT, -1));
    if (tiering === undefined || !log.config.remoteStorageEnable) return moveLogStart(replica, target, waiter);
    // Report any failed commit as NOT_LEADER_OR_FOLLOWER, so that the client retries, for example after a controller
    // change.
    const onCommitted = (commitError: number): void =>
      commitError === ErrorCode.NONE && replica.role === 'leader'
        ? moveLogStart(replica, target, waiter)
        : waiter.onLowWatermark(ErrorCode.NOT_LEADER_OR_FOLLOWER, -1);
    void tiering.commitLogStart(replica, target).then(onCommitted);
  });
}

function moveLogStart(replica: Replica, offset: number, waiter: LowWatermarkWaiter): void {
  replica.log?.incrementLogStartOffset(offset, 'DeleteRecords');
  // Retention may have advanced the offset earlier, without saving it.
  replica.onLogStartMoved();
  replica.submit({ type: 'deleteParked', offset, waiter });
}

class DeleteWaiter implements LowWatermarkWaiter {
  settled = false;
  readonly #partition: number;
  readonly #resolve: (result: PartitionResult) => void;
  readonly #deadlines: Deadlines;
  readonly #deadline: Deadline;

  constructor(
    partition: number,
    resolve: (result: PartitionResult) => void,
    { deadlines, timeoutMs }: { readonly deadlines: Deadlines; readonly timeoutMs: Millis },
  ) {
    this.#partition = partition;
    this.#resolve = resolve;
    this.#deadlines = deadlines;
    this.#deadline = deadlines.after(timeoutMs, () => this.#settle(ErrorCode.REQUEST_TIMED_OUT, -1));
  }

  onLowWatermark(errorCode: ErrorCode, lowWatermark: number): void {
    if (this.settled) return;
    this.#deadlines.cancel(this.#deadline);
    this.#settle(errorCode, lowWatermark);
  }

  #settle(errorCode: ErrorCode, lowWatermark: number): void {
    this.settled = true;
    this.#resolve({ partitionIndex: this.#partition, lowWatermark, errorCode });
  }
}

function failed(partitionIndex: number, errorCode: ErrorCode): PartitionResult {
  return { partitionIndex, lowWatermark: -1, errorCode };
}
