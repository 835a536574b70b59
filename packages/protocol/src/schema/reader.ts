/**
 * Reads the composite protocol types: strings, byte arrays, arrays, nullable structs and tagged fields.
 *
 * The reader validates every declared length before it allocates. A string or byte array must fit in the remaining
 * bytes, and so must an array's length times its minimum element size. The estimated heap size of all array elements is
 * charged to a per-message budget (CVE-2026-111108). The reader also rejects lengths below -1, nulls in non-nullable
 * fields, and tagged fields whose actual size differs from their declared size.
 *
 * The reader counts the elements of all arrays in a message against one limit, before it decodes them. A long string or
 * byte array counts as several elements, so the limit bounds the work that a message causes, whatever its shape.
 */
import type { Chunks } from '@tidelog/base';
import { ErrorCode, ProtocolError } from '../errors.ts';
import { ByteReader, malformed } from './byte-reader.ts';

export interface ReaderLimits {
  /** The maximum estimated heap size of all array elements in the message, in bytes. */
  readonly memoryBudget: number;
  /** The maximum number of bytes to read. */
  readonly maxBytes: number;
  /** The maximum number of elements in the message. Unlimited by default. */
  readonly maxElements?: number | undefined;
}

/** A string counts as one element for each full 128 bytes. */
const stringBytesPerElement = 128;
/** A byte array counts too, because it is copied if it spans several input buffers. Records are never copied. */
export const arrayBytesPerElement = 512;

/** Kafka's maximum string length in bytes, for both compact and non-compact strings. */
export const maxStringBytes = 0x7fff;
/**
 * The maximum number of tagged fields per struct (CVE-2026-111115). Kafka has no such limit, but no schema comes close
 * to this number.
 */
const maxTaggedFields = 64;

/** Counts the elements of one message against its limit. */
class ElementCount {
  readonly #max: number;
  #total = 0;

  constructor(max: number) {
    this.#max = max;
  }

  get total(): number {
    return this.#total;
  }

  add(count: number): void {
    this.#total += count;
    if (this.#total <= this.#max) return;
    const detail = `the message has at least ${this.#total} elements, above the limit of ${this.#max}`;
    throw new ProtocolError(ErrorCode.MESSAGE_TOO_LARGE, detail);
  }
}

export class Reader extends ByteReader {
  #budget: number;
  readonly elements: ElementCount;

  constructor(chunks: Chunks, offset: number, limits: ReaderLimits) {
    super(chunks, offset, limits.maxBytes);
    this.#budget = limits.memoryBudget;
    this.elements = new ElementCount(limits.maxElements ?? Infinity);
  }

  string(): string {
    return this.#textOrNull(this.int16()) ?? notNull('string');
  }

  nullableString(): string | null {
    return this.#textOrNull(this.int16());
  }

  compactString(): string {
    return this.#textOrNull(this.uvarint() - 1) ?? notNull('string');
  }

  compactNullableString(): string | null {
    return this.#textOrNull(this.uvarint() - 1);
  }

  bytes(): Buffer {
    return this.#takeOrNull(this.int32()) ?? notNull('byte array');
  }

  nullableBytes(): Buffer | null {
    return this.#takeOrNull(this.int32());
  }

  compactBytes(): Buffer {
    return this.#takeOrNull(this.uvarint() - 1) ?? notNull('byte array');
  }

  compactNullableBytes(): Buffer | null {
    return this.#takeOrNull(this.uvarint() - 1);
  }

  records(): Chunks {
    return this.#chunksOrNull(this.int32()) ?? notNull('record set');
  }

  nullableRecords(): Chunks | null {
    return this.#chunksOrNull(this.int32());
  }

  compactRecords(): Chunks {
    return this.#chunksOrNull(this.uvarint() - 1) ?? notNull('record set');
  }

  compactNullableRecords(): Chunks | null {
    return this.#chunksOrNull(this.uvarint() - 1);
  }

  /** Reads an array length. Each element needs at least `minSize` input bytes and about `weight` heap bytes. */
  count(minSize: number, weight: number): number {
    return this.#counted(this.int32(), minSize, weight, false);
  }

  /** Like `count`, but returns -1 for a null array. */
  nullableCount(minSize: number, weight: number): number {
    return this.#counted(this.int32(), minSize, weight, true);
  }

  compactCount(minSize: number, weight: number): number {
    return this.#counted(this.uvarint() - 1, minSize, weight, false);
  }

  compactNullableCount(minSize: number, weight: number): number {
    return this.#counted(this.uvarint() - 1, minSize, weight, true);
  }

  /** Reads the marker of a nullable struct and returns true if the struct is present. */
  hasStruct(): boolean {
    return this.int8() >= 0;
  }

  /** Reads the number of tagged fields. */
  tagCount(): number {
    const count = this.uvarint();
    if (count > maxTaggedFields)
      throw malformed(`a struct has ${count} tagged fields; the limit is ${maxTaggedFields}`);
    return count;
  }

  /** Reads the size of a tagged field and checks that it fits in the remaining bytes. */
  tagSize(): number {
    const size = this.uvarint();
    if (size > this.remaining) throw this.tooShort(size);
    return size;
  }

  /** Skips an unknown tagged field, or checks that a known one consumed exactly its declared size. */
  endTag(end: number, known: boolean): void {
    if (!known) this.skip(end - this.position);
    else if (this.position !== end) throw malformed(`a tagged field ends at byte ${this.position}, expected ${end}`);
  }

  skipTags(): void {
    for (let count = this.tagCount(); count > 0; count--) {
      this.uvarint();
      this.skip(this.tagSize());
    }
  }

  #takeOrNull(length: number): Buffer | null {
    if (length > this.remaining) throw this.tooShort(length);
    if (length >= arrayBytesPerElement) this.elements.add(Math.floor(length / arrayBytesPerElement));
    if (length >= 0) return this.take(length);
    if (length === -1) return null;
    throw malformed(`invalid byte array length ${length}`);
  }

  #textOrNull(length: number): string | null {
    if (length < 0) {
      if (length === -1) return null;
      throw malformed(`invalid string length ${length}`);
    }
    if (length > maxStringBytes)
      throw malformed(`string length ${length} exceeds the limit of ${maxStringBytes} bytes`);
    if (length >= stringBytesPerElement) this.elements.add(Math.floor(length / stringBytesPerElement));
    return this.text(length);
  }

  #chunksOrNull(length: number): Chunks | null {
    if (length === -1) return null;
    if (length < 0) throw malformed(`invalid records length ${length}`);
    return this.chunks(length);
  }

  #counted(count: number, minSize: number, weight: number, nullable: boolean): number {
    if (count < 0) {
      if (count === -1 && nullable) return -1;
      throw malformed(`invalid array length ${count}`);
    }
    if (count * minSize > this.remaining) throw this.tooShort(count * minSize);
    this.elements.add(count);
    this.#budget -= count * weight;
    if (this.#budget < 0)
      throw malformed(`an array of ${count} elements exceeds the memory budget for decoding the message`);
    return count;
  }
}

function notNull(what: string): never {
  throw malformed(`a non-nullable ${what} is null`);
}
