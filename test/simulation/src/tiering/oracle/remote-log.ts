/** Reads the remote part of a log straight from the object store, for the checks that compare whole logs. */
import { BucketError, type Bucket } from '@tidelog/base';
import type { AbortedTransaction, PartitionLog } from '@tidelog/log';
import { batchesOf, type BatchHeader, type BatchSlice } from '@tidelog/protocol';
import { Manifests, readFooter, readSegment, type RemoteSegment } from '@tidelog/remote';
import { Violation } from '../../violation.ts';

/** Returns the segments of a manifest. An empty key stands for a partition without a manifest. */
export async function segmentsOf(bucket: Bucket, manifestKey: string): Promise<RemoteSegment[]> {
  if (manifestKey === '') return [];
  const manifests = new Manifests(bucket);
  return await manifests
    .load(manifestKey)
    .then((manifest) => collect(manifests.segments(manifest)))
    .catch(asViolation);
}

export async function batchesOfSegment(bucket: Bucket, segment: RemoteSegment): Promise<BatchSlice[]> {
  const chunks = await collect(readSegment(bucket, segment)).catch(asViolation);
  return chunks.flatMap((chunk) => [...batchesOf(chunk)]);
}

/** Returns the batches of the remote segment that contains the offset, starting with the batch that contains it. */
export async function remoteBatchesAt(bucket: Bucket, log: PartitionLog, offset: number): Promise<BatchSlice[]> {
  const batches = await batchesOfSegment(bucket, await segmentAt(bucket, log, offset));
  return batches.filter(({ header }) => header.lastOffset >= offset);
}

/** Returns the aborted transactions that overlap a batch, from the tier that serves the batch. */
export async function abortedIn(
  bucket: Bucket | undefined,
  log: PartitionLog,
  { baseOffset: from, nextOffset: to }: BatchHeader,
): Promise<AbortedTransaction[]> {
  if (bucket === undefined || from >= log.localLogStartOffset) return log.abortedTransactions({ from, to });
  const { aborted } = await readFooter(bucket, await segmentAt(bucket, log, from));
  return aborted
    .filter(({ firstOffset, lastOffset }) => firstOffset < to && lastOffset >= from)
    .map(({ producerId, firstOffset }) => ({ producerId, firstOffset }));
}

async function segmentAt(bucket: Bucket, log: PartitionLog, offset: number): Promise<RemoteSegment> {
  const segments = await segmentsOf(bucket, log.tier.remote?.manifest ?? '');
  const segment = segments.find(({ baseOffset, nextOffset }) => baseOffset <= offset && offset < nextOffset);
  if (segment !== undefined) return segment;
  throw new Violation('offset gap', `${log.path}: offset ${offset} is neither on disk nor in the bucket`);
}

async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}

function asViolation(error: unknown): never {
  throw error instanceof BucketError ? new Violation('referenced object missing', error.message) : error;
}
