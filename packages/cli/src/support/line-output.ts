/**
 * Standard output for what can be long: lines are gathered and written in pieces, and the writer waits while the reader
 * is slower. A reader that goes away early (`| head`) ends the command without a word.
 */
import { once } from 'node:events';

const pieceLength = 64 * 1024;

export class LineOutput {
  readonly #stream: NodeJS.WriteStream;
  #pending = '';
  /** What stands before `#pending`, where some of it is no text. */
  #bytes: Buffer[] = [];

  constructor(stream: NodeJS.WriteStream = process.stdout) {
    this.#stream = stream;
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EPIPE') process.exit(0);
      throw error;
    });
  }

  line(text: string): void {
    this.#pending += `${text}\n`;
  }

  /** As it is, without an end of line. */
  text(text: string | Buffer): void {
    if (typeof text === 'string') this.#pending += text;
    else {
      this.#bytes.push(Buffer.from(this.#pending), text);
      this.#pending = '';
    }
  }

  /** Writes what has gathered, when it is enough or with `all`. */
  async flush({ all }: { readonly all: boolean }): Promise<void> {
    const isText = this.#bytes.length === 0;
    if (isText && this.#pending.length < (all ? 1 : pieceLength)) return;
    const text = isText ? this.#pending : Buffer.concat([...this.#bytes, Buffer.from(this.#pending)]);
    this.#bytes = [];
    this.#pending = '';
    if (!this.#stream.write(text)) await once(this.#stream, 'drain');
  }
}
