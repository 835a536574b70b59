/** The records of `__share_group_state`, and their encoding in Kafka's format. */
import { ShareSnapshotKey, ShareSnapshotValue, ShareUpdateKey, ShareUpdateValue } from '@tidelog/protocol';
import { decodeKey, decodeValue, keyOf, prefixBytes, valueOf } from '../../runtime/core/record-format.ts';
import type { EncodedRecord } from '../../runtime/core/shard-core.ts';
import type { SharePartitionKey } from './share-partition-key.ts';
import { countFinished, type StateBatch } from './state-batches.ts';

export interface ShareUpdate {
  /** The snapshot that this record extends. */
  readonly snapshotEpoch: number;
  readonly leaderEpoch: number;
  readonly startOffset: number;
  readonly stateBatches: readonly StateBatch[];
}

export interface ShareSnapshot extends ShareUpdate {
  readonly stateEpoch: number;
  /** In milliseconds since the Unix epoch, like `writeTimestamp`. */
  readonly createTimestamp: number;
  readonly writeTimestamp: number;
}

/** A snapshot with a null value deletes the share-partition. */
export type ShareStateRecord =
  | { readonly type: 'snapshot'; readonly key: SharePartitionKey; readonly value: ShareSnapshot | null }
  | { readonly type: 'update'; readonly key: SharePartitionKey; readonly value: ShareUpdate };

export function encodeShareStateRecord({ type, key, value }: ShareStateRecord): EncodedRecord {
  if (value === null) return { key: keyOf(ShareSnapshotKey, key), value: null };
  const stateBatches = [...value.stateBatches];
  if (type === 'update') {
    return { key: keyOf(ShareUpdateKey, key), value: valueOf(ShareUpdateValue, { ...value, stateBatches }) };
  }
  const snapshot = { ...value, stateBatches, deliveryCompleteCount: countFinished(stateBatches) };
  return { key: keyOf(ShareSnapshotKey, key), value: valueOf(ShareSnapshotValue, snapshot) };
}

/** Returns undefined for an unknown record type. */
export function decodeShareStateRecord(key: Buffer, value: Buffer | null): ShareStateRecord | undefined {
  switch (key.length < prefixBytes ? undefined : key.readInt16BE(0)) {
    case ShareSnapshotKey.recordType:
      return {
        type: 'snapshot',
        key: decodeKey(ShareSnapshotKey, key),
        value: decodeValue(ShareSnapshotValue, value),
      };
    case ShareUpdateKey.recordType: {
      const update = decodeValue(ShareUpdateValue, value);
      return update === null ? undefined : { type: 'update', key: decodeKey(ShareUpdateKey, key), value: update };
    }
    default:
      return undefined;
  }
}
