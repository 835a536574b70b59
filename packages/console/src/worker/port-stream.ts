/** A byte stream between two threads, with backpressure. It ends when the other side closes its port or exits. */
import { Duplex } from 'node:stream';
import type { MessagePort } from 'node:worker_threads';

/** The receiver acknowledges each chunk when it can accept the next one. */
const acknowledgment = null;

export class PortStream extends Duplex {
  readonly #port: MessagePort;
  #onAcknowledged: (() => void) | undefined;
  #owesAcknowledgment = false;
  #isClosed = false;

  constructor(port: MessagePort) {
    super({ allowHalfOpen: false });
    this.#port = port;
    port.on('message', (chunk: Uint8Array | typeof acknowledgment) => {
      if (chunk === acknowledgment) return this.#completeWrite();
      this.#owesAcknowledgment = true;
      if (this.push(chunk)) this._read();
    });
    port.on('close', () => {
      this.#isClosed = true;
      this.push(null);
      this.#completeWrite();
    });
  }

  override _read(): void {
    if (this.#owesAcknowledgment) this.#port.postMessage(acknowledgment, []);
    this.#owesAcknowledgment = false;
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    if (this.#isClosed) return done();
    this.#onAcknowledged = done;
    postBytes(this.#port, chunk);
  }

  override _final(done: () => void): void {
    this.#port.close();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#port.close();
    done(error);
  }

  #completeWrite(): void {
    const done = this.#onAcknowledged;
    this.#onAcknowledged = undefined;
    done?.();
  }
}

/** Sends a copy of the bytes. Posting a view would copy all of its underlying buffer. */
export function postBytes(port: MessagePort, bytes: Uint8Array): void {
  const copy = new Uint8Array(bytes);
  port.postMessage(copy, [copy.buffer]);
}
