/** Runtime support for generated/codec.ts: the types of its exports, and the conversions of single field values. */
import { assert, unpooledCopy, uuidFromBytes, uuidToBytes, type Uuid } from '@tidelog/base';
import type { Reader, Writer } from 'protobufjs/dist/minimal/protobuf.min.js';
import type { MetadataRecord, MetadataRecordType } from './metadata-record.ts';

/** The MetadataRecord message as protobufjs represents it. The record's message is stored under the record's type. */
export interface Envelope extends Partial<Record<MetadataRecordType, object>> {
  requiredLevel?: number | undefined;
  /** The member of the `record` oneof that was decoded. Undefined if this version does not know the record. */
  record?: MetadataRecordType;
  /** Encoded fields that metadata.proto does not declare, each including its tag. */
  $unknowns?: Uint8Array[] | undefined;
}

export type EnvelopeEncoder = (envelope: Envelope, writer: Writer) => Writer;
export type EnvelopeDecoder = (reader: Reader) => Envelope;

/** Converts between the records of one type and their protobufjs messages. */
interface RecordConverter {
  /** The record's field number in the envelope. */
  readonly fieldNumber: number;
  toWire(record: MetadataRecord): object;
  fromWire(message: object): MetadataRecord;
}

export type RecordConverters = Readonly<Record<MetadataRecordType, RecordConverter>>;

/** Shared by all empty lists to save memory: most lists of a partition are empty. */
export const emptyList: readonly never[] = [];
export const emptyBytes: Buffer = Buffer.alloc(0);

/** Copies decoded bytes, which would otherwise be a view of the buffer that the record was read from. */
export function copyBytes(bytes: Uint8Array): Buffer {
  return unpooledCopy(bytes);
}

/** Rejects a value that protobufjs would silently truncate to 32 bits. */
export function checkInt32(value: number): number {
  assert(value === (value | 0), () => `${value} is not an int32`);
  return value;
}

export function checkInt64(value: number): number {
  if (!Number.isSafeInteger(value)) throw new RangeError(`${value} is not a safe integer`);
  return value;
}

/** Returns a function that rejects every number except the given enum values. */
export function enumCheck(name: string, values: readonly number[]): (value: number) => number {
  return (value) => {
    if (!values.includes(value)) throw new RangeError(`invalid ${name} ${value}: expected one of ${values.join(', ')}`);
    return value;
  };
}

// Consecutive records repeat the same few UUIDs. For example, 10,000 partitions may share one topic ID and three
// directory IDs. Two small caches ensure that each UUID is converted only once and that the decoded partitions share
// one string.
const uuidLength = 16;
const uuidCacheSize = 256;
const bytesByUuid = new Map<Uuid, Buffer>();
const uuidsByLastByte = new Array<{ bytes: Buffer; uuid: Uuid } | undefined>(uuidCacheSize).fill(undefined);

/** Returns the 16 bytes of a UUID. The result is cached, so the caller must not modify it. */
export function uuidToWire(uuid: Uuid): Buffer {
  const cached = bytesByUuid.get(uuid);
  if (cached !== undefined) return cached;
  const bytes = unpooledCopy(uuidToBytes(uuid));
  assert(bytes.length === uuidLength, () => `${JSON.stringify(uuid)} is not a UUID`);
  if (bytesByUuid.size === uuidCacheSize) bytesByUuid.clear();
  bytesByUuid.set(uuid, bytes);
  return bytes;
}

export function uuidFromWire(view: Uint8Array): Uuid {
  if (view.length !== uuidLength)
    throw new RangeError(`invalid UUID: expected ${uuidLength} bytes, got ${view.length}`);
  const slot = view[uuidLength - 1] ?? 0;
  const cached = uuidsByLastByte[slot];
  if (cached !== undefined && isSameUuid(view, cached.bytes)) return cached.uuid;
  const bytes = copyBytes(view);
  const uuid = uuidFromBytes(bytes);
  uuidsByLastByte[slot] = { bytes, uuid };
  return uuid;
}

function isSameUuid(a: Uint8Array, b: Uint8Array): boolean {
  for (let i = 0; i < uuidLength; i++) if (a[i] !== b[i]) return false;
  return true;
}
