/**
 * Writes the server's log lines to a file descriptor without blocking the event loop. One write at a time runs in the
 * thread pool. Lines are dropped and counted if a write fails, as on a full volume or a closed pipe, and if too many
 * are waiting for a stalled one.
 */
import { write, writeSync } from 'node:fs';
import { realTime, type Millis } from '@tidelog/core';

const maxWaitingBytes = 4 * 1024 * 1024;
/** The delay before the next write to a full pipe. */
const retryMs: Millis = 10;
const newline = 0x0a;

export class LogOutput {
  readonly #fd: number;
  readonly #onRecovered: (dropped: number) => void;
  #waiting: Buffer[] = [];
  #waitingBytes = 0;
  /** The bytes that a full pipe has not accepted yet. They precede the waiting lines. */
  #rejected: Buffer | undefined;
  #isWriting = false;
  /** True if the output ends in the middle of a line. */
  #isInsideLine = false;
  #dropped = 0;
  #reported = 0;
  readonly #flushes = new Set<() => void>();

  /** `onRecovered` receives the number of lines that were dropped, once writes succeed again. */
  constructor(fd: number, onRecovered: (dropped: number) => void) {
    this.#fd = fd;
    this.#onRecovered = onRecovered;
  }

  get droppedLines(): number {
    return this.#dropped;
  }

  writeLine(line: string): void {
    const bytes = Buffer.from(`${line}\n`);
    if (this.#waitingBytes + bytes.length > maxWaitingBytes) {
      this.#dropped++;
      return;
    }
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    if (!this.#isWriting) this.#writeWaiting();
  }

  /** Resolves when all lines are written or dropped, or after the timeout. */
  flush(timeoutMs: Millis): Promise<void> {
    if (!this.#isWriting) return Promise.resolve();
    return new Promise((resolve) => {
      const finish = (): void => {
        timer.cancel();
        this.#flushes.delete(finish);
        resolve();
      };
      const timer = realTime.after(timeoutMs, finish);
      this.#flushes.add(finish);
    });
  }

  /** Makes one synchronous attempt to write the waiting lines. Call it only when the process exits. */
  flushAtExit(): void {
    if (this.#rejected !== undefined) this.#waiting.unshift(this.#rejected);
    try {
      if (this.#waiting.length > 0) writeSync(this.#fd, Buffer.concat(this.#waiting));
    } catch {
      // The process has no other place to report the failure.
    }
  }

  #writeWaiting(): void {
    this.#isWriting = this.#waiting.length > 0;
    if (!this.#isWriting) {
      for (const finish of this.#flushes) finish();
      return;
    }
    // Terminate a line that a failed write left incomplete, so that it does not corrupt the next one.
    if (this.#isInsideLine) this.#waiting.unshift(Buffer.of(newline));
    const bytes = Buffer.concat(this.#waiting);
    this.#waiting = [];
    this.#waitingBytes = 0;
    this.#write(bytes, Number(this.#isInsideLine));
  }

  /** The first `terminatorBytes` of `bytes` end a line that was already counted as dropped. */
  #write(bytes: Buffer, terminatorBytes: number): void {
    this.#rejected = undefined;
    write(this.#fd, bytes, (error, written) => {
      if (error?.code === 'EAGAIN') {
        this.#rejected = bytes;
        return realTime.after(retryMs, () => this.#write(bytes, terminatorBytes)).unref();
      }
      if (error !== null) {
        this.#dropped += countLines(bytes.subarray(terminatorBytes));
        return this.#writeWaiting();
      }
      this.#isInsideLine = bytes[written - 1] !== newline;
      if (written < bytes.length) return this.#write(bytes.subarray(written), 0);
      const unreported = this.#dropped - this.#reported;
      this.#reported = this.#dropped;
      this.#writeWaiting();
      if (unreported > 0) this.#onRecovered(unreported);
    });
  }
}

function countLines(bytes: Buffer): number {
  let count = 0;
  for (let at = bytes.indexOf(newline); at >= 0; at = bytes.indexOf(newline, at + 1)) count++;
  return count;
}
