/**
 * Decompresses with a reusable node:zlib handle and a reusable output buffer. The one-shot functions of node:zlib
 * allocate both on every call. Those allocations cost more than decompressing a batch of a few kilobytes, and they make
 * rejecting a decompression bomb ten times as expensive.
 *
 * The handle is an undocumented internal of node:zlib streams. It is used only after it has passed a self-test, so
 * callers need a fallback.
 */
import type { Zlib } from 'node:zlib';
import { runSteps, type Steps } from '@tidelog/base';
import { corrupt, tooLarge } from './compression-errors.ts';
import { maxChunk } from './output-chunks.ts';

/**
 * The size of the largest output buffer that is kept for reuse. It is slightly larger than the decompression limit
 * under the default maximum batch size, so default configurations always reuse the buffer.
 */
const maxRetainedBytes = 33 * 1024 * 1024;
let memory: Buffer = Buffer.alloc(0);

/** The output space of one call to the handle. */
const stepBytes = maxChunk;
/** The input of one call. A mebibyte of empty deflate blocks has no output, but takes over 100 ms to decode. */
const stepInputBytes = 32 * 1024;
/** The value of both Z_NO_FLUSH and ZSTD_e_continue. */
const noFlush = 0;
/** Each idle handle can hold as much memory as the window of its last frame. */
const maxIdleHandles = 3;

/** Returns an output buffer of at least this size. */
type Allocate = (bytes: number) => Buffer;

interface Engine {
  onerror: (message: string) => void;
  /** Stores the remaining output space and the remaining input length in the stream's `_writeState`. */
  writeSync(flush: number, from: Buffer, at: number, length: number, to: Buffer, toAt: number, space: number): void;
  reset(): void;
  close(): void;
}

interface Stream extends Zlib {
  readonly _handle: Engine;
  readonly _writeState: Uint32Array;
}

export interface ReusableDecompressorOptions {
  /** The codec name used in error messages. */
  readonly codec: string;
  /** Creates the zlib stream whose handle is reused. */
  readonly open: () => Zlib;
  /** Compresses the sample of the self-test. */
  readonly compress: (bytes: Buffer) => Buffer;
  /** The flush flag that marks the end of the input. */
  readonly finish: number;
  /** Returns the error for trailing bytes that the zlib handle does not consume. By default, they are ignored. */
  readonly trailingBytesError?: () => Error;
  /**
   * If true, the first call to the handle has space for only one byte. libzstd decodes a frame that fits the space in a
   * single pass, and then ignores its window. The broker would accept frames that a streaming consumer cannot read.
   */
  readonly forcesStreaming?: boolean;
  /**
   * Identifies the window size of the input. A handle is reused only for the same window size, because libzstd keeps
   * its window buffer after a reset. A larger buffer would resolve matches beyond the window, so the result would
   * depend on earlier input.
   */
  readonly windowOf?: (bytes: Buffer) => number | undefined;
}

export class ReusableDecompressor {
  readonly #options: ReusableDecompressorOptions;
  /** The handles that no decompression is using, by window size, least recently used first. */
  readonly #idle = new Map<number | undefined, Stream>();
  #failure: string | undefined;
  #isSupported: boolean | undefined;

  constructor(options: ReusableDecompressorOptions) {
    this.#options = options;
  }

  /** True if the runtime has a zlib handle that behaves as this class expects. */
  get isSupported(): boolean {
    return (this.#isSupported ??= passesSelfTest(this.#options));
  }

  /**
   * Decompresses into a buffer that is shared by all instances and overwritten by the next call. `declared` is the
   * expected output size. Returns undefined unless `isSupported` is true. Throws a ProtocolError if the input is
   * corrupt or the output is too large.
   */
  decompress(bytes: Buffer, declared: number, maxOutputLength: number): Buffer | undefined {
    return runSteps(this.#run(bytes, declared, maxOutputLength, memoryOf));
  }

  /** Like `decompress`, but yields between short steps. It uses the shared buffer only if `isShared` is true. */
  decompressInSteps(
    bytes: Buffer,
    declared: number,
    maxOutputLength: number,
    isShared: boolean,
  ): Steps<Buffer | undefined> {
    return this.#run(bytes, declared, maxOutputLength, isShared ? memoryOf : (size) => Buffer.allocUnsafeSlow(size));
  }

  *#run(bytes: Buffer, declared: number, maxOutputLength: number, allocate: Allocate): Steps<Buffer | undefined> {
    if (!this.isSupported) return undefined;
    const window = this.#options.windowOf?.(bytes);
    const stream = this.#idle.get(window) ?? this.#open();
    this.#idle.delete(window);
    const { _handle: engine, _writeState: left } = stream;
    const { codec, finish, trailingBytesError, forcesStreaming = false } = this.#options;
    // Allow one extra byte to detect output that exceeds the limit.
    const limit = maxOutputLength + 1;
    let out = allocate(Math.min(declared + 1, limit));
    let length = 0;
    let consumed = 0;
    for (;;) {
      const space = forcesStreaming && length === 0 ? 1 : Math.min(limit - length, out.length - length, stepBytes);
      const end = Math.min(consumed + stepInputBytes, bytes.length);
      engine.writeSync(end === bytes.length ? finish : noFlush, bytes, consumed, end - consumed, out, length, space);
      if (this.#failure !== undefined) throw this.#fail(engine, this.#failure);
      const [spaceLeft = 0, inputLeft = 0] = left;
      length += space - spaceLeft;
      // The handle leaves input at the end of a gzip stream. Before Node.js 26, it also does after each zstd frame.
      const isStopped = inputLeft > 0 && (trailingBytesError === undefined || end - inputLeft === consumed);
      consumed = end - inputLeft;
      if ((spaceLeft > 0 && (isStopped || consumed === bytes.length)) || length === limit) break;
      if (space > 1 || spaceLeft > 0) yield;
      if (length === out.length) out = yield* copyInSteps(out, allocate(Math.min(2 * length + stepBytes, limit)));
    }
    this.#release(stream, window);
    if (length === limit) throw tooLarge(codec, maxOutputLength);
    if (trailingBytesError !== undefined && consumed < bytes.length) throw trailingBytesError();
    return out.subarray(0, length);
  }

  #release(stream: Stream, window: number | undefined): void {
    stream._handle.reset();
    this.#idle.get(window)?._handle.close();
    this.#idle.set(window, stream);
    for (const [oldest, { _handle: engine }] of this.#idle) {
      if (this.#idle.size <= maxIdleHandles) break;
      engine.close();
      this.#idle.delete(oldest);
    }
  }

  #open(): Stream {
    const stream = this.#options.open() as Stream;
    stream._handle.onerror = (message) => (this.#failure = message);
    return stream;
  }

  /**
   * Discards the handle, whose state is undefined after an error, and returns the error to throw. The error has a fixed
   * message, because zlib's own message varies with the buffer size.
   */
  #fail(engine: Engine, failure: string): Error {
    engine.close();
    this.#failure = undefined;
    return corrupt(this.#options.codec, 'the compressed data is corrupt', new Error(failure));
  }
}

/** Returns true if a handle decompresses a sample and, after a reset, reports corrupt input before it returns. */
function passesSelfTest({ open, compress, finish }: ReusableDecompressorOptions): boolean {
  const sample = Buffer.from('self-test');
  const output = Buffer.alloc(sample.length + 1);
  try {
    const stream = open() as Stream & NodeJS.EventEmitter;
    const { _handle: engine, _writeState: left } = stream;
    const write = (input: Buffer): void => engine.writeSync(finish, input, 0, input.length, output, 0, output.length);
    let errors = 0;
    engine.onerror = () => errors++;
    // A handle that ignores `onerror` reports the corrupt input to its stream instead.
    stream.on('error', () => undefined);

    write(compress(sample));
    const [spaceLeft, inputLeft] = left;
    const isCorrect = spaceLeft === 1 && inputLeft === 0 && sample.equals(output.subarray(0, -1));
    engine.reset();
    write(Buffer.alloc(16, 0xff));
    engine.close();
    return isCorrect && errors === 1;
  } catch {
    return false;
  }
}

function roundUpToStep(bytes: number): number {
  return Math.ceil(bytes / stepBytes) * stepBytes;
}

function memoryOf(bytes: number): Buffer {
  return bytes <= memory.length ? memory : keep(Buffer.allocUnsafeSlow(roundUpToStep(bytes)));
}

/** Even a copy needs steps, because the first write to each page of a new buffer causes a page fault. */
function* copyInSteps(source: Buffer, target: Buffer): Steps<Buffer> {
  for (let at = 0; at < source.length; at += stepBytes) {
    source.copy(target, at, at, at + stepBytes);
    yield;
  }
  return target;
}

function keep(larger: Buffer): Buffer {
  if (larger.length <= maxRetainedBytes) memory = larger;
  return larger;
}
