/**
 * Bounds the connections that hold queued requests while the server is not reading from them. Their clients may be
 * gone, so nothing else limits their number: a client can close a connection and open the next one. A connection is
 * closed if it completes no request within the timeout. Above the memory limit, the longest waiting one is closed.
 */
import type { Deadline, Deadlines, Millis } from '@tidelog/core';

/** Each connection is also charged one socket read, which it may have buffered. This also bounds file descriptors. */
const connectionBytes = 64 * 1024;

export interface StalledConnection {
  /** Closes the connection. `reason` is the text for the log. */
  dropStalled(reason: string): void;
}

export class StalledConnections {
  readonly #maxBytes: number;
  readonly #timeoutMs: Millis;
  readonly #deadlines: Deadlines;
  /** Oldest first. */
  readonly #entries = new Map<StalledConnection, { readonly bytes: number; readonly timeout: Deadline }>();
  #bytes = 0;

  constructor(maxBytes: number, timeoutMs: Millis, deadlines: Deadlines) {
    this.#maxBytes = maxBytes;
    this.#timeoutMs = timeoutMs;
    this.#deadlines = deadlines;
  }

  /** Records the size of the connection's requests. A single connection may exceed the limit. */
  update(connection: StalledConnection, requestBytes: number): void {
    const entry = this.#entries.get(connection);
    const bytes = requestBytes + connectionBytes;
    const onTimeout = (): void => this.#drop(connection, `none of its requests completed in ${this.#timeoutMs} ms`);
    const timeout = entry?.timeout ?? this.#deadlines.after(this.#timeoutMs, onTimeout);
    this.#entries.set(connection, { bytes, timeout });
    this.#bytes += bytes - (entry?.bytes ?? 0);
    for (const oldest of this.#entries.keys()) {
      if (this.#bytes <= this.#maxBytes || this.#entries.size === 1) return;
      this.#drop(oldest, `queued requests exceed ${this.#maxBytes} bytes in total, and it has waited longest`);
    }
  }

  /** Stops tracking the connection and releases its bytes. */
  forget(connection: StalledConnection): void {
    const entry = this.#entries.get(connection);
    if (entry === undefined) return;
    this.#entries.delete(connection);
    this.#bytes -= entry.bytes;
    this.#deadlines.cancel(entry.timeout);
  }

  #drop(connection: StalledConnection, reason: string): void {
    this.forget(connection);
    connection.dropStalled(reason);
  }
}
