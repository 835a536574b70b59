/** Checks at-least-once delivery: a member of the group may skip a record only if another member has received it. */
import { Violation } from '../../violation.ts';

export class Delivery {
  readonly #groupId: string;
  /** For each partition, the offset below which every record was delivered to some member. */
  readonly ends: number[] = [];

  constructor(groupId: string) {
    this.#groupId = groupId;
  }

  endOf(partition: number): number {
    return this.ends[partition] ?? 0;
  }

  onDelivered(partition: number, offset: number): void {
    const end = this.endOf(partition);
    if (offset > end) {
      throw new Violation(
        'record not delivered',
        `group ${this.#groupId}, partition ${partition}: offset ${offset} was delivered, but ${end} was skipped`,
      );
    }
    if (offset === end) this.ends[partition] = end + 1;
  }
}
