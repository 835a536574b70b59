/**
 * The records of the metadata log. Replaying them in order on an empty image produces the state of the cluster.
 * The records are declared in metadata.proto; this file re-exports the generated types and adds derived ones.
 */
import type { MetadataRecord } from './generated/records.ts';
import type { RecordExtras } from './record-extras.ts';

export * from './generated/records.ts';
export type { RecordExtras };

export type MetadataRecordType = MetadataRecord['type'];

/** The fields of a record without its `type` and encoding details, as an image stores them. */
export type ContentOf<Record extends RecordExtras> = Omit<Record, 'type' | keyof RecordExtras>;

/** A record from a newer version that this version may skip. Replaying it has no effect. */
export interface UnknownRecord extends RecordExtras {
  readonly type: 'unknown';
  /** The record's field number in the envelope, or 0 if the envelope contains no record. */
  readonly fieldNumber: number;
  /** The encoded message. */
  readonly bytes: Buffer;
}

/** The result of decoding a value of the metadata log. */
export type AnyMetadataRecord = MetadataRecord | UnknownRecord;
