/**
 * Bounds the connections that hold queued requests while the server is not reading from them. Their clients may be
 * gone, so nothing else limits their number: a client can close a connection and open the next one. Above the memory
 * limit, the connection with the most request bytes is closed.
 */

/** Each connection is also charged one socket read, which it may have buffered. This also bounds file descriptors. */
const connectionBytes = 64 * 1024;

export interface StalledConnection {
  /** Closes the connection because the total exceeds `maxBytes`. */
  dropStalled(maxBytes: number): void;
}

export class StalledConnections {
  readonly #maxBytes: number;
  readonly #entries = new Map<StalledConnection, number>();
  #bytes = 0;
  #isDropping = false;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Records the size of the connection's requests. A single connection may exceed the limit. */
  update(connection: StalledConnection, requestBytes: number): void {
    const bytes = requestBytes + connectionBytes;
    this.#bytes += bytes - (this.#entries.get(connection) ?? 0);
    this.#entries.set(connection, bytes);
    // Closing a connection resumes work on it and on others, which calls this method again.
    if (this.#isDropping) return;
    this.#isDropping = true;
    try {
      while (this.#bytes > this.#maxBytes && this.#entries.size > 1) this.#dropLargest();
    } finally {
      this.#isDropping = false;
    }
  }

  /** Stops tracking the connection and releases its bytes. */
  forget(connection: StalledConnection): void {
    this.#bytes -= this.#entries.get(connection) ?? 0;
    this.#entries.delete(connection);
  }

  #dropLargest(): void {
    const [largest] = this.#entries.entries().reduce((a, b) => (b[1] > a[1] ? b : a));
    largest.dropStalled(this.#maxBytes);
    this.forget(largest);
  }
}
