/**
 * The consumer's message iterator. It is handwritten because, for small messages, an async generator costs as much as
 * all other processing. This version allocates one promise per buffered message.
 */
import type { BatchRecord } from '@tidelog/protocol';
import { bytesOf, messageOf, type Message, type InvalidMessageHandler } from './message.ts';
import type { HandedOut } from './partition-buffer.ts';

type Turn<M> = IteratorResult<M, void>;

export interface MessageLoopOptions {
  readonly isEnded: () => boolean;
  readonly onInvalid: InvalidMessageHandler | undefined;
}

export class MessageLoop<M extends Message<unknown, unknown>> implements AsyncIterator<M, void, undefined> {
  /** The source of leases. Records still unprocessed when the next lease is requested are redelivered. */
  readonly #pieces: AsyncGenerator<HandedOut, void, undefined>;
  readonly #isEnded: () => boolean;
  readonly #onInvalid: InvalidMessageHandler | undefined;
  #open: HandedOut | undefined;
  /** The index of the current record in the lease. */
  #at = 0;

  constructor(pieces: AsyncGenerator<HandedOut, void, undefined>, { isEnded, onInvalid }: MessageLoopOptions) {
    this.#pieces = pieces;
    this.#isEnded = isEnded;
    this.#onInvalid = onInvalid;
  }

  /** Marks the previous message as processed and returns the next one. */
  next(): Promise<Turn<M>> {
    const open = this.#open;
    const record = open && this.#following(open);
    return open === undefined || record === undefined ? this.#nextPiece() : this.#turn(open, record);
  }

  async return(): Promise<Turn<M>> {
    this.#open = undefined;
    await this.#pieces.return();
    return { done: true, value: undefined };
  }

  #following(open: HandedOut): BatchRecord | undefined {
    const { feed, records } = open;
    open.finish(records[this.#at]?.offset);
    const record = records[++this.#at];
    return open.isStale || feed.isPaused || this.#isEnded() ? undefined : record;
  }

  async #nextPiece(): Promise<Turn<M>> {
    this.#open = undefined;
    const { value: open } = await this.#pieces.next();
    if (open === undefined) return { done: true, value: undefined };
    this.#open = open;
    this.#at = 0;
    return await this.#turn(open, open.records[0]);
  }

  #turn(open: HandedOut, record: BatchRecord): Promise<Turn<M>> {
    try {
      const message = messageOf(open.feed, record) as M | Promise<M>;
      if (!(message instanceof Promise)) return Promise.resolve({ done: false, value: message });
      return message.then(
        (value) => ({ done: false, value }),
        (error: unknown) => this.#passOver(open, record, error),
      );
    } catch (error) {
      return this.#passOver(open, record, error);
    }
  }

  /** Reports an invalid record, then returns the next record that can be deserialized. */
  async #passOver(open: HandedOut, invalid: BatchRecord, cause: unknown): Promise<Turn<M>> {
    let [record, error] = [invalid, cause];
    for (;;) {
      await this.#report(open, record, error);
      const next = this.#following(open);
      if (next === undefined) return await this.#nextPiece();
      try {
        return { done: false, value: (await messageOf(open.feed, next)) as M };
      } catch (failure) {
        [record, error] = [next, failure];
      }
    }
  }

  async #report({ feed }: HandedOut, record: BatchRecord, error: unknown): Promise<void> {
    try {
      if (this.#onInvalid === undefined) throw error;
      await this.#onInvalid(error, bytesOf(feed, record));
    } catch (failure) {
      // `for await` does not call `return()` when `next()` rejects, so clean up here.
      await this.return();
      throw failure;
    }
  }
}
