/**
 * Handles DescribeRecordAges v0, and thereby defines consumer lag in time: the leader's wall clock minus the timestamp
 * of the first batch that a group has not consumed. The metrics, the health report, the console and the CLI all get the
 * value from here.
 */
import { DiskError, type Millis, type World } from '@tidelog/base';
import { handler } from '@tidelog/net';
import {
  DescribeRecordAges,
  ErrorCode,
  maxRecordAgesPerRequest,
  ProtocolError,
  readBatchHeader,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import type { Authorizer } from '@tidelog/security';
import { LRUCache } from 'lru-cache';
import type { RemoteReads } from '../fetch/remote-reads.ts';
import type { Replica } from '../replication/replica.ts';
import type { Replicas } from '../replication/replicas.ts';

export interface RecordAgesDeps {
  readonly world: World;
  readonly replicas: Replicas;
  readonly remoteReads: RemoteReads;
}

interface HandlerDeps {
  readonly recordAges: RecordAges;
  readonly authorizer: Authorizer;
}

type TopicFilter = (topic: string) => boolean;

type RequestedRecord = RequestOf<typeof DescribeRecordAges>['records'][number];
type Result = ResponseInputOf<typeof DescribeRecordAges>['results'][number];

interface BatchSummary {
  /** The timestamp of the first record, or the time when this leader first read it if it has none. */
  readonly timestamp: number;
  /** False for a transaction marker, and for a batch that compaction has emptied. */
  readonly hasRecords: boolean;
  readonly nextOffset: number;
  /** The log's clean point before the read. A later compaction may have removed the batch. */
  readonly cleanPoint: number | undefined;
}

/** How long one request may wait for the disk. The records that are not read by then get REQUEST_TIMED_OUT. */
const readTimeoutMs: Millis = 1000;
const maxCachedBatches = 20_000;
/** Bounds the reads for one offset. After this many batches without records, the next batch supplies the timestamp. */
const maxSkippedBatches = 16;
/** A read from the bucket continues in the background, and a later request finds its result in memory. */
const noWaiter = { wake: (): void => undefined };

export const describeRecordAges = handler(DescribeRecordAges, [0, 0], async (deps: HandlerDeps, request, context) => {
  // ListOffsets reveals the same timestamps with the same permission.
  const canDescribe: TopicFilter = (name) => deps.authorizer.authorize(context, 'DESCRIBE', { type: 'TOPIC', name });
  return { results: await deps.recordAges.describe(request.records, canDescribe) };
});

export class RecordAges {
  readonly #deps: RecordAgesDeps;
  /** Keeps a stalled group from causing a read per request. Within a leader epoch, only compaction changes a batch. */
  readonly #batches = new LRUCache<string, BatchSummary>({ max: maxCachedBatches });

  constructor(deps: RecordAgesDeps) {
    this.#deps = deps;
  }

  /** Reads one batch at a time, which bounds the memory and the disk bandwidth that a request can use. */
  async describe(records: readonly RequestedRecord[], canDescribe: TopicFilter = () => true): Promise<Result[]> {
    const { deadlines } = this.#deps.replicas;
    const timeout = Promise.withResolvers<void>();
    const results = records.map((_, index): Result => {
      return { errorCode: index < maxRecordAgesPerRequest ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.INVALID_REQUEST };
    });
    let isTimedOut = false;
    const deadline = deadlines.after(readTimeoutMs, () => {
      isTimedOut = true;
      timeout.resolve();
    });
    const describeAll = async (): Promise<void> => {
      for (const [index, record] of records.slice(0, maxRecordAgesPerRequest).entries()) {
        const result = canDescribe(record.topic)
          ? await this.#describeOne(record)
          : { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED };
        if (isTimedOut) return;
        results[index] = result;
      }
    };
    try {
      await Promise.race([describeAll(), timeout.promise]);
    } finally {
      deadlines.cancel(deadline);
    }
    return results;
  }

  async #describeOne({ topic, partition, offset }: RequestedRecord): Promise<Result> {
    const { replicas } = this.#deps;
    const replica = replicas.get(topic, partition);
    if (replica === undefined) return { errorCode: replicas.errorOf(topic, partition) };
    if (replica.role !== 'leader') return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };
    if (offset >= replica.highWatermark) return { errorCode: ErrorCode.OFFSET_NOT_AVAILABLE };
    try {
      const { logStartOffset } = replica;
      return { ...(await this.#ageFrom(replica, offset)), ...(offset < logStartOffset && { logStartOffset }) };
    } catch (cause) {
      if (!(cause instanceof DiskError || cause instanceof ProtocolError)) throw cause;
      return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR };
    }
  }

  /** Returns the age of the first record at or after the offset that a consumer can receive, or 0 if there is none. */
  async #ageFrom(replica: Replica, offset: number): Promise<Result> {
    let next = Math.max(offset, replica.logStartOffset);
    for (let skipped = 0; next < replica.highWatermark; skipped++) {
      const batch = await this.#batchAt(replica, next);
      if (batch === undefined) return { errorCode: ErrorCode.NONE, ageMs: -1 };
      if (batch.hasRecords || skipped === maxSkippedBatches) {
        const ageMs = Math.max(0, Math.round(this.#deps.world.clock.wall() - batch.timestamp));
        return { errorCode: ErrorCode.NONE, ageMs };
      }
      next = batch.nextOffset;
    }
    // A new leader may have committed records above its high watermark.
    if (!replica.core.isHighWatermarkCurrent) return { errorCode: ErrorCode.OFFSET_NOT_AVAILABLE };
    return { errorCode: ErrorCode.NONE, ageMs: 0 };
  }

  /** Returns the first batch at or after the offset, or undefined if it cannot be read now. */
  async #batchAt(replica: Replica, offset: number): Promise<BatchSummary | undefined> {
    const key = `${replica.topicId}:${replica.partition}:${replica.leaderEpoch}:${offset}`;
    const cached = this.#batches.get(key);
    const cleanPoint = replica.log?.cleanPoint;
    if (cached !== undefined && cached.cleanPoint === cleanPoint) return cached;
    const oneBatch = { offset, maxBytes: 1, minOneBatch: true, upTo: 'highWatermark' } as const;
    const outcome = await this.#deps.remoteReads.read(replica, oneBatch, noWaiter);
    const header = outcome.kind === 'data' ? readBatchHeader(outcome.records) : undefined;
    if (header === undefined) return undefined;
    // In these two cases, the base timestamp is not that of the first record.
    const usesMax = header.timestampType === 'LogAppendTime' || header.hasDeleteHorizon;
    const timestamp = usesMax ? header.maxTimestamp : header.baseTimestamp;
    const nextOffset = header.lastOffset + 1;
    const firstReadAt = cached?.nextOffset === nextOffset ? cached.timestamp : this.#deps.world.clock.wall();
    const batch = {
      timestamp: timestamp < 0 ? firstReadAt : timestamp,
      hasRecords: !header.isControl && header.recordCount > 0,
      nextOffset,
      cleanPoint,
    };
    this.#batches.set(key, batch);
    return batch;
  }
}
