/**
 * The expected state of one partition of a consumer, from `onAssigned` until it is revoked or lost. The model follows
 * only what the application and the coordinator can observe. It predicts each delivery and each offset to commit.
 */
import type { Message, RunOptions } from '@tidelog/client';
import type { Application } from '../workload/application.ts';
import type { ClientPartition } from './client-topics.ts';

export type Ordering = NonNullable<RunOptions['orderBy']>;

/** A message in a handler. */
export interface Delivery {
  readonly offset: number;
  /** Records that the consumer must count the message as processed, unless a seek has followed its delivery. */
  readonly markProcessed: () => void;
  /** Records that the handler has returned or failed. */
  readonly end: () => void;
}

/** The state that a seek replaces. */
class Position {
  /** The processed offsets after `firstUnprocessed`. */
  readonly processed = new Set<number>();
  readonly running = new Set<number>();
  /** The offsets that were delivered during the current read. */
  readonly delivered = new Set<number>();
  readonly latestByKey = new Map<string, number>();
  firstUnprocessed: number;

  constructor(offset: number) {
    this.firstUnprocessed = offset;
  }

  isProcessed(offset: number): boolean {
    return offset < this.firstUnprocessed || this.processed.has(offset);
  }
}

export class AssignmentModel {
  readonly partition: ClientPartition;
  readonly #application: Application;
  /** The offsets at which the coordinator's responses allow the consumer to start. */
  readonly #startOffsets = new Set<number>();
  /** Undefined until the consumer has revealed where it starts. */
  #position: Position | undefined;
  #committed = 0;
  /** A fetched offset may be older than an acknowledged commit. A commit that was only sent may be rejected. */
  #hasAcknowledgedCommit = false;
  #lastCommitSent: number | undefined;
  #runningHandlers = 0;

  constructor(application: Application, partition: ClientPartition) {
    this.#application = application;
    this.partition = partition;
  }

  /** True if the group has processed and committed the whole log. */
  get isAtEnd(): boolean {
    const { firstUnprocessed, history } = this.partition;
    return this.#committed === firstUnprocessed && firstUnprocessed === history.endOffset;
  }

  describe(): string {
    const { name, endOffset } = this.partition.history;
    return `${name} (at ${this.#position?.firstUnprocessed} of ${endOffset}, committed ${this.#committed})`;
  }

  onOffsetFetched(committedOffset: number): void {
    const offset = Math.max(0, committedOffset);
    this.#startOffsets.add(offset);
    if (!this.#hasAcknowledgedCommit) this.#committed = offset;
  }

  onCommitSent(offset: number): void {
    this.#lastCommitSent = offset;
  }

  onCommitted(offset: number): void {
    this.#hasAcknowledgedCommit = true;
    this.#committed = offset;
  }

  onSeek(offset: number): void {
    this.#position = new Position(offset);
  }

  /** The next loop or run starts again at the first unprocessed message. */
  onReadEnded(): void {
    this.checkIdle();
    this.#position?.processed.clear();
    this.#position?.delivered.clear();
    this.#position?.latestByKey.clear();
  }

  wasDelivered(offset: number): boolean {
    return this.#position?.delivered.has(offset) === true;
  }

  /** Checks a message that has reached a handler, after `indexInBatch` others in the same call. */
  onDelivered(message: Message, ordering: Ordering, indexInBatch: number): Delivery {
    const { offset, key } = message;
    const position = this.#position ?? this.#startAt(offset);
    const expected = position.firstUnprocessed + indexInBatch;
    if (position.isProcessed(offset) || position.running.has(offset)) {
      this.#fail('message repeated', `offset ${offset} was delivered again`);
    }
    if (ordering === 'partition' && offset !== expected) {
      this.#fail('offset skipped', `expected offset ${expected}, but received ${offset}`);
    }
    if (ordering === 'key' && key !== null) this.#checkKeyOrder(position, key.toString(), offset);
    this.partition.onDelivered(message);
    position.delivered.add(offset);
    position.running.add(offset);
    this.#runningHandlers++;
    return {
      offset,
      markProcessed: () => {
        this.partition.onProcessed(offset);
        position.processed.add(offset);
        while (position.processed.delete(position.firstUnprocessed)) position.firstUnprocessed++;
      },
      end: () => {
        position.running.delete(offset);
        this.#runningHandlers--;
      },
    };
  }

  /** Checks the offset that the consumer would commit now. */
  checkNextCommit(offset: number): void {
    const { firstUnprocessed } = this.#position ?? this.#startAt(offset);
    if (offset === firstUnprocessed) return;
    const invariant =
      offset > firstUnprocessed ? 'offset committed before processing' : 'processed offset not committed';
    this.#fail(invariant, `the next commit is ${offset}, but the first unprocessed offset is ${firstUnprocessed}`);
  }

  /** Returns a function that checks that the offsets processed so far are committed, unless a seek has intervened. */
  expectCommit(): () => void {
    const position = this.#position;
    const offset = position?.firstUnprocessed ?? 0;
    return () => {
      if (position !== this.#position || this.#committed >= offset) return;
      this.#fail('processed offset not committed', `commit() left the offset at ${this.#committed}, not ${offset}`);
    };
  }

  /** Checks that the consumer has at least tried to commit what it processed. */
  checkFinalCommit(): void {
    const offset = this.#position?.firstUnprocessed ?? 0;
    if (offset <= this.#committed || offset === this.#lastCommitSent) return;
    this.#fail('processed offset not committed', `the consumer closed without committing offset ${offset}`);
  }

  checkIdle(): void {
    if (this.#runningHandlers > 0) this.#fail('handler abandoned', 'the consumer did not wait for a running handler');
  }

  #startAt(offset: number): Position {
    if (!this.#startOffsets.has(offset)) {
      this.#fail('wrong start offset', `started at ${offset}, but fetched [${[...this.#startOffsets].join(', ')}]`);
    }
    this.#position = new Position(offset);
    return this.#position;
  }

  #checkKeyOrder(position: Position, key: string, offset: number): void {
    const latest = position.latestByKey.get(key) ?? offset;
    if (latest > offset || (latest < offset && !position.isProcessed(latest))) {
      this.#fail('key order violated', `offset ${offset} was delivered during or after ${latest}, which has its key`);
    }
    position.latestByKey.set(key, offset);
  }

  #fail(invariant: string, detail: string): never {
    return this.#application.fail(invariant, `${this.partition.history.name}: ${detail}`);
  }
}
