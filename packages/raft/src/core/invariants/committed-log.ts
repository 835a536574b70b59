/** The union of the batches that any member has reported as committed, keyed by base offset. */
import { contentOf, type MemberView } from './invariant.ts';

export interface CommittedBatchSummary {
  readonly epoch: number;
  readonly content: string;
}

export class CommittedLog {
  readonly batches = new Map<number, CommittedBatchSummary>();
  readonly #seen = new Map<string, { incarnation: number; highWatermark: number }>();

  /** Records the batches committed since the last call. Returns a violation if two members committed different ones. */
  observe(members: readonly MemberView[]): string | undefined {
    for (const { name, incarnation, core, batches } of members) {
      const { highWatermark } = core.log;
      const seen = this.#seen.get(name);
      const from = seen?.incarnation === incarnation ? seen.highWatermark : 0;
      if (highWatermark <= from) continue;
      for (let i = batches.length - 1; i >= 0; i--) {
        const batch = batches[i];
        if (batch === undefined || batch.lastOffset < from) break;
        if (batch.lastOffset >= highWatermark) continue;
        const content = contentOf(batch);
        const known = this.batches.get(batch.baseOffset);
        if (known !== undefined && (known.epoch !== batch.epoch || known.content !== content)) {
          return (
            `${name} committed a conflicting batch at offset ${batch.baseOffset} (epoch ${batch.epoch}, ` +
            `previously epoch ${known.epoch})`
          );
        }
        this.batches.set(batch.baseOffset, { epoch: batch.epoch, content });
      }
      this.#seen.set(name, { incarnation, highWatermark });
    }
    return undefined;
  }
}
