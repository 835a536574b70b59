/**
 * Writes the composite protocol types: nullable strings, byte arrays, records, arrays and nullable structs. One writer
 * and its buffer are reused across messages. An encode that starts while another is in progress gets a new writer.
 */
import { Chunks } from '@tidelog/base';
import { ByteWriter, cannotEncode } from './byte-writer.ts';

export class Writer extends ByteWriter {
  nullableString(value: string | null): void {
    if (value === null) this.two(-1);
    else this.string(value);
  }

  compactNullableString(value: string | null): void {
    if (value === null) this.byte(0);
    else this.compactString(value);
  }

  bytes(value: Buffer): void {
    this.int32(byteLengthOf(value));
    this.splice([value], value.length);
  }

  nullableBytes(value: Buffer | null): void {
    if (value === null) this.four(-1);
    else this.bytes(value);
  }

  compactBytes(value: Buffer): void {
    this.uvarint(byteLengthOf(value) + 1);
    this.splice([value], value.length);
  }

  compactNullableBytes(value: Buffer | null): void {
    if (value === null) this.byte(0);
    else this.compactBytes(value);
  }

  records(value: Chunks): void {
    this.int32(byteLengthOf(value));
    this.splice(value.pieces, value.byteLength);
  }

  nullableRecords(value: Chunks | null): void {
    if (value === null) this.four(-1);
    else this.records(value);
  }

  compactRecords(value: Chunks): void {
    this.uvarint(byteLengthOf(value) + 1);
    this.splice(value.pieces, value.byteLength);
  }

  compactNullableRecords(value: Chunks | null): void {
    if (value === null) this.byte(0);
    else this.compactRecords(value);
  }

  count(value: readonly unknown[]): number {
    const { length } = listOf(value);
    this.four(length);
    return length;
  }

  /** Writes the length of a nullable array and returns it, or -1 for null. */
  nullableCount(value: readonly unknown[] | null): number {
    if (value !== null) return this.count(value);
    this.four(-1);
    return -1;
  }

  compactCount(value: readonly unknown[]): number {
    const { length } = listOf(value);
    this.uvarint(length + 1);
    return length;
  }

  compactNullableCount(value: readonly unknown[] | null): number {
    if (value !== null) return this.compactCount(value);
    this.byte(0);
    return -1;
  }

  /** Writes the marker of a nullable struct and returns true if the struct must follow. */
  hasStruct(value: object | null): boolean {
    this.byte(value === null ? 0xff : 1);
    return value !== null;
  }
}

let idle: Writer | undefined;

/** Acquires a writer for one message. The caller must call `releaseWriter`, even if encoding fails. */
export function acquireWriter(): Writer {
  const writer = idle ?? new Writer();
  idle = undefined;
  return writer;
}

export function releaseWriter(writer: Writer): void {
  writer.reset();
  idle = writer;
}

function listOf(value: readonly unknown[]): readonly unknown[] {
  if (!Array.isArray(value)) throw cannotEncode('an array', value);
  return value;
}

function byteLengthOf(value: Uint8Array | Chunks): number {
  if (value instanceof Chunks || value instanceof Uint8Array) return value.byteLength;
  throw cannotEncode('bytes', value);
}
