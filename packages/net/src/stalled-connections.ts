/**
 * Bounds the connections that hold requests while the server is not reading from them. Their clients may be
 * gone, so nothing else limits their number: a client can close a connection and open the next one. Above the memory
 * limit, the connection with the highest product of size and time without progress is closed.
 */
import type { Millis } from '@tidelog/core';

/** Each connection is also charged one socket read, which it may have buffered. This also bounds file descriptors. */
const connectionBytes = 64 * 1024;

export interface StalledConnection {
  /** Closes the connection because the total exceeds `maxBytes`. */
  dropStalled(maxBytes: number): void;
}

interface Entry {
  readonly bytes: number;
  /** The time of the last update, which follows any progress. */
  readonly at: Millis;
}

export class StalledConnections {
  readonly #maxBytes: number;
  readonly #entries = new Map<StalledConnection, Entry>();
  #bytes = 0;
  #isDropping = false;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Records the size of the connection's requests. A single connection may exceed the limit. */
  update(connection: StalledConnection, requestBytes: number, now: Millis): void {
    const bytes = requestBytes + connectionBytes;
    this.#bytes += bytes - (this.#entries.get(connection)?.bytes ?? 0);
    this.#entries.set(connection, { bytes, at: now });
    // Closing a connection resumes work on it and on others, which calls this method again.
    if (this.#isDropping) return;
    this.#isDropping = true;
    try {
      while (this.#bytes > this.#maxBytes && this.#entries.size > 1) this.#dropCostliest(now);
    } finally {
      this.#isDropping = false;
    }
  }

  /** Stops tracking the connection and releases its bytes. */
  forget(connection: StalledConnection): void {
    this.#bytes -= this.#entries.get(connection)?.bytes ?? 0;
    this.#entries.delete(connection);
  }

  #dropCostliest(now: Millis): void {
    const cost = ({ bytes, at }: Entry): number => bytes * (now - at + 1);
    const [costliest] = this.#entries.entries().reduce((a, b) => (cost(b[1]) > cost(a[1]) ? b : a));
    costliest.dropStalled(this.#maxBytes);
    this.forget(costliest);
  }
}
