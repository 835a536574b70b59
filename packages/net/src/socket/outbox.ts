/**
 * Buffers the outgoing bytes of one connection. Everything queued during an event loop iteration is sent in one
 * vectored write at the end of that iteration. The outbox also reports when the client has too much unread data, so
 * that the connection stops processing its requests.
 */
import type { Socket } from '@tidelog/base';
import type { ByteBudget } from './byte-budget.ts';
import type { Flushable, FlushScheduler } from './flush-scheduler.ts';

export interface OutboxOptions {
  readonly socket: Socket;
  readonly flushScheduler: FlushScheduler;
  readonly maxUnreadBytes: number;
  /** The budget that unread response bytes are charged to. Absent on outbound connections. */
  readonly responseBytes?: ByteBudget;
  /** Called after the queued bytes have been passed to the socket. */
  readonly onFlushed: () => void;
}

/**
 * The callbacks of one write. `end` is the position at which the write ends, counted over all bytes that the socket has
 * ever buffered. The callbacks run once the socket has sent that many buffered bytes.
 */
interface PendingWrite {
  readonly end: number;
  readonly callbacks: readonly (() => void)[];
}

export class Outbox implements Flushable {
  readonly #options: OutboxOptions;
  #pieces: Buffer[] = [];
  #bytes = 0;
  /** The callbacks to run once the queued buffers have been sent. `flush` moves them to `#pendingWrites`. */
  #onSent: (() => void)[] = [];
  #pendingWrites: PendingWrite[] = [];
  /** Cumulative number of bytes that the socket had to buffer because it could not send them immediately. */
  #totalBuffered = 0;
  #flushDue = false;
  /** True if the socket buffer has reached `maxUnreadBytes`. */
  #stalled = false;
  #isClosed = false;
  /** The number of bytes currently charged to the `responseBytes` budget. */
  #chargedBytes = 0;
  #responseBytes: ByteBudget | undefined;

  constructor(options: OutboxOptions) {
    this.#options = options;
    this.#responseBytes = options.responseBytes;
  }

  get isEmpty(): boolean {
    return this.#bytes === 0;
  }

  get isBackpressured(): boolean {
    return this.#stalled || this.#bytes >= this.#options.maxUnreadBytes;
  }

  /**
   * Queues buffers for sending. The callbacks run once the kernel has accepted the buffers. They never run if the
   * connection closes first.
   */
  push(pieces: readonly Buffer[], onSent: readonly (() => void)[] = []): void {
    for (const callback of onSent) this.#onSent.push(callback);
    for (const piece of pieces) {
      this.#pieces.push(piece);
      this.#bytes += piece.length;
    }
    this.#charge(this.#bytes + this.#options.socket.bufferedBytes);
    if (this.#flushDue || this.#bytes === 0) return;
    this.#flushDue = true;
    this.#options.flushScheduler.add(this);
  }

  flush(): void {
    this.#flushDue = false;
    if (this.#bytes === 0) return;
    const { socket, maxUnreadBytes, onFlushed } = this.#options;
    const pieces = this.#pieces;
    this.#pieces = [];
    this.#bytes = 0;
    const bufferedBefore = socket.bufferedBytes;
    socket.write(pieces);
    this.#totalBuffered += socket.bufferedBytes - bufferedBefore;
    if (this.#onSent.length > 0) {
      this.#pendingWrites.push({ end: this.#totalBuffered, callbacks: this.#onSent });
      this.#onSent = [];
    }
    this.#notifySent();
    this.#stalled = socket.bufferedBytes >= maxUnreadBytes;
    this.#charge(socket.bufferedBytes);
    onFlushed();
  }

  /** Called when the socket's write buffer has become empty. */
  onDrain(): void {
    this.#stalled = false;
    this.#notifySent();
    this.#charge(this.#bytes);
  }

  /**
   * Runs the callbacks of completed writes. This cannot wait for a drain event, because a client that pipelines
   * requests may never let the socket buffer empty. No callbacks run after a close, because a closed socket reports an
   * empty buffer even though the kernel may still be reading that memory.
   */
  #notifySent(): void {
    if (this.#pendingWrites.length === 0 || this.#isClosed) return;
    const sent = this.#totalBuffered - this.#options.socket.bufferedBytes;
    for (let first = this.#pendingWrites[0]; first !== undefined && first.end <= sent; first = this.#pendingWrites[0]) {
      this.#pendingWrites.shift();
      for (const callback of first.callbacks) callback();
    }
  }

  /** Moves the unread bytes to another budget, which is also charged for all later ones. */
  chargeTo(budget: ByteBudget): void {
    this.#responseBytes?.release(this.#chargedBytes);
    budget.acquire(this.#chargedBytes);
    this.#responseBytes = budget;
  }

  discard(): void {
    this.#onSent = [];
    this.#pieces = [];
    this.#bytes = 0;
    this.#charge(this.#options.socket.bufferedBytes);
  }

  /** Called when the socket has closed. Releases all bytes charged to the budget. */
  onClosed(): void {
    this.#isClosed = true;
    this.#pendingWrites = [];
    this.discard();
  }

  #charge(unsentBytes: number): void {
    const responseBytes = this.#responseBytes;
    // A closed socket may still count the bytes that it never sent, and nothing would release them later.
    const bytes = this.#isClosed ? 0 : unsentBytes;
    const before = this.#chargedBytes;
    this.#chargedBytes = bytes;
    if (bytes > before) responseBytes?.acquire(bytes - before);
    else if (bytes < before) responseBytes?.release(before - bytes);
  }
}
