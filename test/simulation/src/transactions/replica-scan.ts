/** Reads partition 0 of a topic from one replica with read_committed, and filters aborted records as a client does. */
import { must } from '@tidelog/base';
import {
  batchesOf,
  ErrorCode,
  Fetch,
  readControlRecord,
  recordsOf,
  verifyCrc,
  type ResponseOf,
} from '@tidelog/protocol';
import { Violation } from '../violation.ts';
import { onlyNetworkErrors, type SimClient } from '../workload/sim-client.ts';
import type { KeyedRecord, Scan } from './oracle/cleaned-log.ts';

type Fetched = ResponseOf<typeof Fetch>['responses'][number]['partitions'][number];

const readCommitted = 1;

/** Reads up to the last stable offset or the first error. Returns undefined if the first fetch fails. */
export async function scanReplica(client: SimClient, topic: string, node: number): Promise<Scan | undefined> {
  let from = 0;
  let fetched = await fetchFrom(client, { topic, node, offset: from });
  if (fetched?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
    from = Math.max(0, fetched.logStartOffset);
    fetched = await fetchFrom(client, { topic, node, offset: from });
  }
  if (fetched?.errorCode !== ErrorCode.NONE) return undefined;
  const { lastStableOffset } = fetched;
  const records: KeyedRecord[] = [];
  let to = from;
  while (fetched?.errorCode === ErrorCode.NONE) {
    const before = to;
    to = collectCommitted(fetched, to, records);
    if (to === before || to >= lastStableOffset) break;
    fetched = await fetchFrom(client, { topic, node, offset: to });
  }
  return { node, from, to, records, endedAt: client.now };
}

async function fetchFrom(
  client: SimClient,
  { topic, node, offset }: { readonly topic: string; readonly node: number; readonly offset: number },
): Promise<Fetched | undefined> {
  const topicId = client.topicId(topic);
  if (topicId === undefined) {
    await client.refresh();
    return undefined;
  }
  const maxBytes = 2000 + client.random.below(30_000);
  const topics = [{ topic, topicId, partitions: [{ partition: 0, fetchOffset: offset, partitionMaxBytes: maxBytes }] }];
  const request = {
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes,
    isolationLevel: readCommitted,
    topics,
    forgottenTopicsData: [],
  };
  const response = await client.send({ nodeId: node, channel: 'scan' }, Fetch, request).catch(onlyNetworkErrors);
  return response?.responses[0]?.partitions[0];
}

/** Adds the committed records at or after `position` to `out`, and returns the next position. */
function collectCommitted({ records, abortedTransactions }: Fetched, position: number, out: KeyedRecord[]): number {
  const upcoming = (abortedTransactions ?? []).toSorted((a, b) => a.firstOffset - b.firstOffset);
  const aborting = new Set<number>();
  let next = position;
  for (const { header, bytes } of records === null ? [] : batchesOf(records)) {
    if (!verifyCrc(bytes, 0, header)) {
      throw new Violation('corrupt record served', `the batch at offset ${header.baseOffset} has an invalid CRC`);
    }
    next = Math.max(next, header.nextOffset);
    while ((upcoming[0]?.firstOffset ?? Infinity) <= header.lastOffset) aborting.add(must(upcoming.shift()).producerId);
    for (const { offset, key, value } of recordsOf(bytes)) {
      if (header.isControl) {
        if (readControlRecord(key)?.name === 'ABORT') aborting.delete(header.producerId);
      } else if (offset >= position && !aborting.has(header.producerId)) {
        out.push({ offset, key: String(key), value: value?.toString() ?? null });
      }
    }
  }
  return next;
}
