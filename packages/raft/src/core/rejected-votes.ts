/**
 * Votes that were rejected lately, by this member or to it. The protocol has no field for the reason, and who wants to
 * know why another node leads, or none, has to find it in the log and beside the quorum.
 */
import type { Millis } from '@tidelog/core';

export interface RejectedVote {
  readonly candidate: number;
  readonly voter: number;
  readonly epoch: number;
  readonly reason: string;
}

const mostKept = 20;

export class RejectedVotes {
  /** The newest last. */
  #kept: readonly (RejectedVote & { readonly at: Millis })[] = [];

  /** False where it is only asked again: a node that is cut off asks every few seconds. */
  add(rejected: RejectedVote, now: Millis): boolean {
    const isSame = ({ candidate, voter, epoch, reason }: RejectedVote): boolean =>
      candidate === rejected.candidate &&
      voter === rejected.voter &&
      epoch === rejected.epoch &&
      reason === rejected.reason;
    const others = this.#kept.filter((one) => !isSame(one));
    const isNew = others.length === this.#kept.length;
    this.#kept = [...others, { ...rejected, at: now }].slice(-mostKept);
    return isNew;
  }

  asOf(now: Millis): readonly (RejectedVote & { readonly ageMs: Millis })[] {
    return this.#kept.map(({ at, ...rejected }) => ({ ...rejected, ageMs: now - at }));
  }
}
