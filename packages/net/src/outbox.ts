/**
 * Buffers the outgoing bytes of one connection. Everything queued during an event loop iteration is sent in one
 * vectored write at the end of that iteration. The outbox also reports when the client has too much unread data, so
 * that the connection stops processing its requests.
 */
import type { Socket } from '@tidelog/core';
import type { ByteBudget } from './byte-budget.ts';
import type { Flushable, TurnFlush } from './turn-flush.ts';

export interface OutboxOptions {
  readonly socket: Socket;
  readonly turnFlush: TurnFlush;
  readonly maxUnreadBytes: number;
  /** The budget that unread response bytes are charged to. Absent on outbound connections. */
  readonly responseBytes?: ByteBudget;
  /** Called after the queued bytes have been passed to the socket. */
  readonly onFlushed: () => void;
}

/** The callbacks of one write. They run once the socket has sent `end` bytes of all that it has ever buffered. */
interface Leaving {
  readonly end: number;
  readonly callbacks: readonly (() => void)[];
}

export class Outbox implements Flushable {
  readonly #options: OutboxOptions;
  #pieces: Buffer[] = [];
  #bytes = 0;
  /** Sent callbacks of the queued pieces. `flush` moves them to `#pendingWrites`. */
  #onLeft: (() => void)[] = [];
  #leaving: Leaving[] = [];
  /** Cumulative number of bytes that the socket had to buffer because it could not send them immediately. */
  #heldEver = 0;
  #flushDue = false;
  /** True if the socket buffer has reached `maxUnreadBytes`. */
  #stalled = false;
  #isClosed = false;
  /** The number of bytes currently charged to the `responseBytes` budget. */
  #counted = 0;

  constructor(options: OutboxOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#bytes === 0;
  }

  get isClientBehind(): boolean {
    return this.#stalled || this.#bytes >= this.#options.maxUnreadBytes;
  }

  /** Queues pieces. The callbacks run once the kernel has taken them, and never if the connection closes first. */
  push(pieces: readonly Buffer[], onLeft: readonly (() => void)[] = []): void {
    for (const callback of onLeft) this.#onLeft.push(callback);
    for (const piece of pieces) {
      this.#pieces.push(piece);
      this.#bytes += piece.length;
    }
    this.#count(this.#bytes + this.#options.socket.bufferedBytes);
    if (this.#flushDue || this.#bytes === 0) return;
    this.#flushDue = true;
    this.#options.turnFlush.add(this);
  }

  flush(): void {
    this.#flushDue = false;
    if (this.#bytes === 0) return;
    const { socket, maxUnreadBytes, onFlushed } = this.#options;
    const pieces = this.#pieces;
    this.#pieces = [];
    this.#bytes = 0;
    const heldBefore = socket.bufferedBytes;
    socket.write(pieces);
    this.#heldEver += socket.bufferedBytes - heldBefore;
    if (this.#onLeft.length > 0) {
      this.#leaving.push({ end: this.#heldEver, callbacks: this.#onLeft });
      this.#onLeft = [];
    }
    this.#tellLeft();
    this.#stalled = socket.bufferedBytes >= maxUnreadBytes;
    this.#count(socket.bufferedBytes);
    onFlushed();
  }

  /** Called when the socket's write buffer has become empty. */
  onDrain(): void {
    this.#stalled = false;
    this.#tellLeft();
    this.#count(this.#bytes);
  }

  /**
   * Runs the callbacks of completed writes. This cannot wait for a drain event, because a client that pipelines
   * requests may never let the socket buffer empty. No callbacks run after a close: the socket then reports an empty
   * buffer, but the kernel may still be reading that memory.
   */
  #tellLeft(): void {
    if (this.#leaving.length === 0 || this.#isClosed) return;
    const left = this.#heldEver - this.#options.socket.bufferedBytes;
    for (let first = this.#leaving[0]; first !== undefined && first.end <= left; first = this.#leaving[0]) {
      this.#leaving.shift();
      for (const callback of first.callbacks) callback();
    }
  }

  discard(): void {
    this.#onLeft = [];
    this.#pieces = [];
    this.#bytes = 0;
    this.#count(this.#options.socket.bufferedBytes);
  }

  /** Called when the socket has closed. Releases all bytes charged to the budget. */
  onClosed(): void {
    this.#isClosed = true;
    this.#leaving = [];
    this.discard();
    this.#count(0);
  }

  #count(bytes: number): void {
    const { responseBytes } = this.#options;
    const before = this.#counted;
    this.#counted = bytes;
    if (bytes > before) responseBytes?.take(bytes - before);
    else if (bytes < before) responseBytes?.give(before - bytes);
  }
}
