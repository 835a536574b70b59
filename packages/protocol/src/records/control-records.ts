/**
 * Builds and parses control records, which brokers write and consumers skip. The key gives the record type, and unknown
 * types are ignored. For the values of KRaft control records, see control-messages.ts.
 *
 *   key                        version i16 = 0 | type i16
 *   transaction marker value   version i16 = 0 | coordinatorEpoch i32
 */
import { buildBatch } from './batch-builder.ts';

const keyBytes = 4;
const markerValueBytes = 6;

const ControlRecordType = {
  ABORT: 0,
  COMMIT: 1,
  LEADER_CHANGE: 2,
  SNAPSHOT_HEADER: 3,
  SNAPSHOT_FOOTER: 4,
  KRAFT_VERSION: 5,
  KRAFT_VOTERS: 6,
} as const;

export type ControlRecordName = keyof typeof ControlRecordType;

const names: ReadonlyMap<number, string> = new Map(
  Object.entries(ControlRecordType).map(([name, type]) => [type, name] as const),
);

export interface ControlRecordKey {
  readonly version: number;
  readonly type: number;
  readonly name: ControlRecordName | 'UNKNOWN';
}

/** Parses the key of a control record. Returns undefined if the key is malformed. */
export function readControlRecord(key: Buffer | null): ControlRecordKey | undefined {
  if (key === null || key.length < keyBytes) return undefined;
  const version = key.readInt16BE(0);
  const type = key.readInt16BE(2);
  if (version < 0) return undefined;
  return { version, type, name: (names.get(type) as ControlRecordName | undefined) ?? 'UNKNOWN' };
}

/** Parses the value of a transaction marker. Returns undefined if the value is malformed. */
export function readEndTxnMarker(value: Buffer | null): { version: number; coordinatorEpoch: number } | undefined {
  if (value === null || value.length < markerValueBytes || value.readInt16BE(0) < 0) return undefined;
  return { version: value.readInt16BE(0), coordinatorEpoch: value.readInt32BE(2) };
}

export interface EndTxnMarkerInput {
  readonly baseOffset?: number | undefined;
  readonly partitionLeaderEpoch?: number | undefined;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  readonly committed: boolean;
  readonly timestamp: number;
}

/** Builds the control batch with the commit or abort marker that ends a transaction in one partition. */
export function buildEndTxnMarker(input: EndTxnMarkerInput): Buffer {
  const { producerId, producerEpoch, coordinatorEpoch, committed, timestamp } = input;
  const value = Buffer.alloc(markerValueBytes);
  value.writeInt32BE(coordinatorEpoch, 2);
  const key = controlRecordKey(committed ? 'COMMIT' : 'ABORT');
  return buildBatch({
    baseOffset: input.baseOffset,
    partitionLeaderEpoch: input.partitionLeaderEpoch,
    records: [{ key, value, timestamp }],
    producerId,
    producerEpoch,
    isTransactional: true,
    isControl: true,
  });
}

interface ControlRecordInput {
  readonly type: ControlRecordName;
  readonly value: Uint8Array;
}

export interface ControlBatchInput {
  readonly baseOffset?: number | undefined;
  readonly partitionLeaderEpoch?: number | undefined;
  readonly timestamp: number;
  /** The control records in append order. Most batches have one. */
  readonly records: readonly ControlRecordInput[];
}

/** Builds a KRaft control batch: leader change, snapshot header or footer, kraft.version or voter set. */
export function buildControlBatch(input: ControlBatchInput): Buffer {
  const { timestamp } = input;
  return buildBatch({
    baseOffset: input.baseOffset,
    partitionLeaderEpoch: input.partitionLeaderEpoch,
    records: input.records.map(({ type, value }) => ({ key: controlRecordKey(type), value, timestamp })),
    isControl: true,
  });
}

/** Encodes the key for a control record type. */
function controlRecordKey(name: ControlRecordName): Buffer {
  const key = Buffer.alloc(keyBytes);
  key.writeInt16BE(ControlRecordType[name], 2);
  return key;
}
