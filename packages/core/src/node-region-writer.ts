/**
 * Writes a sequence of buffers and file regions to a TCP stream, in order. sendfile bypasses the stream, so a region is
 * sent only while the stream has nothing buffered.
 *
 * If sendfile accepts less than it was offered, the next chunk is read asynchronously and written through the stream.
 * This one fallback covers every cause. If the socket buffer is full, the write completes when the socket is writable
 * again, an event that Node.js does not otherwise expose. If the connection is broken, the stream reports the error. If
 * the data has left the page cache, the read waits for the disk in the thread pool.
 */
import type { Socket as Stream } from 'node:net';
import { isInMemory, type FileRegion, type SocketPiece } from './file-region.ts';
import { realTime } from './node-real-time.ts';
import { handleOf } from './node-stream-handle.ts';

const copiedChunkBytes = 64 * 1024;
const maxBytesPerCall = 2 * 1024 * 1024;
/** After sending this many bytes without waiting, the writer yields to the event loop. */
const maxBytesPerIteration = 4 * 1024 * 1024;

export interface RegionWriterHost {
  readonly stream: Stream;
  /** Writes buffers to the stream. The host must call `resume()` when they have been passed to the kernel. */
  readonly write: (buffers: readonly Uint8Array[]) => void;
  /** Called when the queue has become empty, unless that happened during `push()`. */
  readonly onEmpty: () => void;
}

export class RegionWriter {
  readonly #host: RegionWriterHost;
  #queue: SocketPiece[] = [];
  #queuedBytes = 0;
  /** The number of bytes already sent of the region at the head of the queue. */
  #position = 0;
  /** True during an asynchronous read or a yield. */
  #isWaiting = false;

  constructor(host: RegionWriterHost) {
    this.#host = host;
  }

  /** The number of bytes that have been passed neither to the kernel nor to the stream. */
  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  push(pieces: readonly SocketPiece[]): void {
    const wasEmpty = this.#queuedBytes === 0;
    for (const piece of pieces) {
      if (piece.length > 0) this.#queue.push(piece);
      this.#queuedBytes += piece.length;
    }
    if (wasEmpty) this.#send();
  }

  resume(): void {
    if (this.#queuedBytes === 0) return;
    this.#send();
    if (this.#queuedBytes === 0) this.#host.onEmpty();
  }

  #send(): void {
    const { stream } = this.#host;
    const yieldAt = this.#queuedBytes - maxBytesPerIteration;
    while (!this.#isWaiting && stream.writable && stream.writableLength === 0) {
      const head = this.#queue[0];
      if (head === undefined) return;
      if (isInMemory(head)) this.#writeBuffers();
      else if (this.#queuedBytes <= yieldAt) this.#yield();
      else this.#sendRegion(head);
    }
  }

  /** Writes the buffers that precede the next region. */
  #writeBuffers(): void {
    const count = this.#queue.findIndex((piece) => !isInMemory(piece));
    const buffers = this.#queue.splice(0, count < 0 ? this.#queue.length : count) as Uint8Array[];
    for (const { length } of buffers) this.#queuedBytes -= length;
    this.#host.write(buffers);
  }

  #sendRegion(region: FileRegion): void {
    const length = Math.min(region.length - this.#position, maxBytesPerCall);
    // Look up the descriptor for every call, because its number is reused once the stream has closed.
    const descriptor = handleOf(this.#host.stream).fd ?? -1;
    const sent = descriptor < 0 ? 0 : region.sendTo(descriptor, this.#position, length);
    this.#advance(region, sent);
    if (sent < length) void this.#copyChunk(region);
  }

  async #copyChunk(region: FileRegion): Promise<void> {
    const { stream, write, onEmpty } = this.#host;
    let bytes: Buffer;
    this.#isWaiting = true;
    try {
      bytes = await region.read(this.#position, Math.min(region.length - this.#position, copiedChunkBytes));
    } catch (error) {
      // Part of the frame has been sent, so closing the connection is the only way to report the failure.
      stream.destroy(error as Error);
      return;
    }
    this.#isWaiting = false;
    if (!stream.writable) return;
    this.#advance(region, bytes.length);
    write([bytes]);
    if (this.#queuedBytes === 0) onEmpty();
  }

  #advance(region: FileRegion, bytes: number): void {
    this.#queuedBytes -= bytes;
    this.#position += bytes;
    if (this.#position < region.length) return;
    this.#queue.shift();
    this.#position = 0;
  }

  #yield(): void {
    this.#isWaiting = true;
    realTime.setImmediate(() => {
      this.#isWaiting = false;
      this.resume();
    });
  }
}
