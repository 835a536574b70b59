/**
 * Writes the server's log lines to a file descriptor without blocking the event loop. One write at a time runs in the
 * thread pool. Lines are dropped and counted if a write fails, as on a full volume or a closed pipe, and if too many
 * are waiting for a stalled one.
 */
import { write, writeSync } from 'node:fs';
import { realTime, type Millis } from '@tidelog/base';

const maxWaitingBytes = 4 * 1024 * 1024;
/** The delay before the next write to a full pipe. */
const retryMs: Millis = 10;
/** How long each write may wait for a full pipe when the process exits. */
const exitWaitMs: Millis = 500;
/** A pipe accepts a write of this size completely or not at all (PIPE_BUF). */
const atomicBytes = 4096;
const newline = 0x0a;
const stderr = 2;

export class LogOutput {
  readonly #fd: number;
  readonly #onRecovered: (dropped: number) => void;
  #waiting: Buffer[] = [];
  #waitingBytes = 0;
  /** The bytes that a full pipe has not accepted yet. They precede the waiting lines. */
  #rejected: Buffer | undefined;
  #isWriting = false;
  #inFlightBytes = 0;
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

  /**
   * Writes the waiting lines and then `lastLines` synchronously. Call it only when the process exits. The last lines
   * have their own time limit and fall back to standard error, because they report the cause of the exit.
   */
  flushAtExit(lastLines: readonly string[]): void {
    const waiting = Buffer.concat([this.#rejected ?? Buffer.alloc(0), ...this.#waiting]);
    const last = Buffer.from(lastLines.map((line) => `${line}\n`).join(''));
    if (waiting.length + last.length === 0) return;
    // The result of a write in flight never arrives. Let it finish, and assume that it may have been partial.
    if (this.#inFlightBytes > 0) sleepSync(retryMs);
    const mayBeInsideLine = this.#rejected === undefined && (this.#isInsideLine || this.#inFlightBytes > atomicBytes);
    const terminated = (bytes: Buffer): Buffer => Buffer.concat([Buffer.of(newline), bytes]);
    const isComplete = writeAtExit(this.#fd, mayBeInsideLine ? terminated(waiting) : waiting);
    if (last.length > 0 && !writeAtExit(this.#fd, isComplete ? last : terminated(last))) writeAtExit(stderr, last);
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
    this.#inFlightBytes = bytes.length;
    write(this.#fd, bytes, (error, written) => {
      this.#inFlightBytes = 0;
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

/** Returns false if the write fails or times out. */
function writeAtExit(fd: number, bytes: Buffer): boolean {
  for (let written = 0, waitedMs = 0; written < bytes.length;) {
    try {
      written += writeSync(fd, bytes, written);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN' || waitedMs >= exitWaitMs) return false;
      sleepSync(retryMs);
      waitedMs += retryMs;
    }
  }
  return true;
}

function sleepSync(ms: Millis): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

function countLines(bytes: Buffer): number {
  let count = 0;
  for (let at = bytes.indexOf(newline); at >= 0; at = bytes.indexOf(newline, at + 1)) count++;
  return count;
}
