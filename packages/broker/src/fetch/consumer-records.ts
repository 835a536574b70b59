/** Reads for a consumer from either tier, and continues past the batches on which it would make no progress. */
import type { Chunks } from '@tidelog/base';
import type { ReadBound, Replica, ReplicaRead } from '../replication/replica.ts';
import type { FetchPartition } from './fetch-partition.ts';
import { isLostOnFollower } from './lost-record-checks.ts';
import { endOfEmptyBatches, possiblyConsumedBatch } from './offset-gaps.ts';
import type { RemoteReads, TieredOutcome } from './remote-reads.ts';

/** `leadingBatch` precedes the records in the response. It is not transactional. */
export type ConsumerOutcome = TieredOutcome & { readonly leadingBatch?: Chunks };

export interface ConsumerSource {
  readonly remoteReads: RemoteReads;
  readonly replica: Replica;
  readonly partition: FetchPartition;
}

/** Limits the reads of one fetch that return only empty batches. */
const maxSkippedReads = 32;

export function readForConsumer(
  source: ConsumerSource,
  options: ReplicaRead,
): ConsumerOutcome | Promise<ConsumerOutcome> {
  const outcome = readPastEmptyBatches(source, options);
  if (!(outcome instanceof Promise)) return readPastConsumedBatch(source, options, outcome);
  return outcome.then((late) => readPastConsumedBatch(source, options, late));
}

/**
 * Continues a read whose only batch may have no record left for the consumer. kafkajs and sarama would download that
 * batch once for each of its remaining offsets. The next batch then has the first batch's exemption from the limits.
 */
function readPastConsumedBatch(
  source: ConsumerSource,
  options: ReplicaRead,
  first: TieredOutcome,
): ConsumerOutcome | Promise<ConsumerOutcome> {
  if (first.kind !== 'data') return first;
  const batch = possiblyConsumedBatch(first.records, options.offset);
  if (batch === undefined || !canContinueAt(source.replica, batch.nextOffset, options.upTo)) return first;
  const join = (next: TieredOutcome): ConsumerOutcome => {
    if (next.kind !== 'data') return first;
    const release = (): void => {
      first.release?.();
      next.release?.();
    };
    if (next.records.byteLength === 0) return { ...first, release };
    const fromMemory = first.fromMemory && next.fromMemory;
    return { ...next, leadingBatch: first.records.slice(0, batch.sizeInBytes), release, fromMemory };
  };
  const maxBytes = Math.max(0, options.maxBytes - batch.sizeInBytes);
  const rest = readPastEmptyBatches(source, { ...options, offset: batch.nextOffset, maxBytes });
  return rest instanceof Promise ? rest.then(join) : join(rest);
}

/**
 * Continues a read that has found only empty batches, unless they reach the end of the readable log or a lost segment.
 * kafkajs advances only by records, so it would repeat that fetch forever.
 */
export function readPastEmptyBatches(
  source: ConsumerSource,
  options: ReplicaRead,
  skipped?: { readonly count: number; readonly last: TieredOutcome & { readonly kind: 'data' } },
): TieredOutcome | Promise<TieredOutcome> {
  const { remoteReads, replica, partition } = source;
  const proceed = (outcome: TieredOutcome): TieredOutcome | Promise<TieredOutcome> => {
    // The consumer must advance, because the download of the next batch can evict the empty ones from the cache.
    if (skipped !== undefined && outcome.kind === 'data' && outcome.records.byteLength === 0) {
      outcome.release?.();
      return skipped.last;
    }
    skipped?.last.release?.();
    const count = skipped?.count ?? 0;
    if (outcome.kind !== 'data' || count === maxSkippedReads) return outcome;
    const offset = endOfEmptyBatches(outcome.records);
    if (offset === undefined || !canContinueAt(replica, offset, options.upTo)) return outcome;
    return readPastEmptyBatches(source, { ...options, offset }, { count: count + 1, last: outcome });
  };
  const outcome = remoteReads.read(replica, options, partition);
  return outcome instanceof Promise ? outcome.then(proceed) : proceed(outcome);
}

function canContinueAt(replica: Replica, offset: number, upTo: ReadBound): boolean {
  return !replica.isClosed && offset < replica.endOf(upTo) && !isLostOnFollower(replica, offset);
}
