/** Implements `Consumer.stream`: a Readable whose messages count as processed only when they are acknowledged. */
import { Readable } from 'node:stream';
import type { ConsumerRuntime } from './consumer-runtime.ts';
import { Interrupted, type HandlerCall, type Work } from './handlers/handler-calls.ts';
import { HeldRecords } from './held-records.ts';
import { reportTo } from './message-batch.ts';
import type { Message } from './message.ts';
import type { PartitionBuffer, RecordLease } from './partition-buffer.ts';
import type { RecordDecoder } from './record-decoder.ts';

/** A message from `Consumer.stream`. */
export type StreamMessage<M> = M & {
  /**
   * Marks this message as processed. Messages may be acknowledged in any order, and commits never pass the first
   * unacknowledged one. Does nothing after the stream has failed or the partition was lost.
   */
  readonly ack: () => void;
};

/** The object-mode stream that `Consumer.stream` returns. */
export interface MessageStream<M> extends Readable {
  /** Iterates over the messages. Each one must still be acknowledged. */
  [Symbol.asyncIterator](): NodeJS.AsyncIterator<StreamMessage<M>>;
}

class UnacknowledgedMessage implements Work {
  readonly #lease: RecordLease;
  readonly #onReleased: () => void;

  constructor(lease: RecordLease, onReleased: () => void) {
    this.#lease = lease;
    this.#onReleased = onReleased;
  }

  get description(): string {
    return `the unacknowledged ${this.#lease.description}`;
  }

  includes(buffer: PartitionBuffer, offset?: number): boolean {
    return this.#lease.includes(buffer, offset);
  }

  markMessages(): void {
    this.#lease.markProcessed();
    this.release();
  }

  release(): void {
    if (!this.#lease.isActive) return;
    this.#lease.release();
    this.#onReleased();
  }
}

export class ConsumerStream extends Readable {
  readonly #runtime: ConsumerRuntime;
  readonly #onEnd: () => void;
  readonly #onFailed: (error: unknown) => void;
  readonly #calls = new Map<HandlerCall, UnacknowledgedMessage>();
  readonly #held: HeldRecords;
  readonly #decoder: RecordDecoder<RecordLease>;

  constructor(runtime: ConsumerRuntime, onEnd: () => void, onFailed: (error: unknown) => void) {
    super({ objectMode: true, highWaterMark: 0 });
    runtime.dependsOnKeyOrder = true;
    this.#runtime = runtime;
    this.#onEnd = onEnd;
    this.#onFailed = onFailed;
    this.#held = new HeldRecords(runtime.buffers.limits.maxBufferedBytes);
    this.#decoder = runtime.createDecoder(() => this.destroyed);
  }

  override _read(): void {
    this.#pushNext().catch((error: unknown) => {
      if (!this.destroyed) this.#onFailed(error);
      this.destroy(error as Error);
    });
  }

  override _destroy(error: Error | null, callback: (error: Error | null) => void): void {
    const { buffers, isEnded } = this.#runtime;
    for (const [call, work] of this.#calls) {
      if (error !== null || !this.readableEnded) work.release();
      // After a normal end, the destination is still writing its last messages. If it fails, this stream is not
      // notified, so a later `close` must not wait for those acknowledgments.
      else if (!isEnded) call.detach(() => work.release());
    }
    buffers.filled.wake();
    this.#onEnd();
    callback(error);
  }

  async #pushNext(): Promise<void> {
    const runtime = this.#runtime;
    const { buffers, slice } = runtime;
    while (!this.destroyed) {
      if (runtime.failure !== undefined) throw runtime.failure;
      if (runtime.isEnded) return void this.push(null);
      if (slice.isOver) {
        await slice.next();
        continue;
      }
      const lease = this.#held.isFull ? undefined : buffers.take(1);
      if (lease === undefined) {
        if (runtime.isDelivered) return void this.push(null);
        await buffers.filled.wait();
        continue;
      }
      const work = this.#track(lease);
      const ack = (): void => work.markMessages();
      let message: Message<unknown, unknown>;
      try {
        const reading = this.#decoder.decode(lease.source, lease.records[0], lease);
        message = reading instanceof Promise ? await reading : reading;
      } catch (error) {
        if (error instanceof Interrupted) {
          work.release();
          continue;
        }
        await reportTo(runtime.options.onInvalid, lease)(error, lease.records[0]);
        ack();
        continue;
      }
      return void this.push(Object.assign(message, { ack }));
    }
  }

  /** Registers an unacknowledged message. */
  #track(lease: RecordLease): UnacknowledgedMessage {
    const work = new UnacknowledgedMessage(lease, () => {
      const wasFull = this.#held.isFull;
      call.end();
      this.#calls.delete(call);
      this.#held.remove(lease);
      if (wasFull) this.#runtime.buffers.filled.wake();
    });
    const call = this.#runtime.handlers.begin(work);
    this.#calls.set(call, work);
    this.#held.add(lease);
    return work;
  }
}
