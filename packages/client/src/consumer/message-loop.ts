/**
 * The consumer's message iterator. It implements the iterator protocol by hand, because with small messages an async
 * generator would double the CPU cost. This implementation allocates only one promise per buffered message.
 */
import type { BatchRecord } from '@tidelog/protocol';
import { bytesOf, messageOf, type Message, type InvalidMessageHandler } from './message.ts';
import type { RecordLease } from './partition-buffer.ts';

type Result<M> = IteratorResult<M, void>;

export interface MessageLoopOptions {
  readonly isEnded: () => boolean;
  readonly onInvalid: InvalidMessageHandler | undefined;
}

export class MessageLoop<M extends Message<unknown, unknown>> implements AsyncIterator<M, void, undefined> {
  /**
   * Yields the buffered records a few at a time. Any that are still unprocessed when the next group is requested are
   * redelivered.
   */
  readonly #leases: AsyncGenerator<RecordLease, void, undefined>;
  readonly #isEnded: () => boolean;
  readonly #onInvalid: InvalidMessageHandler | undefined;
  #lease: RecordLease | undefined;
  /** The index of the current record in the lease. */
  #at = 0;

  constructor(leases: AsyncGenerator<RecordLease, void, undefined>, { isEnded, onInvalid }: MessageLoopOptions) {
    this.#leases = leases;
    this.#isEnded = isEnded;
    this.#onInvalid = onInvalid;
  }

  /** Marks the previous message as processed and returns the next one. */
  next(): Promise<Result<M>> {
    const lease = this.#lease;
    const record = lease && this.#following(lease);
    return lease === undefined || record === undefined ? this.#nextLease() : this.#deliver(lease, record);
  }

  async return(): Promise<Result<M>> {
    this.#lease = undefined;
    await this.#leases.return();
    return { done: true, value: undefined };
  }

  #following(lease: RecordLease): BatchRecord | undefined {
    const { buffer, records } = lease;
    lease.finish(records[this.#at]?.offset);
    const record = records[++this.#at];
    return lease.isStale || !buffer.isReadable || this.#isEnded() ? undefined : record;
  }

  async #nextLease(): Promise<Result<M>> {
    this.#lease = undefined;
    const { value: lease } = await this.#leases.next();
    if (lease === undefined) return { done: true, value: undefined };
    this.#lease = lease;
    this.#at = 0;
    return await this.#deliver(lease, lease.records[0]);
  }

  #deliver(lease: RecordLease, record: BatchRecord): Promise<Result<M>> {
    try {
      const message = messageOf(lease.buffer, record) as M | Promise<M>;
      if (!(message instanceof Promise)) return Promise.resolve({ done: false, value: message });
      return message.then(
        (value) => ({ done: false, value }),
        (error: unknown) => this.#skipInvalid(lease, record, error),
      );
    } catch (error) {
      return this.#skipInvalid(lease, record, error);
    }
  }

  /** Reports an invalid record, then returns the next record that can be deserialized. */
  async #skipInvalid(lease: RecordLease, invalid: BatchRecord, cause: unknown): Promise<Result<M>> {
    let [record, error] = [invalid, cause];
    for (;;) {
      await this.#report(lease, record, error);
      const next = this.#following(lease);
      if (next === undefined) return await this.#nextLease();
      try {
        return { done: false, value: (await messageOf(lease.buffer, next)) as M };
      } catch (failure) {
        [record, error] = [next, failure];
      }
    }
  }

  async #report({ buffer }: RecordLease, record: BatchRecord, error: unknown): Promise<void> {
    try {
      if (this.#onInvalid === undefined) throw error;
      await this.#onInvalid(error, bytesOf(buffer, record));
    } catch (failure) {
      // `for await` does not call `return()` when `next()` rejects, so clean up here.
      await this.return();
      throw failure;
    }
  }
}
