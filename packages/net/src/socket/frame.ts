/**
 * Splits the chunks that a socket delivers into length-prefixed frames without copying. A partial frame consists of the
 * chunks received so far, so an untrusted length prefix does not cause an allocation. Only chunks under 2 KiB are
 * copied: they are coalesced, so that a peer that sends single bytes cannot force one object per byte.
 *
 *    chunks   [..len|body......][...body|len|bo][dy.....]
 *    frames        └────── frame ───┘        └── frame ┘
 */
import { Chunks } from '@tidelog/base';

const coalesceBytes = 2048;
/** Minimum and maximum size of the buffer that `receiveBuffer` allocates for the remainder of a frame. */
const receiveBufferMinBytes = 32 * 1024;
const receiveBufferMaxBytes = 1024 * 1024;
const lengthBytes = 4;

export type FrameFault = 'tls' | 'http' | 'ssh' | 'negative' | 'tooShort' | 'tooLong';

/** Thrown for an invalid length prefix. The rest of the stream cannot be parsed. */
export class FrameError extends Error {
  override readonly name = 'FrameError';
  readonly fault: FrameFault;
  readonly length: number;

  constructor(fault: FrameFault, length: number, message: string) {
    super(message);
    this.fault = fault;
    this.length = length;
  }
}

export interface FrameLimits {
  readonly minBytes: number;
  readonly maxBytes: number;
}

export class FrameReader {
  #limits: FrameLimits;
  /** Chunks that have not been parsed yet. Parsing of the first one resumes at `#at`. */
  #chunks: Buffer[] = [];
  #at = 0;
  #lengthSoFar = 0;
  #lengthBytesSoFar = 0;
  /** Body bytes of the current frame that have not arrived yet, or -1 while the length prefix is incomplete. */
  #remainingBytes = -1;
  #body: Buffer[] = [];
  #bodyBytes = 0;
  /** The unused part of the buffer that `receiveBuffer` allocated for the current frame. */
  #receiveBuffer: Buffer | undefined;

  constructor(limits: FrameLimits) {
    this.#limits = limits;
  }

  /** The number of bytes received so far for the current incomplete frame. */
  get partialBytes(): number {
    return this.#lengthBytesSoFar + this.#bodyBytes;
  }

  /** The first piece of the current incomplete frame, without the length prefix. */
  get partialStart(): Buffer | undefined {
    return this.#body[0];
  }

  /** The number of bytes that the current frame still lacks, or 0 while its length is unknown. */
  get missingBytes(): number {
    return Math.max(0, this.#remainingBytes);
  }

  /** The length of the next frame: 0 if none of it has arrived, and Infinity if its length prefix is fragmented. */
  get nextFrameBytes(): number {
    if (this.#remainingBytes >= 0) return this.#lengthSoFar;
    const chunk = this.#chunks[0];
    if (chunk === undefined) return 0;
    const hasPrefix = this.#lengthBytesSoFar === 0 && chunk.length - this.#at >= lengthBytes;
    return hasPrefix ? chunk.readInt32BE(this.#at) : Infinity;
  }

  /** True if there are buffered bytes that `next` has not parsed yet. */
  get hasUnread(): boolean {
    return this.#chunks.length > 0;
  }

  /** Sets the size limits, starting with the next frame. */
  setLimits(limits: FrameLimits): void {
    this.#limits = limits;
  }

  push(chunk: Buffer): void {
    if (chunk.length === 0) return;
    this.#chunks.push(chunk);
    if (chunk.buffer === this.#receiveBuffer?.buffer) this.#receiveBuffer = this.#receiveBuffer.subarray(chunk.length);
  }

  /**
   * Returns a buffer for the socket's next read if much of the current frame is still missing, so that the frame ends
   * up contiguous. Otherwise returns undefined.
   */
  receiveBuffer(): Buffer | undefined {
    if (this.#remainingBytes < receiveBufferMinBytes || this.#chunks.length > 0) return undefined;
    if (this.#receiveBuffer?.length === 0) this.#receiveBuffer = undefined;
    this.#receiveBuffer ??= Buffer.allocUnsafeSlow(Math.min(this.#remainingBytes, receiveBufferMaxBytes));
    return this.#receiveBuffer;
  }

  /** Discards all buffered bytes. The caller must not read further frames afterward. */
  clear(): void {
    this.#chunks = [];
    this.#at = 0;
    this.#beginFrame();
  }

  /** Returns the next complete frame without its length prefix, or undefined if there is none. Throws FrameError. */
  next(): Chunks | undefined {
    for (;;) {
      const chunk = this.#chunks[0];
      if (chunk === undefined) return undefined;
      if (this.#remainingBytes < 0 && !this.#readLength(chunk)) continue;
      const frame = this.#readBody(chunk);
      if (frame !== undefined) return frame;
    }
  }

  /** Consumes length prefix bytes. Returns true if the prefix is complete and the chunk has more bytes. */
  #readLength(chunk: Buffer): boolean {
    const at = this.#at;
    if (this.#lengthBytesSoFar === 0 && chunk.length - at >= lengthBytes) {
      this.#lengthSoFar = chunk.readInt32BE(at);
      this.#lengthBytesSoFar = lengthBytes;
      this.#advance(chunk, lengthBytes);
    } else {
      this.#lengthSoFar = (this.#lengthSoFar << 8) | (chunk[at] as number);
      this.#lengthBytesSoFar++;
      this.#advance(chunk, 1);
      if (this.#lengthBytesSoFar < lengthBytes) return false;
    }
    checkLength(this.#lengthSoFar, this.#limits);
    this.#remainingBytes = this.#lengthSoFar;
    return this.#chunks[0] === chunk;
  }

  #readBody(chunk: Buffer): Chunks | undefined {
    const at = this.#at;
    const take = Math.min(this.#remainingBytes, chunk.length - at);
    const piece = take === chunk.length ? chunk : chunk.subarray(at, at + take);
    this.#advance(chunk, take);
    this.#remainingBytes -= take;
    if (this.#remainingBytes === 0 && this.#bodyBytes === 0) {
      this.#beginFrame();
      return Chunks.of(piece);
    }
    this.#keep(piece);
    if (this.#remainingBytes > 0) return undefined;
    const frame = Chunks.from(this.#body);
    this.#beginFrame();
    return frame;
  }

  #beginFrame(): void {
    this.#remainingBytes = -1;
    this.#lengthSoFar = 0;
    this.#lengthBytesSoFar = 0;
    if (this.#bodyBytes > 0) this.#body = [];
    this.#bodyBytes = 0;
    this.#receiveBuffer = undefined;
  }

  #keep(piece: Buffer): void {
    const body = this.#body;
    const last = body.at(-1);
    this.#bodyBytes += piece.length;
    if (last !== undefined && last.buffer === piece.buffer && last.byteOffset + last.length === piece.byteOffset) {
      body[body.length - 1] = Buffer.from(piece.buffer, last.byteOffset, last.length + piece.length);
    } else if (last !== undefined && last.length < coalesceBytes && piece.length < coalesceBytes) {
      body[body.length - 1] = Buffer.concat([last, piece]);
    } else {
      body.push(piece);
    }
  }

  #advance(chunk: Buffer, bytes: number): void {
    this.#at += bytes;
    if (this.#at < chunk.length) return;
    this.#chunks.shift();
    this.#at = 0;
  }
}

function checkLength(length: number, { minBytes, maxBytes }: FrameLimits): void {
  if (length >= minBytes && length <= maxBytes) return;
  const fault = faultOf(length, minBytes);
  throw new FrameError(fault, length, explanations[fault](length, { minBytes, maxBytes }));
}

function faultOf(length: number, minBytes: number): FrameFault {
  const first = length >>> 24;
  if (first === 0x16 && ((length >>> 16) & 0xff) === 3) return 'tls';
  if (httpPrefixes.has(length)) return 'http';
  if (length === fourLetters('SSH-')) return 'ssh';
  if (length < 0) return 'negative';
  return length < minBytes ? 'tooShort' : 'tooLong';
}

const fourLetters = (text: string): number => Buffer.from(text, 'latin1').readInt32BE(0);
const httpPrefixes: ReadonlySet<number> = new Set(
  ['GET ', 'POST', 'PUT ', 'HEAD', 'OPTI', 'DELE', 'PATC', 'CONN', 'TRAC', 'PRI ', 'HTTP'].map(fourLetters),
);

const explanations: Readonly<Record<FrameFault, (length: number, limits: FrameLimits) => string>> = {
  tls: () => "received a TLS hello on a plaintext port. Check the client's security.protocol",
  http: () => 'received HTTP data on a port that expects the Kafka protocol',
  ssh: () => 'received an SSH greeting on a port that expects the Kafka protocol',
  negative: (length) =>
    `frame length ${length} is negative: the peer does not use the Kafka protocol, or the stream is corrupt`,
  tooShort: (length, { minBytes }) => `frame length ${length} is below the minimum of ${minBytes} bytes`,
  tooLong: (length, { maxBytes }) =>
    `frame length ${length} is above the limit of ${maxBytes} bytes (socket.request.max.bytes for requests)`,
};
