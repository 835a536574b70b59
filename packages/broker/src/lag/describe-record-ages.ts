/**
 * Handles DescribeRecordAges v0, and thereby defines consumer lag in time: the leader's wall clock minus the timestamp
 * of the first batch that a group has not consumed. The metrics, the health report, the console and the CLI all get the
 * value from here.
 */
import { DiskError, type Millis, type World } from '@tidelog/core';
import { handler, type RequestContext } from '@tidelog/net';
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
  readonly authorizer: Authorizer;
}

type RequestedRecord = RequestOf<typeof DescribeRecordAges>['records'][number];
type Result = ResponseInputOf<typeof DescribeRecordAges>['results'][number];

/** How long one request may wait for the disk. The records that are not read by then get REQUEST_TIMED_OUT. */
const readTimeoutMs: Millis = 1000;
const maxCachedTimestamps = 20_000;
/** A read from the bucket continues in the background, and a later request finds its result in memory. */
const noWaiter = { wake: (): void => undefined };

export const describeRecordAges = handler(DescribeRecordAges, [0, 0], async (ages: RecordAges, request, context) => ({
  results: await ages.describe(request.records, context),
}));

export class RecordAges {
  readonly #deps: RecordAgesDeps;
  /** Keeps a stalled group from causing a read per request. Within one leader epoch, committed records never change. */
  readonly #timestamps = new LRUCache<string, number>({ max: maxCachedTimestamps });

  constructor(deps: RecordAgesDeps) {
    this.#deps = deps;
  }

  /** Reads one batch at a time, which bounds the memory and the disk bandwidth that a request can use. */
  async describe(records: readonly RequestedRecord[], context: RequestContext): Promise<Result[]> {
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
        const result = await this.#describeOne(record, context);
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

  async #describeOne({ topic, partition, offset }: RequestedRecord, context: RequestContext): Promise<Result> {
    const { world, replicas, authorizer } = this.#deps;
    // ListOffsets reveals the same timestamps with the same permission.
    if (!authorizer.authorize(context, 'DESCRIBE', { type: 'TOPIC', name: topic })) {
      return { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED };
    }
    const replica = replicas.get(topic, partition);
    if (replica === undefined) return { errorCode: replicas.errorOf(topic, partition) };
    if (replica.role !== 'leader') return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };
    // If the record has been deleted, the oldest record that the group can still consume is the first in the log.
    const first = Math.max(offset, replica.logStartOffset);
    if (first >= replica.highWatermark) return { errorCode: ErrorCode.OFFSET_NOT_AVAILABLE };
    try {
      const timestamp = await this.#timestampAt(replica, first);
      const ageMs = timestamp < 0 ? -1 : Math.max(0, Math.round(world.clock.wall() - timestamp));
      return { errorCode: ErrorCode.NONE, ageMs };
    } catch (cause) {
      if (!(cause instanceof DiskError || cause instanceof ProtocolError)) throw cause;
      return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR };
    }
  }

  /** Returns the timestamp of the batch at the offset, or -1 if it has none or cannot be read now. */
  async #timestampAt(replica: Replica, offset: number): Promise<number> {
    const key = `${replica.topicId}:${replica.partition}:${replica.leaderEpoch}:${offset}`;
    const cached = this.#timestamps.get(key);
    if (cached !== undefined) return cached;
    const oneBatch = { offset, maxBytes: 1, minOneBatch: true, upTo: 'highWatermark' } as const;
    const outcome = await this.#deps.remoteReads.read(replica, oneBatch, noWaiter);
    const header = outcome.kind === 'data' ? readBatchHeader(outcome.records) : undefined;
    if (header === undefined) return -1;
    // In these two cases, the base timestamp is not that of the first record.
    const usesMax = header.timestampType === 'LogAppendTime' || header.hasDeleteHorizon;
    const timestamp = usesMax ? header.maxTimestamp : header.baseTimestamp;
    this.#timestamps.set(key, timestamp);
    return timestamp;
  }
}
