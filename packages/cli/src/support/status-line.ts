import { escapeForTerminals, escapeLine } from '@tidelog/base';

let eraseShown: (() => void) | undefined;

/** Erases the status line that is on the terminal, if any, so that other output starts on an empty line. */
export function clearStatusLine(): void {
  eraseShown?.();
}

/** A transient status line at the bottom of a terminal. It prints nothing if the stream is not a terminal. */
export class StatusLine {
  readonly #stream: NodeJS.WriteStream;
  #text = '';

  constructor(stream: NodeJS.WriteStream = process.stderr) {
    this.#stream = stream;
  }

  show(text: string): void {
    if (!this.#stream.isTTY) return;
    this.#text = text;
    eraseShown = () => this.clear();
    this.#stream.write(`\r${escapeForTerminals(text)}\u001b[K`);
  }

  clear(): void {
    if (this.#text !== '') this.#stream.write('\r\u001b[K');
    this.#text = '';
  }

  /** Prints permanent lines above the status line. */
  printAbove(...lines: readonly string[]): void {
    const text = this.#text;
    this.clear();
    for (const line of lines) this.#stream.write(`${escapeLine(line)}\n`);
    if (text !== '') this.show(text);
  }
}
