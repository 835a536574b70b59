import { mebibyte } from './core/limits.ts';
import { fail } from './core/registry-error.ts';

const maxBytesPerPrincipal = 16 * mebibyte;
const maxBytes = 64 * mebibyte;
/** The least that a task is charged, which limits a principal to 2,048 tasks. */
const minTaskBytes = 8 * 1024;

/** The request that a task belongs to, and the memory that the task holds while it waits. */
export interface Ticket {
  readonly principal: string;
  readonly bytes: number;
}

/** Runs one task at a time. Principals take turns, so a task waits for at most one task of each other principal. */
export class FairQueue {
  /** The waiting tasks. The first principal has the current turn. */
  readonly #lanes = new Map<string, { bytes: number; readonly starts: (() => void)[] }>();
  #bytes = 0;

  /** @throws RegistryError with status 429 if the queue is full. */
  async run<Result>(ticket: Ticket, task: () => Promise<Result>): Promise<Result> {
    const { principal } = ticket;
    const bytes = Math.max(ticket.bytes, minTaskBytes);
    const lane = this.#lanes.get(principal) ?? { bytes: 0, starts: [] };
    if (lane.bytes + bytes > maxBytesPerPrincipal || this.#bytes + bytes > maxBytes) {
      fail('TOO_MANY_REQUESTS', 'too many requests are waiting for the schema registry; retry later');
    }
    const isIdle = this.#lanes.size === 0;
    this.#lanes.set(principal, lane);
    lane.bytes += bytes;
    this.#bytes += bytes;
    if (!isIdle) await new Promise<void>((start) => void lane.starts.push(start));
    try {
      return await task();
    } finally {
      lane.bytes -= bytes;
      this.#bytes -= bytes;
      this.#lanes.delete(principal);
      if (lane.starts.length > 0) this.#lanes.set(principal, lane);
      this.#lanes.values().next().value?.starts.shift()?.();
    }
  }
}
