/**
 * Decompresses with an engine of node:zlib that is kept, into memory that is kept. The functions of node:zlib make both
 * anew with each call: that costs more than to decompress a batch of a few kilobytes, and ten times what a bomb does.
 *
 * An engine is what node:zlib's streams have inside. That is not documented, so the caller needs another way for a
 * runtime whose streams have something else inside.
 */
import type { Zlib } from 'node:zlib';
import { corrupt, tooLarge } from './compression-errors.ts';

/** What a batch may become where max.message.bytes is as usual, and a little. Larger memory is let go. */
const keptBytesMax = 33 * 1024 * 1024;
let memory: Buffer = Buffer.allocUnsafeSlow(64 * 1024);

interface Engine {
  onerror: (message: string) => void;
  /** Leaves in the stream's `_writeState` how much of the output's room and of the input is left. */
  writeSync(flush: number, from: Buffer, at: number, length: number, to: Buffer, toAt: number, room: number): void;
  reset(): void;
  close(): void;
}

interface Stream {
  readonly _handle: Engine;
  readonly _writeState: Uint32Array;
}

export interface KeptEngineOptions {
  /** For errors. */
  readonly codec: string;
  /** Makes the stream whose engine is kept. */
  readonly open: () => Zlib;
  /** The flush flag that says that no more input comes. */
  readonly finish: number;
  /** The engine stops in silence at bytes that are not of its format, and other readers of that format fail there. */
  readonly rejectsRest?: boolean;
}

export class KeptEngine {
  readonly #options: KeptEngineOptions;
  #stream: Stream | undefined;
  #failure: string | undefined;

  constructor(options: KeptEngineOptions) {
    this.#options = options;
  }

  /**
   * What the bytes become, in memory that the next call of any engine writes to; undefined where there is no engine.
   * They are expected to become `claimed` bytes. Throws ProtocolError.
   */
  decompress(bytes: Buffer, claimed: number, maxOutputLength: number): Buffer | undefined {
    this.#stream ??= this.#open();
    if (this.#stream === undefined) return undefined;
    const { _handle: engine, _writeState: left } = this.#stream;
    const { codec, finish, rejectsRest = false } = this.#options;
    // A byte more than allowed shows that there is more.
    const most = maxOutputLength + 1;
    let out = memoryOf(Math.min(claimed + 1, most));
    let length = 0;
    let taken = 0;
    for (;;) {
      const room = Math.min(out.length, most) - length;
      engine.writeSync(finish, bytes, taken, bytes.length - taken, out, length, room);
      if (this.#failure !== undefined) throw this.#fail(engine, this.#failure);
      const [roomLeft = 0, inputLeft = 0] = left;
      length += room - roomLeft;
      taken = bytes.length - inputLeft;
      if (roomLeft > 0 || length === most) break;
      out = grown(out, Math.min(2 * out.length, most));
    }
    // Now, because an engine may hold as much memory as a frame has asked for.
    engine.reset();
    if (length === most) throw tooLarge(codec, maxOutputLength);
    if (rejectsRest && taken < bytes.length) throw corrupt(codec, 'bytes follow the frame');
    return out.subarray(0, length);
  }

  #open(): Stream | undefined {
    const stream: unknown = this.#options.open();
    if (!hasEngine(stream)) return undefined;
    stream._handle.onerror = (message) => (this.#failure = message);
    return stream;
  }

  /** Nobody says in which state an engine is after an error. What it says itself depends on the room that it had. */
  #fail(engine: Engine, failure: string): Error {
    engine.close();
    this.#stream = undefined;
    this.#failure = undefined;
    return corrupt(this.#options.codec, 'the bytes are damaged', new Error(failure));
  }
}

function hasEngine(stream: unknown): stream is Stream {
  const { _handle: engine, _writeState: left } = stream as Partial<Stream>;
  return typeof engine?.writeSync === 'function' && typeof engine.reset === 'function' && left instanceof Uint32Array;
}

function memoryOf(bytes: number): Buffer {
  return bytes <= memory.length ? memory : keep(Buffer.allocUnsafeSlow(bytes));
}

function grown(full: Buffer, bytes: number): Buffer {
  const larger = memoryOf(bytes);
  full.copy(larger);
  return larger;
}

function keep(larger: Buffer): Buffer {
  if (larger.length <= keptBytesMax) memory = larger;
  return larger;
}
