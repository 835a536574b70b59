/**
 * Limits the record reads that run concurrently, because each one uses the broker's CPU and holds decompressed batches.
 * Further reads wait in arrival order. A long search consists of many short reads, so searches share the capacity.
 */
import { RequestError } from '../api/request-error.ts';

const maxRunning = 4;
const maxRunningPerPrincipal = 2;
/** The limits on the reads that are running or waiting. */
const maxAdmitted = 64;
const maxAdmittedPerPrincipal = 16;

interface Read {
  readonly principal: string;
  readonly start: () => void;
  isRunning: boolean;
}

export class SearchLimiter {
  readonly #reads = new Set<Read>();

  /**
   * Runs `task` when the limits allow it.
   * @throws {RequestError} `TOO_MANY_SEARCHES` if the queue is full, or `CANCELED` if `signal` aborts the read.
   */
  async run<T>(principal: string, signal: AbortSignal, task: () => Promise<T>): Promise<T> {
    const own = [...this.#reads].filter((read) => read.principal === principal);
    if (own.length >= maxAdmittedPerPrincipal || this.#reads.size >= maxAdmitted) {
      const subject = own.length >= maxAdmittedPerPrincipal ? principal : 'This broker';
      const detail = `${subject} has too many record searches in progress: stop one, or retry later`;
      throw new RequestError(429, 'TOO_MANY_SEARCHES', detail);
    }
    const { promise, resolve } = Promise.withResolvers<void>();
    const read = { principal, start: () => resolve(), isRunning: false };
    this.#reads.add(read);
    signal.addEventListener('abort', read.start);
    try {
      this.#startWaiting();
      if (!signal.aborted) await promise;
      signal.throwIfAborted();
      return await task();
    } catch (error) {
      if (!signal.aborted || error !== signal.reason) throw error;
      throw new RequestError(400, 'CANCELED', 'The client canceled the request');
    } finally {
      signal.removeEventListener('abort', read.start);
      this.#reads.delete(read);
      this.#startWaiting();
    }
  }

  #startWaiting(): void {
    const running = [...this.#reads].filter(({ isRunning }) => isRunning);
    for (const read of this.#reads) {
      if (running.length >= maxRunning) return;
      const own = running.filter(({ principal }) => principal === read.principal);
      if (read.isRunning || own.length >= maxRunningPerPrincipal) continue;
      read.isRunning = true;
      running.push(read);
      read.start();
    }
  }
}
