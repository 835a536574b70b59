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

/** A commit, as the coordinator stores it. */
export interface Commit {
  readonly offset: number;
  /** The later offsets that its metadata marks as finished. */
  readonly finished: ReadonlySet<number>;
}

const noCommit: Commit = { offset: 0, finished: new Set() };

/** The state that a seek replaces. */
class Position {
  /** The processed offsets after `firstUnprocessed`. */
  readonly processed = new Set<number>();
  /** The offsets that an earlier read or assignment has processed. The consumer passes them only after a fetch. */
  readonly inherited: Set<number>;
  readonly running = new Set<number>();
  /** The offsets that were delivered during the current read. */
  readonly delivered = new Set<number>();
  readonly latestByKey = new Map<string, number>();
  firstUnprocessed: number;

  constructor({ offset, finished }: Commit) {
    this.firstUnprocessed = offset;
    this.inherited = new Set(finished);
    for (const each of finished) this.markProcessed(each);
  }

  markProcessed(offset: number): void {
    this.processed.add(offset);
    while (this.processed.delete(this.firstUnprocessed)) this.firstUnprocessed++;
  }

  /** Returns the unprocessed offset that follows `count` others. */
  unprocessedAt(count: number): number {
    let offset = this.firstUnprocessed;
    for (let left = count; left > 0; left--) offset = skipping(this.processed, offset + 1);
    return offset;
  }

  /** Returns true if a consumer that resumes at the commit repeats none of the processed offsets. */
  isCoveredBy({ offset, finished }: Commit): boolean {
    if (skipping(finished, offset) < this.firstUnprocessed) return false;
    return this.processed.values().every((each) => each < offset || finished.has(each));
  }

  isProcessed(offset: number): boolean {
    return offset < this.firstUnprocessed || this.processed.has(offset);
  }
}

export class AssignmentModel {
  readonly partition: ClientPartition;
  readonly #application: Application;
  /** The commits at which the coordinator's responses allow the consumer to start, by offset. */
  readonly #starts = new Map<number, Commit>();
  /** Undefined until the consumer has revealed where it starts. */
  #position: Position | undefined;
  #committed = noCommit;
  /** A fetched offset may be older than an acknowledged commit. A commit that was only sent may be rejected. */
  #hasAcknowledgedCommit = false;
  #lastCommitSent = noCommit;
  #runningHandlers = 0;

  constructor(application: Application, partition: ClientPartition) {
    this.#application = application;
    this.partition = partition;
  }

  /** True if the group has processed and committed the whole log. */
  get isAtEnd(): boolean {
    const { firstUnprocessed, history } = this.partition;
    return this.#committed.offset === firstUnprocessed && firstUnprocessed === history.endOffset;
  }

  describe(): string {
    const { name, endOffset } = this.partition.history;
    return `${name} (at ${this.#position?.firstUnprocessed} of ${endOffset}, committed ${this.#committed.offset})`;
  }

  onOffsetFetched(fetched: Commit): void {
    const commit = fetched.offset < 0 ? noCommit : fetched;
    this.#starts.set(commit.offset, commit);
    if (!this.#hasAcknowledgedCommit) this.#committed = commit;
  }

  onCommitSent(commit: Commit): void {
    this.#lastCommitSent = commit;
  }

  onCommitted(commit: Commit): void {
    this.#hasAcknowledgedCommit = true;
    this.#committed = commit;
  }

  onSeek(offset: number): void {
    this.#position = new Position({ ...noCommit, offset });
  }

  /** The next loop or run starts again at the first unprocessed message, and skips the processed ones after it. */
  onReadEnded(): void {
    this.checkIdle();
    const position = this.#position;
    if (position === undefined) return;
    for (const offset of position.processed) position.inherited.add(offset);
    position.delivered.clear();
    position.latestByKey.clear();
  }

  wasDelivered(offset: number): boolean {
    return this.#position?.delivered.has(offset) === true;
  }

  /** Checks a message that has reached a handler, after `indexInBatch` others in the same call. */
  onDelivered(message: Message, ordering: Ordering, indexInBatch: number): Delivery {
    const { offset, key } = message;
    const position = this.#position ?? this.#startAt(offset);
    const expected = position.unprocessedAt(indexInBatch);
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
        position.markProcessed(offset);
      },
      end: () => {
        position.running.delete(offset);
        this.#runningHandlers--;
      },
    };
  }

  /** Checks the offset that the consumer would commit now. */
  checkNextCommit(offset: number): void {
    const { firstUnprocessed, inherited } = this.#position ?? this.#startAt(offset);
    if (offset === firstUnprocessed || skipping(inherited, offset) === firstUnprocessed) return;
    const invariant =
      offset > firstUnprocessed ? 'offset committed before processing' : 'processed offset not committed';
    this.#fail(invariant, `the next commit is ${offset}, but the first unprocessed offset is ${firstUnprocessed}`);
  }

  /** Returns a function that checks that the offsets processed so far are committed, unless a seek has intervened. */
  expectCommit(): () => void {
    const position = this.#position;
    const offset = position?.firstUnprocessed ?? 0;
    return () => {
      const committed = skipping(this.#committed.finished, this.#committed.offset);
      if (position !== this.#position || committed >= offset) return;
      this.#fail('processed offset not committed', `commit() left the offset at ${committed}, not ${offset}`);
    };
  }

  /** Checks that the consumer has at least tried to commit all that it processed, so that nothing is repeated. */
  checkFinalCommit(): void {
    const position = this.#position;
    if (position === undefined || position.isCoveredBy(this.#committed) || position.isCoveredBy(this.#lastCommitSent))
      return;
    const processed = `offset ${position.firstUnprocessed} and then [${[...position.processed].join(', ')}]`;
    this.#fail('processed offset not committed', `the consumer closed without committing ${processed}`);
  }

  checkIdle(): void {
    if (this.#runningHandlers > 0) this.#fail('handler abandoned', 'the consumer did not wait for a running handler');
  }

  #startAt(offset: number): Position {
    const start = [...this.#starts.values()].findLast((commit) => {
      return offset >= commit.offset && offset <= skipping(commit.finished, commit.offset);
    });
    if (start === undefined) {
      this.#fail('wrong start offset', `started at ${offset}, but fetched [${[...this.#starts.keys()].join(', ')}]`);
    }
    this.#position = new Position(start);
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

/** Returns the first offset from `from` that is not in the set. */
function skipping(offsets: ReadonlySet<number>, from: number): number {
  let offset = from;
  while (offsets.has(offset)) offset++;
  return offset;
}
