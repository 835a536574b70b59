/**
 * Checks that committed offsets never move backward. An OffsetFetch must return an offset at least as high as any that
 * was acknowledged or fetched before the request was sent. It never returns an offset whose commits were all rejected.
 *
 * A lower offset is accepted in one case. A commit that got no response may still be in flight on an abandoned
 * connection, and may overwrite a later commit of the same member. The check allows this until the partition's next
 * owner has fetched the committed offset. By then the old member is fenced, so applying its commit is a violation.
 */
import type { Exempt } from '../../oracle/exemptions.ts';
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
  /** For each offset that was sent, the number of its commits that were not rejected. */
  readonly sent: Map<number, number>;
  /** The offsets that OffsetFetch has returned. */
  readonly fetched: Set<number>;
  readonly unknown: Set<CommitAttempt>;
}

export class CommittedOffsets {
  readonly #groupId: string;
  readonly #exempt: Exempt;
  readonly #partitions = new Map<number, PartitionOffsets>();

  constructor(groupId: string, exempt: Exempt) {
    this.#exempt = exempt;
    this.#groupId = groupId;
  }

  /** Returns true if no commit has been acknowledged or fetched. */
  isEmpty(): boolean {
    return this.#partitions.values().every(({ floor }) => floor < 0);
  }

  floorOf(partition: number): number {
    return this.#of(partition).floor;
  }

  onSent(attempt: CommitAttempt): void {
    const known = this.#of(attempt.partition);
    known.unknown.add(attempt);
    known.sent.set(attempt.offset, (known.sent.get(attempt.offset) ?? 0) + 1);
  }

  onAcknowledged(attempt: CommitAttempt): void {
    const known = this.#of(attempt.partition);
    known.unknown.delete(attempt);
    known.floor = Math.max(known.floor, attempt.offset);
  }

  /** Records that the coordinator rejected the commit, so it can never take effect. */
  onRejected(attempt: CommitAttempt): void {
    const { partition, offset } = attempt;
    const known = this.#of(partition);
    known.unknown.delete(attempt);
    known.sent.set(offset, (known.sent.get(offset) ?? 0) - 1);
    if (known.fetched.has(offset)) this.#checkSent(partition, offset);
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
    if (read.offset < read.floor) this.#exempt('late offset commit');
    if (read.offset >= 0) this.#checkSent(partition, read.offset);
    known.fetched.add(read.offset);
    for (const attempt of known.unknown) if (read.isOver(attempt)) known.unknown.delete(attempt);
    if (read.offset > known.floor || read.offset < read.floor) known.floor = read.offset;
  }

  #checkSent(partition: number, offset: number): void {
    const commits = this.#of(partition).sent.get(offset);
    if (commits === undefined)
      this.#fail('phantom commit', partition, `fetched offset ${offset}, which was never sent`);
    if (commits === 0) this.#fail('failed commit is visible', partition, `fetched the rejected offset ${offset}`);
  }

  #of(partition: number): PartitionOffsets {
    let known = this.#partitions.get(partition);
    if (known === undefined) {
      this.#partitions.set(partition, (known = { floor: -1, sent: new Map(), fetched: new Set(), unknown: new Set() }));
    }
    return known;
  }

  #fail(invariant: string, partition: number, message: string): never {
    throw new Violation(invariant, `group ${this.#groupId}, partition ${partition}: ${message}`);
  }
}
