/** Converts between jobs and the records that carry them. */
import { must, type Chunks } from '@tidelog/base';
import {
  BatchRecord,
  encodeJobHeader,
  jobHeaderName,
  jobHeaderOf,
  jobPriorities,
  maxJobsPerRequest,
  maxSizeOfRecord,
  readBatchHeader,
  recordCursor,
  verifyCrc,
  type RecordInput,
} from '@tidelog/protocol';
import { KafkaError } from '../kafka-error.ts';
import { headerPairs, MessageHeaders, noHeaders } from '../message-headers.ts';
import type { Bytes } from '../producer/record.ts';
import { wireDelayOf, type Delay } from './core/due-time.ts';
import { decodeBackoff, encodeBackoff, type RetryPolicy } from './core/retry-policy.ts';
import type { JobOptions } from './options.ts';

const maxRequestBytes = 512 * 1024;
/** Half of the leader's limit. */
const maxRequestHeaders = 10_000;
/** The leader does not read this header. */
const backoffHeaderName = '__job.backoff';

const isApplicationHeader = (key: string): boolean => key !== jobHeaderName && key !== backoffHeaderName;

export const toBytes = (value: Bytes): Uint8Array | null => (typeof value === 'string' ? Buffer.from(value) : value);

export interface JobRecord extends RecordInput {
  readonly headers: ReturnType<typeof recordHeadersOf>;
}

/** Converts serialized values, synchronously unless a serializer is asynchronous. */
export function whenSerialized<Result>(
  values: readonly (Bytes | Promise<Bytes>)[],
  convert: (serialized: readonly Bytes[]) => Result,
): Result | Promise<Result> {
  if (!values.some((bytes) => bytes instanceof Promise)) return convert(values as Bytes[]);
  const converted = Promise.all(values.map((bytes) => Promise.resolve(bytes))).then(convert);
  // A call that waits for earlier ones receives the failure later, or not at all if it times out.
  converted.catch(() => undefined);
  return converted;
}

/** Returns the application's headers, followed by those for the options that the job or its queue sets. */
export function recordHeadersOf(
  options: JobOptions & Delay,
  ofQueue?: RetryPolicy,
  addId = 0,
): { key: string; value: Uint8Array | null }[] {
  const { name = '', priority = jobPriorities.normal, headers = [] } = options;
  const { attempts = ofQueue?.attempts ?? 0, backoff = ofQueue?.backoff } = options;
  const own = headerPairs(headers).filter(([key]) => isApplicationHeader(key));
  const all = own.map(([key, value]) => ({ key, value: toBytes(value) }));
  if (backoff !== undefined) all.push({ key: backoffHeaderName, value: toBytes(encodeBackoff(backoff)) });
  const delay = wireDelayOf(options);
  if (name === '' && priority === jobPriorities.normal && addId + attempts + delay.at + delay.delayMs === 0) return all;
  return [...all, { key: jobHeaderName, value: encodeJobHeader({ name, priority, attempts, addId, ...delay }) }];
}

export function applicationHeadersOf(record: BatchRecord): MessageHeaders {
  const headers = record.headers.filter(({ key }) => isApplicationHeader(key.toString()));
  return headers.length === 0 ? noHeaders : new MessageHeaders({ headerCount: headers.length, headers });
}

/** Returns a job's attempts and backoff. The worker's options apply only where the job has none. */
export function retryPolicyOf(
  { headers }: BatchRecord,
  ofWorker: RetryPolicy,
): RetryPolicy & { readonly lacksFunction: boolean } {
  const stored = headers.find(({ key }) => key.toString() === backoffHeaderName)?.value?.toString() ?? '';
  return {
    attempts: jobHeaderOf(headers).attempts || ofWorker.attempts,
    backoff: decodeBackoff(stored) ?? ofWorker.backoff,
    lacksFunction: stored === 'function' && typeof ofWorker.backoff !== 'function',
  };
}

/** Splits records into the contents of successive requests. */
export function* requestsOf(records: readonly RecordInput[]): Generator<RecordInput[]> {
  let start = 0;
  let bytes = 0;
  let headers = 0;
  for (const [index, record] of records.entries()) {
    bytes += maxSizeOfRecord(record);
    headers += record.headers?.length ?? 0;
    const isFull = bytes >= maxRequestBytes || headers >= maxRequestHeaders;
    if (!isFull && index + 1 < Math.min(start + maxJobsPerRequest, records.length)) continue;
    yield records.slice(start, index + 1);
    start = index + 1;
    bytes = 0;
    headers = 0;
  }
}

/** Pairs each job of a response with its record. */
export function withRecords<Entry extends { readonly offset: number }>(response: {
  readonly jobs: readonly Entry[];
  readonly records: Chunks | null;
}): [Entry, BatchRecord][] {
  if (response.jobs.length === 0) return [];
  const batch = must(response.records ?? undefined);
  const header = readBatchHeader(batch);
  if (header === undefined || !verifyCrc(batch, 0, header))
    throw new KafkaError('CORRUPT_MESSAGE', 'The jobs in a response have an invalid checksum');
  const cursor = recordCursor(batch, header);
  return response.jobs.map((job) => {
    cursor.next();
    cursor.offset = job.offset;
    return [job, new BatchRecord(cursor)];
  });
}

/** The caller may reuse its buffers as soon as `add` has returned. */
export function copyOf<Job extends RecordInput>(record: Job): Job {
  const copy = (bytes: Uint8Array | null): Buffer | null => bytes && Buffer.from(bytes);
  const headers = record.headers?.map(({ key, value }) => ({ key, value: copy(value) })) ?? [];
  return { ...record, value: copy(record.value), headers };
}
