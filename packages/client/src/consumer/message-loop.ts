/**
 * The consumer's message iterator. It implements the iterator protocol by hand, because with small messages an async
 * generator would double the CPU cost. This implementation allocates only one promise per buffered message.
 */
import type { BatchRecord } from '@tidelog/protocol';
import type { ConsumerRuntime } from './consumer-runtime.ts';
import { Interrupted } from './handlers/handler-calls.ts';
import { reportTo, type Delivery } from './message-batch.ts';
import type { Message } from './message.ts';
import type { RecordLease } from './partition-buffer.ts';

type Result<M> = IteratorResult<M, void>;

export class MessageLoop<M extends Message<unknown, unknown>> implements AsyncIterator<M, void, undefined> {
  /**
   * Yields the buffered records a few at a time. Any that are still unprocessed when the next group is requested are
   * redelivered.
   */
  readonly #deliveries: AsyncGenerator<Delivery, void, undefined>;
  readonly #runtime: ConsumerRuntime;
  readonly #onFailed: (error: unknown) => void;
  #delivery: Delivery | undefined;
  /** The index of the current record in the lease. */
  #at = 0;
  /** The result of the last `next` call, until it has settled. */
  #pending: Promise<Result<M>> | undefined;

  constructor(
    deliveries: AsyncGenerator<Delivery, void, undefined>,
    runtime: ConsumerRuntime,
    onFailed: (error: unknown) => void,
  ) {
    this.#deliveries = deliveries;
    this.#runtime = runtime;
    this.#onFailed = onFailed;
  }

  /**
   * Marks the previous message as processed and returns the next one. Overlapping calls run one at a time, as with an
   * async generator. A call could otherwise mark a record that the previous call has not delivered yet.
   */
  next(): Promise<Result<M>> {
    if (this.#pending !== undefined) return this.#nextAfter(this.#pending);
    const result = this.#advance();
    if (!(result instanceof Promise)) return Promise.resolve(result);
    return (this.#pending = result.finally(this.#onSettled));
  }

  async return(): Promise<Result<M>> {
    this.#delivery = undefined;
    await this.#deliveries.return();
    return { done: true, value: undefined };
  }

  readonly #onSettled = (): void => {
    this.#pending = undefined;
  };

  #nextAfter(previous: Promise<unknown>): Promise<Result<M>> {
    const resume = (): Promise<Result<M>> => this.next();
    return previous.then(resume, resume);
  }

  #advance(): Result<M> | Promise<Result<M>> {
    const delivery = this.#delivery;
    if (delivery === undefined) return this.#nextLease();
    this.#finishCurrent(delivery);
    const { slice } = this.#runtime;
    return slice.isOver ? slice.next().then(() => this.#continue(delivery)) : this.#continue(delivery);
  }

  #finishCurrent({ lease, call }: Delivery): void {
    lease.markProcessed(lease.records[this.#at]?.offset);
    call.onProgress();
  }

  #continue(delivery: Delivery): Result<M> | Promise<Result<M>> {
    const record = this.#following(delivery.lease);
    return record === undefined ? this.#nextLease() : this.#deliver(delivery, record);
  }

  #following(lease: RecordLease): BatchRecord | undefined {
    const record = lease.records[++this.#at];
    const { isEnded, buffers } = this.#runtime;
    return lease.isStale || !lease.buffer.isReadable || isEnded || buffers.isSwitchDue ? undefined : record;
  }

  async #nextLease(): Promise<Result<M>> {
    this.#delivery = undefined;
    const { value: delivery } = await this.#deliveries.next();
    if (delivery === undefined) return { done: true, value: undefined };
    this.#delivery = delivery;
    this.#at = 0;
    return await this.#deliver(delivery, delivery.lease.records[0]);
  }

  #deliver(delivery: Delivery, record: BatchRecord): Result<M> | Promise<Result<M>> {
    const { lease, decoder } = delivery;
    try {
      const message = decoder.decode(lease.source, record, lease) as M | Promise<M>;
      if (!(message instanceof Promise)) return { done: false, value: message };
      return message.then(
        (value) => ({ done: false, value }),
        (error: unknown) => this.#skipInvalid(delivery, record, error),
      );
    } catch (error) {
      return this.#skipInvalid(delivery, record, error);
    }
  }

  /** Reports an invalid record, then returns the next record that can be deserialized. */
  async #skipInvalid(delivery: Delivery, invalid: BatchRecord, cause: unknown): Promise<Result<M>> {
    const { lease, decoder } = delivery;
    const { slice } = this.#runtime;
    let record = invalid;
    let error = cause;
    for (;;) {
      if (error instanceof Interrupted) return await this.#nextLease();
      await this.#report(lease, record, error);
      this.#finishCurrent(delivery);
      if (slice.isOver) await slice.next();
      const next = this.#following(lease);
      if (next === undefined) return await this.#nextLease();
      try {
        return { done: false, value: (await decoder.decode(lease.source, next, lease)) as M };
      } catch (failure) {
        record = next;
        error = failure;
      }
    }
  }

  async #report(lease: RecordLease, record: BatchRecord, error: unknown): Promise<void> {
    try {
      await reportTo(this.#runtime.options.onInvalid, lease)(error, record);
    } catch (failure) {
      this.#onFailed(failure);
      // `for await` does not call `return()` when `next()` rejects, so clean up here.
      await this.return();
      throw failure;
    }
  }
}
