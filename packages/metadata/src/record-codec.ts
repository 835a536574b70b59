/**
 * Encodes and decodes the values of the metadata log with the codec generated from metadata.proto. Each value is one
 * envelope:
 *
 *   MetadataRecord { 1: required_level   10 + Kafka's record type: the record }
 *
 * A node that does not support `required_level` rejects the record, because its metadata would otherwise diverge.
 * Other unknown records and fields are preserved as bytes, so decoding and re-encoding a record loses nothing.
 */
import { errorMessage } from '@tidelog/base';
import minimal, { type Writer } from 'protobufjs/dist/minimal/protobuf.min.js';
import { converters, decodeEnvelope, encodeEnvelope } from './generated/codec.ts';
import type { AnyMetadataRecord, UnknownRecord } from './metadata-record.ts';
import { copyBytes, emptyBytes, type Envelope } from './wire-values.ts';

/** The highest metadata.version that this version of Tidelog supports (4.4-IV2). */
export const supportedMetadataLevel = 33;

/** The lowest envelope field number that holds a record. */
const firstRecordField = 10;
/** The protobuf wire type of an embedded message. */
const lengthDelimited = 2;

/** A value of the metadata log cannot be decoded: it is corrupt, or it requires a newer version of Tidelog. */
export class MetadataRecordError extends Error {
  override readonly name = 'MetadataRecordError';
  readonly code: 'corrupt' | 'upgradeRequired';

  constructor(code: 'corrupt' | 'upgradeRequired', message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** Reused for every record. This is safe because `finish()` returns a copy. */
let idleWriter: Writer | undefined;

export function encodeRecord(record: AnyMetadataRecord): Buffer {
  const envelope = toEnvelope(record);
  // Take the writer while it is in use. If encoding throws, the partly filled writer is then dropped instead of reused.
  const writer = idleWriter ?? minimal.Writer.create();
  idleWriter = undefined;
  const bytes = encodeEnvelope(envelope, writer).finish();
  idleWriter = writer.reset();
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes);
}

function toEnvelope(record: AnyMetadataRecord): Envelope {
  const { requiredLevel, unknownEnvelopeFields } = record;
  const envelope: Envelope = { requiredLevel, $unknowns: unknownEnvelopeFields && [unknownEnvelopeFields] };
  if (record.type !== 'unknown') {
    envelope[record.type] = converters[record.type].toWire(record);
  } else if (record.fieldNumber > 0) {
    const tag = (record.fieldNumber << 3) | lengthDelimited;
    const field = minimal.Writer.create().uint32(tag).bytes(record.bytes).finish();
    envelope.$unknowns = [field, ...(envelope.$unknowns ?? [])];
  }
  return envelope;
}

/**
 * Decodes one value of the metadata log.
 *
 * @throws {MetadataRecordError} `upgradeRequired` if the record requires a metadata.version above `supportedLevel`, or
 *   `corrupt` if the bytes are not a valid envelope.
 */
export function decodeRecord(bytes: Buffer, supportedLevel: number = supportedMetadataLevel): AnyMetadataRecord {
  try {
    const reader = minimal.Reader.create(bytes);
    reader.discardUnknown = false;
    const envelope = decodeEnvelope(reader);
    // Check the level before converting: a newer record may contain values that this version considers invalid.
    checkLevel(envelope, supportedLevel);
    return fromEnvelope(envelope);
  } catch (error) {
    if (error instanceof MetadataRecordError) throw error;
    const reason = errorMessage(error);
    throw new MetadataRecordError('corrupt', `corrupt metadata record: ${reason}`, { cause: error });
  }
}

function checkLevel({ requiredLevel, record, $unknowns = [] }: Envelope, supportedLevel: number): void {
  if (requiredLevel === undefined || requiredLevel <= supportedLevel) return;
  const { fieldNumber } = record === undefined ? extractUnknownRecord($unknowns).record : converters[record];
  throw new MetadataRecordError(
    'upgradeRequired',
    `the metadata log contains a record (field ${fieldNumber}) that requires metadata.version ${requiredLevel} or ` +
      `higher, but this node supports at most ${supportedLevel}. Upgrade Tidelog on this node.`,
  );
}

function fromEnvelope(envelope: Envelope): AnyMetadataRecord {
  const { record: type, requiredLevel, $unknowns } = envelope;
  if (type !== undefined) {
    return withExtras(converters[type].fromWire(envelope[type] ?? {}), requiredLevel, $unknowns);
  }
  const { record, otherFields } = extractUnknownRecord($unknowns ?? []);
  return withExtras(record, requiredLevel, otherFields);
}

function withExtras(record: AnyMetadataRecord, requiredLevel?: number, unknowns?: Uint8Array[]): AnyMetadataRecord {
  const result = requiredLevel === undefined ? record : { ...record, requiredLevel };
  return unknowns?.length ? { ...result, unknownEnvelopeFields: Buffer.concat(unknowns) } : result;
}

/** Finds the record of a newer version among the unknown fields of an envelope. */
function extractUnknownRecord(fields: Uint8Array[]): { record: UnknownRecord; otherFields: Uint8Array[] } {
  for (const [index, field] of fields.entries()) {
    const reader = minimal.Reader.create(field);
    const tag = reader.uint32();
    if (tag >>> 3 < firstRecordField || (tag & 7) !== lengthDelimited) continue;
    const record = { type: 'unknown', fieldNumber: tag >>> 3, bytes: copyBytes(reader.bytes()) } as const;
    return { record, otherFields: fields.toSpliced(index, 1) };
  }
  return { record: { type: 'unknown', fieldNumber: 0, bytes: emptyBytes }, otherFields: fields };
}
