/**
 * A message type, with one codec per version that is compiled on first use. If code generation from strings is
 * disallowed, the closure codec is used instead. Tests verify that both codecs produce identical bytes.
 *
 * Decoding is lenient in the same cases as Kafka: unknown tagged fields are skipped, and bytes after the last field are
 * ignored. `decodePrefix` returns where those bytes start.
 */
import type { Chunks, Steps } from '@tidelog/base';
import { EncodeError, ErrorCode, ProtocolError } from '../errors.ts';
import { closureCodec } from './closure-codec.ts';
import type { Codec } from './codec.ts';
import { codeGenerationAllowed, compiledCodec } from './compiled-codec.ts';
import type { Fields, InputOfFields, ValueOfFields } from './field.ts';
import { planMessage, type MessageDeclaration, type MessagePlan, type VersionRange } from './plan.ts';
import { Reader } from './reader.ts';
import { steppedDecoder, type SteppedDecode } from './stepped-decoder.ts';
import { steppedEncoder, type ElementVisitor, type SteppedEncode } from './stepped-encoder.ts';
import { releaseWriter, acquireWriter } from './writer.ts';

/**
 * The memory budget for decoding a request, in heap bytes per input byte. Requests are untrusted, so they get a lower
 * budget than messages from a peer or from disk.
 *
 * By the estimates in plan.ts, a valid request needs at most 5 heap bytes per input byte and a valid response at most
 * 9. A malicious message made of empty structs needs 40.
 */
export const requestMemoryPerByte = 8;
const trustedMemoryPerByte = 16;
const fixedMemory = 1024 * 1024;

export interface DecodeLimits {
  /**
   * The maximum estimated heap size of the decoded value, in bytes. Defaults to 1 MiB plus 8 times the input size for a
   * request, or 16 times for any other message.
   */
  readonly memoryBudget?: number;
  /**
   * The maximum total number of elements in all arrays, including nested ones. Each full 128 bytes of a string count as
   * one more element, and so do 512 bytes of a byte array. Above the limit, decoding throws MESSAGE_TOO_LARGE.
   * Unlimited by default.
   */
  readonly maxElements?: number;
}

export interface Decoded<Value> {
  readonly value: Value;
  /** The position of the first byte after the message. */
  readonly end: number;
  /** The number of elements, counted as for `maxElements`. */
  readonly elements: number;
}

export class Message<Value = unknown, Input = unknown> {
  readonly name: string;
  readonly declaration: MessageDeclaration;
  readonly #codecs: (Codec | undefined)[] = [];
  readonly #steppedEncoders: (SteppedEncode | undefined)[] = [];
  readonly #steppedDecoders: (SteppedDecode | undefined)[] = [];

  constructor(name: string, declaration: MessageDeclaration) {
    this.name = name;
    this.declaration = declaration;
  }

  get versions(): VersionRange {
    return this.declaration.versions;
  }

  /** The int16 record type that prefixes the key of a coordinator record. Undefined for other messages. */
  get recordType(): number | undefined {
    return this.declaration.recordType;
  }

  /** Encodes a value. Throws a ProtocolError if the value is invalid or the version cannot represent it. */
  encode(value: Input, version: number): Chunks {
    const codec = this.codec(version);
    const writer = acquireWriter();
    try {
      codec.encode(writer, value);
      return writer.finish();
    } catch (cause) {
      throw this.#withContext(cause instanceof TypeError ? fromTypeError(cause) : cause, version);
    } finally {
      releaseWriter(writer);
    }
  }

  /**
   * Returns a generator that encodes one array element each time it is advanced, so that the caller can yield to the
   * event loop in between. The generator yields the number of bytes written so far. `visitor` receives each
   * element, so that the caller need not compute a `lazyList` twice.
   */
  *encodeInSteps(value: Input, version: number, visitor?: ElementVisitor): Generator<number, Chunks> {
    const encode = (this.#steppedEncoders[version] ??= steppedEncoder(this.#plan(version).root));
    const writer = acquireWriter();
    try {
      for (const _ of encode(writer, value, visitor)) yield writer.byteLength;
      return writer.finish();
    } catch (cause) {
      throw this.#withContext(cause instanceof TypeError ? fromTypeError(cause) : cause, version);
    } finally {
      releaseWriter(writer);
    }
  }

  /** Decodes the message at `offset`. Throws a ProtocolError, and no other error, if the bytes are malformed. */
  decode(bytes: Chunks, version: number, offset = 0, limits?: DecodeLimits): Value {
    return this.decodePrefix(bytes, version, offset, limits).value;
  }

  /** Like `decode`, but also returns the position at which the message ends. */
  decodePrefix(bytes: Chunks, version: number, offset = 0, limits?: DecodeLimits): Decoded<Value> {
    const codec = this.codec(version);
    try {
      const reader = this.#reader(bytes, offset, limits);
      const value = codec.decode(reader) as Value;
      return { value, end: reader.position, elements: reader.elements.total };
    } catch (cause) {
      throw this.#withContext(cause, version);
    }
  }

  /** Like `decode`, but yields after each element of a top-level array of structs. */
  *decodeInSteps(bytes: Chunks, version: number, offset = 0): Steps<Value> {
    const decode = (this.#steppedDecoders[version] ??= steppedDecoder(this.#plan(version).root));
    try {
      return (yield* decode(this.#reader(bytes, offset))) as Value;
    } catch (cause) {
      throw this.#withContext(cause, version);
    }
  }

  /** Returns the low-level codec for a version. Most callers should use `encode` and `decode`. */
  codec(version: number): Codec {
    return (this.#codecs[version] ??= this.#compile(version));
  }

  #reader(bytes: Chunks, offset: number, limits?: DecodeLimits): Reader {
    const { maxBytes = bytes.byteLength, memoryPerByte = trustedMemoryPerByte } = this.declaration;
    const memoryBudget = limits?.memoryBudget ?? fixedMemory + memoryPerByte * (bytes.byteLength - offset);
    return new Reader(bytes, offset, { memoryBudget, maxBytes, maxElements: limits?.maxElements });
  }

  #compile(version: number): Codec {
    const plan = this.#plan(version);
    return codeGenerationAllowed() ? compiledCodec(plan) : closureCodec(plan);
  }

  #plan(version: number): MessagePlan {
    const { min, max } = this.declaration.versions;
    if (!Number.isInteger(version) || version < min || version > max) {
      throw new ProtocolError(
        ErrorCode.UNSUPPORTED_VERSION,
        `${this.name} version ${version} is not supported: expected ${min} to ${max}`,
      );
    }
    return planMessage(this.name, this.declaration, version);
  }

  #withContext(cause: unknown, version: number): unknown {
    if (!(cause instanceof ProtocolError)) return cause;
    const Class = cause instanceof EncodeError ? EncodeError : ProtocolError;
    return new Class(cause.code, `${this.name} v${version}: ${cause.detail}`, { cause });
  }
}

/**
 * Converts a TypeError from the encoder to a ProtocolError. The TypeError occurs if a field's value has a completely
 * wrong type, such as a bigint or a symbol.
 */
function fromTypeError(cause: TypeError): ProtocolError {
  return new ProtocolError(ErrorCode.INVALID_REQUEST, cause.message, { cause });
}

/** The decoded type of a message. */
export type ValueOf<M extends Message> = M extends Message<infer Value> ? Value : never;
/** The input type for encoding a message. */
export type EncodeOf<M extends Message> = M extends Message<infer _, infer Input> ? Input : never;

export interface DataDeclaration<F extends Fields> {
  readonly versions: readonly [min: number, max: number];
  readonly flexibleSince?: number;
  readonly maxBytes?: number;
  readonly recordType?: number;
  readonly fields: F;
}

/** Declares a message that is not the request or response of an API. */
export function data<F extends Fields>(
  name: string,
  declaration: DataDeclaration<F>,
): Message<ValueOfFields<F>, InputOfFields<F>> {
  const [min, max] = declaration.versions;
  return new Message(name, { flexibleSince: Infinity, ...declaration, versions: { min, max }, strict: true });
}
