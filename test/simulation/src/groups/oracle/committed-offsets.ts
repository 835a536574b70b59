/**
 * Checks that committed offsets never move backward. An OffsetFetch must return an offset at least as high as any that
 * was acknowledged or fetched before the request was sent.
 *
 * There is one exception. A commit with an unknown outcome may still be in flight on an abandoned connection and
 * overwrite a later commit of the same member. Its lower offset is therefore accepted until a later owner of the
 * partition has fetched the offset. By then the member is fenced, and applying its commit is a violation.
 */
import { Violation } from '../../violation.ts';

export interface CommitAttempt {
  readonly partition: number;
  readonly offset: number;
  /** The generation or member epoch in which the partition was assigned to the member. */
  readonly since: number;
}

export interface Read {
  readonly offset: number;
  readonly floor: number;
  readonly isOver: (attempt: CommitAttempt) => boolean;
}

interface PartitionOffsets {
  /** The highest offset that was acknowledged or read, or -1 if there is none. */
  floor: number;
  highestSent: number;
  readonly unknown: Set<CommitAttempt>;
}

export class CommittedOffsets {
  readonly #groupId: string;
  readonly #partitions = new Map<number, PartitionOffsets>();

  constructor(groupId: string) {
    this.#groupId = groupId;
  }

  floorOf(partition: number): number {
    return this.#of(partition).floor;
  }

  onSent(attempt: CommitAttempt): void {
    const known = this.#of(attempt.partition);
    known.unknown.add(attempt);
    known.highestSent = Math.max(known.highestSent, attempt.offset);
  }

  onAcknowledged(attempt: CommitAttempt): void {
    const known = this.#of(attempt.partition);
    known.unknown.delete(attempt);
    known.floor = Math.max(known.floor, attempt.offset);
  }

  /** Records that the coordinator rejected the commit, so it can never take effect. */
  onRejected(attempt: CommitAttempt): void {
    this.#of(attempt.partition).unknown.delete(attempt);
  }

  unknownOf(partition: number): CommitAttempt[] {
    return [...this.#of(partition).unknown];
  }

  /**
   * Checks the offset that an OffsetFetch returned. `read.floor` is the highest offset that was known to be committed
   * when the request was sent. `read.isOver` identifies the commits that can no longer take effect.
   */
  onRead(partition: number, read: Read): void {
    const known = this.#of(partition);
    const lowest = Array.from(known.unknown, ({ offset }) => offset).reduce((a, b) => Math.min(a, b), read.floor);
    if (read.offset < lowest) {
      this.#fail('committed offset decreased', partition, `fetched offset ${read.offset} after ${read.floor}`);
    }
    if (read.offset > known.highestSent) {
      this.#fail(
        'phantom commit',
        partition,
        `fetched offset ${read.offset}, but the highest commit sent is ${known.highestSent}`,
      );
    }
    for (const attempt of known.unknown) if (read.isOver(attempt)) known.unknown.delete(attempt);
    if (read.offset > known.floor || read.offset < read.floor) known.floor = read.offset;
  }

  #of(partition: number): PartitionOffsets {
    let known = this.#partitions.get(partition);
    if (known === undefined) {
      this.#partitions.set(partition, (known = { floor: -1, highestSent: -1, unknown: new Set() }));
    }
    return known;
  }

  #fail(invariant: string, partition: number, message: string): never {
    throw new Violation(invariant, `group ${this.#groupId}, partition ${partition}: ${message}`);
  }
}
