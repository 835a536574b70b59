/**
 * The ISR of a partition that this broker leads. It consists of the committed ISR and the maximal ISR (KIP-497). While
 * an AlterPartition request is pending, the maximal ISR contains every replica that could be a member, whichever way
 * the controller decides. The high watermark must wait for the whole maximal ISR, so that every possible next leader
 * has all acknowledged records.
 *
 *    committed --propose--> pending --accepted--> committed'
 *                               \---rejected----> committed
 */
import { assert } from '@tidelog/base';
import type { IsrProposal } from './partition-events.ts';

export class InSyncSet {
  #committed: readonly number[];
  #maximal: readonly number[];
  #pending: IsrProposal | undefined;

  constructor(committed: readonly number[]) {
    this.#committed = committed;
    this.#maximal = committed;
  }

  get committed(): readonly number[] {
    return this.#committed;
  }

  get maximal(): readonly number[] {
    return this.#maximal;
  }

  get pending(): IsrProposal | undefined {
    return this.#pending;
  }

  propose(proposal: IsrProposal): void {
    assert(this.#pending === undefined, 'a partition must not have more than one pending AlterPartition proposal');
    this.#pending = proposal;
    const added = proposal.isr.map((member) => member.brokerId).filter((id) => !this.#committed.includes(id));
    this.#maximal = added.length === 0 ? this.#committed : [...this.#committed, ...added];
  }

  /** Adopts the ISR that the controller committed and clears the pending proposal. */
  commit(isr: readonly number[]): void {
    this.#committed = isr;
    this.#maximal = isr;
    this.#pending = undefined;
  }

  /** Discards a proposal that definitely had no effect, and keeps the committed ISR. */
  revert(): void {
    assert(this.#pending !== undefined, 'there is no pending AlterPartition proposal to discard');
    this.commit(this.#committed);
  }
}
