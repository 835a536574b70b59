/**
 * Compares a restored partition with the original one at the end of its run, as a read_committed consumer sees them:
 *
 *  - The restored log reaches the recovery point, and has every record that was committed by then.
 *  - It has no record that the original log does not have at the same offset, and no open transaction.
 */
import type { Replica } from '@tidelog/broker';
import { must } from '@tidelog/core';
import { readControlRecord, recordsOf } from '@tidelog/protocol';
import { isCompactedTopic } from '../../cluster/settings.ts';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { batchesIn } from '../../oracle/final-check.ts';
import { Violation } from '../../violation.ts';
import type { Progress } from './recovery-point.ts';

interface CommittedRecord {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly key: string | undefined;
  readonly value: string | undefined;
}

export interface CommittedContent {
  readonly topic: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly records: ReadonlyMap<number, CommittedRecord>;
  readonly openTransactions: number;
}

export async function committedContentOf(cluster: SimCluster, replica: Replica): Promise<CommittedContent> {
  const { topic, partition, leaderEpoch, logStartOffset: startOffset } = replica;
  const committed: CommittedRecord[] = [];
  const open = new Map<number, CommittedRecord[]>();
  for await (const { header, bytes } of batchesIn(cluster, replica, replica.localId)) {
    const { producerId, partitionLeaderEpoch, recordCount, isControl, isTransactional } = header;
    if (recordCount === 0) continue;
    if (isControl) {
      const [marker] = recordsOf(bytes);
      if (readControlRecord(must(marker).key)?.name === 'COMMIT') committed.push(...(open.get(producerId) ?? []));
      open.delete(producerId);
      continue;
    }
    const records = Array.from(recordsOf(bytes), ({ offset, key, value }) => {
      return { offset, leaderEpoch: partitionLeaderEpoch, key: key?.toString('hex'), value: value?.toString('latin1') };
    });
    if (isTransactional) open.set(producerId, [...(open.get(producerId) ?? []), ...records]);
    else committed.push(...records);
  }
  const records = new Map(committed.sort((a, b) => a.offset - b.offset).map((record) => [record.offset, record]));
  const endOffset = replica.logEndOffset;
  return { topic, partition, leaderEpoch, startOffset, endOffset, records, openTransactions: open.size };
}

export function checkRestoredLog(
  original: CommittedContent,
  restored: CommittedContent | undefined,
  { highWatermark, lastStableOffset }: Omit<Progress, 'time'> = { highWatermark: 0, lastStableOffset: 0 },
): void {
  const fail = (invariant: string, detail: string): never => {
    throw new Violation(invariant, `${original.topic}-${original.partition}: ${detail}`);
  };
  const endOffset = restored?.endOffset ?? 0;
  if (endOffset < highWatermark) {
    fail('restore lost records', `the log ends at ${endOffset}, but the recovery point is at ${highWatermark}`);
  }
  if (restored === undefined) return;
  if (restored.openTransactions > 0) fail('hanging transaction', 'the restored log has an open transaction');
  const isCompacted = isCompactedTopic(original.topic);
  for (const { offset, leaderEpoch, key, value } of restored.records.values()) {
    const expected = original.records.get(offset);
    // Only the restored cluster uses such epochs.
    if (leaderEpoch > original.leaderEpoch || offset < original.startOffset) continue;
    if (expected === undefined ? isCompacted : expected.key === key && expected.value === value) continue;
    fail('restored record differs', `offset ${offset} has ${value}, expected ${expected?.value}`);
  }
  const lastOffsets = new Map(Array.from(restored.records.values(), ({ key, offset }) => [key, offset]));
  const all = [...original.records.values()];
  // Compaction may remove a record that is not the last one of its key, and an old tombstone.
  const required = isCompacted ? [...new Map(all.map((record) => [record.key, record])).values()] : all;
  for (const { offset, key, value } of required) {
    if (offset >= lastStableOffset || offset < restored.startOffset || restored.records.has(offset)) continue;
    const lastOffset = lastOffsets.get(key) ?? (value === undefined ? Infinity : -1);
    if (!isCompacted || lastOffset < offset) fail('restore lost records', `offset ${offset} is missing`);
  }
}
