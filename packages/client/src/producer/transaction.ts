/** What a function given to `producer.transaction` may do: write records, and say how far a group has read. */
import { KafkaError } from '../kafka-error.ts';
import type { AnyTopic, RecordMetadata, RecordFor } from './record.ts';
import type { ConsumerGroupMetadata, OffsetToCommit, TransactionalId } from './transactional-id.ts';

export interface TransactionOptions {
  readonly place: TransactionalId;
  /** Nobody has to listen to the promise of a record: its failure is told. */
  readonly send: <Topic extends AnyTopic>(
    topic: Topic,
    record: RecordFor<Topic>,
    onFailed: (error: unknown) => void,
  ) => Promise<RecordMetadata>;
  /** Resolves when all records have arrived or failed. */
  readonly flush: () => Promise<void>;
}

export class Transaction {
  readonly #options: TransactionOptions;
  readonly #commits: Promise<void>[] = [];
  /** Its function has returned: what still comes aborts it. */
  #isEnding = false;
  #isCommitted = false;
  #failure: { readonly error: unknown } | undefined;
  /** Nothing of it will count. */
  readonly fail = (error: unknown): void => {
    this.#failure ??= { error };
  };

  constructor(options: TransactionOptions) {
    this.#options = options;
  }

  /** Writes a record. Nobody has to wait for it: the commit does, and a record that fails aborts the transaction. */
  send<Topic extends AnyTopic>(topic: Topic, record: RecordFor<Topic>): Promise<RecordMetadata> {
    return this.#isEnding ? this.#reject() : this.#options.send(topic, record, this.fail);
  }

  /** The group goes on reading there when the transaction is committed. */
  commitOffsets(groupId: string, offsets: readonly OffsetToCommit[], member?: ConsumerGroupMetadata): Promise<void> {
    if (this.#isEnding) return this.#reject();
    const commit = this.#follow(this.#options.place.commitOffsets(groupId, offsets, member));
    this.#commits.push(commit);
    return commit;
  }

  /** Waits for all that was begun in it. Rejects with the first failure. */
  async settled(): Promise<void> {
    this.#isEnding = true;
    await Promise.allSettled([this.#follow(this.#options.flush()), ...this.#commits]);
    if (this.#failure !== undefined) throw this.#failure.error;
    this.#isCommitted = true;
  }

  /** It must not get into the producer's next transaction. Where all else was committed somebody has to hear of it. */
  #reject(): Promise<never> {
    const text = 'This transaction has ended: its function has to wait for whatever writes in it';
    const rejection = Promise.reject(new KafkaError('INVALID_ARGUMENT', text));
    return this.#isCommitted ? rejection : this.#follow(rejection);
  }

  #follow<T>(promise: Promise<T>): Promise<T> {
    promise.catch(this.fail);
    return promise;
  }
}
