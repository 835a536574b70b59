/**
 * The interface of the safety properties that simulations check across the whole quorum after every step. Each
 * invariant has its own file and cites its source.
 */
import type { LogBatch } from '../log-batch.ts';
import type { RaftCore } from '../raft-core.ts';

export interface MemberView {
  readonly name: string;
  /** Incremented on every crash. */
  readonly incarnation: number;
  readonly core: Pick<RaftCore, 'role' | 'log' | 'leaderId'>;
  /** The batches in the member's log, starting at `startOffset`. */
  readonly batches: readonly LogBatch[];
  readonly startOffset: number;
}

export interface Invariant {
  readonly name: string;
  /** The section of the Raft paper or dissertation, or the KIP, that states the invariant. */
  readonly source: string;
  /** Checks the running members and returns a description of the violation, if any. Keeps state between calls. */
  check(members: readonly MemberView[]): string | undefined;
}

/** Returns a batch's content as a string for comparison. */
export function contentOf({ payload, controls }: LogBatch): string {
  if (payload.kind === 'values') return payload.values.map((value) => value.toString('base64')).join(',');
  if (payload.kind === 'encoded') return payload.bytes.toBuffer().toString('base64');
  return controls.map((control) => JSON.stringify(control)).join(',');
}
