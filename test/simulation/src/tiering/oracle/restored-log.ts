/**
 * Compares a restored partition with the original one at the end of its run, as a read_committed consumer sees them:
 *
 *  - The restored log reaches the backup checkpoint, and has every record that was committed by then.
 *  - It has no record that the original log does not have at the same offset, and no open transaction.
 */
import type { Replica } from '@tidelog/broker';
import { must } from '@tidelog/base';
import { readControlRecord, recordsOf } from '@tidelog/protocol';
import { partitionId, type Checkpoint } from '@tidelog/remote';
import { isCompactedTopic } from '../../cluster/settings.ts';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { batchesIn } from '../../oracle/final-check.ts';
import { transactionOf } from '../../transactions/oracle/transaction.ts';
import { copiesTopic, ledgerTopic } from '../../transactions/transaction-settings.ts';
import { Violation } from '../../violation.ts';
import type { Progress } from './backup-progress.ts';

interface CommittedRecord {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly key: string | undefined;
  readonly value: string | undefined;
  /** The commit marker of a transactional record. */
  readonly marker?: { readonly offset: number; readonly producerId: number };
}

export interface CommittedContent {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly records: ReadonlyMap<number, CommittedRecord>;
  readonly openTransactions: number;
}

export async function committedContentOf(cluster: SimCluster, replica: Replica): Promise<CommittedContent> {
  const { topic, topicId, partition, leaderEpoch, logStartOffset: startOffset } = replica;
  const committed: CommittedRecord[] = [];
  const open = new Map<number, CommittedRecord[]>();
  for await (const { header, bytes } of batchesIn(cluster, replica, replica.localId)) {
    const { producerId, partitionLeaderEpoch, recordCount, isControl, isTransactional } = header;
    if (recordCount === 0) continue;
    if (isControl) {
      const [marker] = recordsOf(bytes);
      const ended = (open.get(producerId) ?? []).map((record) => ({
        ...record,
        marker: { offset: header.baseOffset, producerId },
      }));
      if (readControlRecord(must(marker).key)?.name === 'COMMIT') committed.push(...ended);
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
  return { topic, topicId, partition, leaderEpoch, startOffset, endOffset, records, openTransactions: open.size };
}

export function checkRestoredLog(
  original: CommittedContent,
  restored: CommittedContent | undefined,
  { highWatermark, lastStableOffset }: Progress = { highWatermark: 0, lastStableOffset: 0 },
): void {
  const fail = (invariant: string, detail: string): never => {
    throw new Violation(invariant, `${original.topic}-${original.partition}: ${detail}`);
  };
  const endOffset = restored?.endOffset ?? 0;
  if (endOffset < highWatermark) {
    fail('restore lost records', `the log ends at ${endOffset}, but the backup checkpoint is at ${highWatermark}`);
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

/** Checks that each transaction of the original logs is restored completely or not at all. */
export function checkAtomicity(original: Iterable<CommittedContent>, restored: Iterable<CommittedContent>): void {
  const present = new Set(transactionalValues(restored));
  const transactions = new Set(Array.from(present, transactionOf));
  const missing = transactionalValues(original).find(
    (value) => transactions.has(transactionOf(value)) && !present.has(value),
  );
  if (missing !== undefined) throw new Violation('transaction restored in part', `${missing} is missing`);
}

/**
 * Checks the records that a restore from a checkpoint would commit, without running it. Few checkpoints coincide with
 * a commit, so one restore per run would rarely find a split transaction.
 */
export function checkCut(original: readonly CommittedContent[], { partitions }: Checkpoint): void {
  const cut = original.map((log) => {
    const entry = partitions.get(partitionId(log));
    const records = log.records.entries().filter(([offset, { marker }]) => {
      if (entry === undefined || marker === undefined || offset >= entry.endOffset) return false;
      return (
        marker.offset < entry.endOffset ||
        entry.transactions.some((one) => one.isCommitting && one.producerId === marker.producerId)
      );
    });
    return { ...log, records: new Map(records) };
  });
  checkAtomicity(original, cut);
}

function transactionalValues(logs: Iterable<CommittedContent>): string[] {
  return [...logs]
    .filter(({ topic }) => topic === ledgerTopic || topic === copiesTopic)
    .flatMap(({ records }) => Array.from(records.values(), ({ value = '' }) => value));
}
