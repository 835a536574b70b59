/**
 * Buffered standard output with backpressure, for large outputs. If the reader closes the pipe early (`| head`), the
 * command exits silently.
 */
import { once } from 'node:events';
import { escapeLine } from '@tidelog/base';

const pieceLength = 64 * 1024;

function exitOnClosedPipe(error: NodeJS.ErrnoException): void {
  if (error.code === 'EPIPE') process.exit(0);
  throw error;
}

export class LineOutput {
  #pending = '';
  /** Buffered output that precedes `#pending`. Used only when the output contains binary data. */
  #bytes: Buffer[] = [];

  constructor() {
    process.stdout.off('error', exitOnClosedPipe).on('error', exitOnClosedPipe);
  }

  /** Appends a line, with its control characters escaped. */
  line(text: string): void {
    this.#pending += `${escapeLine(text)}\n`;
  }

  /** Appends text or bytes without a newline. */
  text(text: string | Buffer): void {
    if (typeof text === 'string') this.#pending += text;
    else {
      this.#bytes.push(Buffer.from(this.#pending), text);
      this.#pending = '';
    }
  }

  /** Writes the buffered output if it has reached the chunk size or if `all` is true. */
  async flush({ all }: { readonly all: boolean }): Promise<void> {
    const isText = this.#bytes.length === 0;
    if (isText && this.#pending.length < (all ? 1 : pieceLength)) return;
    const text = isText ? this.#pending : Buffer.concat([...this.#bytes, Buffer.from(this.#pending)]);
    this.#bytes = [];
    this.#pending = '';
    if (!process.stdout.write(text)) await once(process.stdout, 'drain');
  }
}
