/** The handle for an open transaction. */
import { KafkaError } from '../kafka-error.ts';
import type { SendOptions } from './options.ts';
import type { AnyTopic, RecordFor, RecordMetadata } from './record.ts';
import type { ConsumerGroupMetadata, OffsetToCommit, TransactionManager } from './transaction-manager.ts';

export interface TransactionHost {
  readonly transactions: TransactionManager;
  /** Sends records and reports a failure to `onFailed`, so that the caller may ignore the promise. */
  readonly send: <Topic extends AnyTopic>(
    topic: Topic,
    records: RecordFor<Topic> | readonly RecordFor<Topic>[],
    options: SendOptions | undefined,
    onFailed: (error: unknown) => void,
  ) => Promise<RecordMetadata | RecordMetadata[]>;
  /** Resolves when all records have been delivered or have failed. */
  readonly flush: () => Promise<void>;
  /** Aborts if the transaction must end while its callback is still running. */
  readonly interrupted: AbortSignal;
}

/**
 * An open transaction, passed to the callback of `Producer.transaction` or `Consumer.transform`. It commits when the
 * callback succeeds and aborts when it throws. It must not be used after the callback has finished.
 *
 * @example
 * ```ts
 * await producer.transaction((transaction) => {
 *   transaction.send('invoices', { value: '12.50' });
 *   transaction.commitOffsets('billing', [{ topic: 'orders', partition: 0, offset: 42 }]);
 * });
 * ```
 */
export class Transaction {
  readonly #options: TransactionHost;
  readonly #commits: Promise<void>[] = [];
  /** True once the callback has finished. Later calls are rejected, and abort the transaction if it is still open. */
  #isEnding = false;
  #isCommitted = false;
  #failure: { readonly error: unknown } | undefined;
  /** @internal Marks the transaction as failed, so that it will be aborted. */
  readonly fail = (error: unknown): void => {
    this.#failure ??= { error };
  };

  /** @internal */
  constructor(options: TransactionHost) {
    this.#options = options;
  }

  /**
   * Sends a record in this transaction. Awaiting the result is optional: the commit waits for all records, and any
   * failed or aborted call aborts the transaction.
   *
   * @throws {KafkaError} `INVALID_ARGUMENT` if the transaction has ended; `CLOSED` if closing the producer has aborted
   *   it; or an error of `Producer.send`.
   */
  send<Topic extends AnyTopic>(topic: Topic, record: RecordFor<Topic>, options?: SendOptions): Promise<RecordMetadata>;
  /** Sends several records in this transaction, and resolves with their metadata in the same order. */
  send<Topic extends AnyTopic>(
    topic: Topic,
    records: readonly RecordFor<Topic>[],
    options?: SendOptions,
  ): Promise<RecordMetadata[]>;
  send(topic: AnyTopic, records: RecordFor<AnyTopic> | readonly RecordFor<AnyTopic>[], options?: SendOptions): unknown {
    return this.#isEnding ? this.#reject() : this.#options.send(topic, records, options, this.fail);
  }

  /**
   * Commits consumer offsets as part of this transaction, like `sendOffsetsToTransaction` in the Java client. Awaiting
   * the result is optional. Pass `member` to let the coordinator reject commits from a fenced group member.
   *
   * @throws {KafkaError} `INVALID_ARGUMENT` if the transaction has ended; `ILLEGAL_GENERATION`, `UNKNOWN_MEMBER_ID` or
   *   `STALE_MEMBER_EPOCH` if `member` is outdated; `UNKNOWN_TOPIC_ID` if a topic was just recreated; or
   *   `GROUP_AUTHORIZATION_FAILED`.
   */
  commitOffsets(groupId: string, offsets: readonly OffsetToCommit[], member?: ConsumerGroupMetadata): Promise<void> {
    return this.commitOffsetsWith(groupId, offsets, (send) => send(member));
  }

  /** @internal Like `commitOffsets`, but `run` can retry or check the request. The transaction aborts if it rejects. */
  commitOffsetsWith(
    groupId: string,
    offsets: readonly OffsetToCommit[],
    run: (send: (member: ConsumerGroupMetadata | undefined) => Promise<void>) => Promise<void>,
  ): Promise<void> {
    if (this.#isEnding) return this.#reject();
    const commit = this.#follow(run((member) => this.#options.transactions.commitOffsets(groupId, offsets, member)));
    this.#commits.push(commit);
    return commit;
  }

  /** @internal Aborts if `close` or a signal ends the transaction. Its callback may still be running then. */
  get interrupted(): AbortSignal {
    return this.#options.interrupted;
  }

  /** @internal Waits for all sends and offset commits. Rejects with the first failure. */
  async settled(): Promise<void> {
    this.#isEnding = true;
    await Promise.allSettled([this.#follow(this.#options.flush()), ...this.#commits]);
    if (this.#failure !== undefined) throw this.#failure.error;
    this.#isCommitted = true;
  }

  /**
   * Rejects a call that is made after the transaction callback has finished. If the transaction has committed, the
   * rejection is deliberately left unhandled, so that the application notices the lost write.
   */
  #reject(): Promise<never> {
    const { interrupted } = this;
    if (interrupted.aborted && !this.#isCommitted) return this.#follow(Promise.reject(interrupted.reason));
    const text = 'This transaction has ended: make all of its calls before the transaction callback returns';
    const rejection = Promise.reject(new KafkaError('INVALID_ARGUMENT', text));
    return this.#isCommitted ? rejection : this.#follow(rejection);
  }

  #follow<T>(promise: Promise<T>): Promise<T> {
    promise.catch(this.fail);
    return promise;
  }
}
