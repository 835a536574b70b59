/**
 * Keeps the most recent vote rejections, both those that this member sent and those that it received. The Vote response
 * has no field for the reason, so Tidelog reports it in the server log and in DescribeQuorum to help operators diagnose
 * elections.
 */
import type { Millis } from '@tidelog/base';

export interface RejectedVote {
  readonly candidate: number;
  readonly voter: number;
  readonly epoch: number;
  readonly reason: string;
}

const maxKept = 20;

export class RejectedVotes {
  /** Ordered from oldest to newest. */
  #kept: readonly (RejectedVote & { readonly at: Millis })[] = [];

  /**
   * Records a rejection. Returns false if it repeats one that is already recorded. A node that is cut off from the
   * leader causes such a repeat every few seconds.
   */
  add(rejected: RejectedVote, now: Millis): boolean {
    const isSame = ({ candidate, voter, epoch, reason }: RejectedVote): boolean =>
      candidate === rejected.candidate &&
      voter === rejected.voter &&
      epoch === rejected.epoch &&
      reason === rejected.reason;
    const others = this.#kept.filter((one) => !isSame(one));
    const isNew = others.length === this.#kept.length;
    this.#kept = [...others, { ...rejected, at: now }].slice(-maxKept);
    return isNew;
  }

  asOf(now: Millis): readonly (RejectedVote & { readonly ageMs: Millis })[] {
    return this.#kept.map(({ at, ...rejected }) => ({ ...rejected, ageMs: now - at }));
  }
}
