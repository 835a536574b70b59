/**
 * Reads committed records directly from the partition leaders' logs. It sends no requests, so interceptions, quotas and
 * ACLs do not affect it.
 */
import { errorMessage, parseExactJson } from '@tidelog/base';
import type { Replica, TieredOutcome } from '@tidelog/broker';
import { batchesOf, recordsOf, VisibleBatches, type Record } from '@tidelog/protocol';
import type { ClusterRuntime } from './cluster-runtime.ts';
import type { RecordFormat, TestRecord, TypedRecord, TypedTopic } from './records.ts';

const readBytes = 4 * 1024 * 1024;
/**
 * A read from the bucket can have one cache miss each for a manifest, a page, a footer and a chunk. Reaching this limit
 * indicates an outage.
 */
const maxMisses = 8;

/** Returns the leader of each partition, or undefined if the topic does not exist or a partition has no leader. */
export function leadersOf(runtime: ClusterRuntime, topic: string): Replica[] | undefined {
  const partitions = runtime.image?.topics.get(topic)?.partitions;
  if (partitions === undefined) return undefined;
  const leaders = Array.from({ length: partitions.size }, (_, partition) => leaderOf(runtime, topic, partition));
  return leaders.every((leader) => leader !== undefined) ? leaders : undefined;
}

/** Returns undefined also for a new leader that does not know yet which records are committed (KIP-207). */
export function leaderOf(runtime: ClusterRuntime, topic: string, partition: number): Replica | undefined {
  const replicas = runtime.brokers().flatMap((broker) => broker.replicas.get(topic, partition) ?? []);
  const newestEpoch = Math.max(...replicas.map(({ leaderEpoch }) => leaderEpoch));
  const leader = replicas.find(({ role, leaderEpoch }) => role === 'leader' && leaderEpoch === newestEpoch);
  return leader?.core.isHighWatermarkCurrent ? leader : undefined;
}

/**
 * Returns the records from offset `from` on that a read_committed consumer would receive. Returns undefined if the log
 * became unreadable, for example because its broker was killed.
 */
export async function readCommitted(runtime: ClusterRuntime, leader: Replica, from = 0): Promise<Record[] | undefined> {
  const end = leader.lastStableOffset;
  const records: Record[] = [];
  let misses = 0;
  for (let offset = Math.max(from, leader.logStartOffset); offset < end;) {
    const broker = runtime.brokers().find(({ replicas }) => replicas.get(leader.topic, leader.partition) === leader);
    const { promise: downloaded, resolve: wake } = Promise.withResolvers<void>();
    const options = { offset, maxBytes: readBytes, minOneBatch: true, upTo: 'highWatermark' } as const;
    const isRemote = offset < (leader.log?.localLogStartOffset ?? 0);
    const outcome: TieredOutcome | undefined = await broker?.remoteReads.read(leader, options, { wake });
    if (outcome?.kind !== 'data') return undefined;
    if (isRemote && outcome.records.byteLength === 0 && !outcome.fromMemory) {
      if (++misses > maxMisses) return undefined;
      await downloaded;
      continue;
    }
    misses = 0;
    const batches = [...batchesOf(outcome.records)].filter(({ header }) => header.baseOffset < end);
    // A read can skip an abort marker. Listing that transaction would hide its producer's later records.
    const range = { from: Math.max(offset, batches[0]?.header.baseOffset ?? 0), to: end };
    const visible = new VisibleBatches(outcome.abortedTransactions?.() ?? leader.log?.abortedTransactions(range) ?? []);
    for (const { header, bytes } of batches.filter((batch) => visible.has(batch.header, batch.bytes))) {
      for (const record of recordsOf(bytes, header)) if (record.offset >= offset) records.push(record);
    }
    offset = batches.at(-1)?.header.nextOffset ?? end;
  }
  return records;
}

export function decodeRecord<Format extends RecordFormat>(
  record: Record,
  partition: number,
  format?: Format,
): TestRecord<Format> {
  const { offset, timestamp } = record;
  const decode = (bytes: Buffer | null): Buffer | string | null =>
    bytes && (format === 'buffer' ? Buffer.from(bytes) : bytes.toString());
  const headers = Object.fromEntries(record.headers.map(({ key, value }) => [key.toString(), decode(value)]));
  let value: unknown = decode(record.value);
  try {
    if (format === 'json' && typeof value === 'string') value = parseExactJson(value);
  } catch (cause) {
    throw new Error(
      `the value at offset ${offset} of partition ${partition} is not JSON: ${String(value).slice(0, 100)}`,
      { cause },
    );
  }
  return { partition, offset, timestamp, key: decode(record.key), value, headers } as TestRecord<Format>;
}

export async function deserializeRecord<Key, Value>(
  record: Record,
  partition: number,
  topic: TypedTopic<Key, Value, never, never>,
): Promise<TypedRecord<Key, Value>> {
  // A serde may return the bytes that it receives, which must not be the log's own memory.
  const copy = (bytes: Buffer | null): Buffer | null => bytes && Buffer.from(bytes);
  try {
    const key = await topic.key.deserialize(copy(record.key), { topic: topic.name, part: 'key' });
    const value = await topic.value.deserialize(copy(record.value), { topic: topic.name, part: 'value' });
    return { ...decodeRecord(record, partition, 'string'), key, value };
  } catch (cause) {
    const where = `offset ${record.offset} of ${topic.name}-${partition}`;
    throw new Error(`cannot deserialize the record at ${where}: ${errorMessage(cause)}`, { cause });
  }
}
