/** Leader append-only: a leader never overwrites or deletes records in its log (Raft, figure 3 and section 5.3). */
import type { LogBatch } from '../log-batch.ts';
import type { Invariant } from './invariant.ts';

export function leaderAppendOnly(): Invariant {
  const seen = new Map<string, { endOffset: number; last: LogBatch | undefined }>();
  return {
    name: 'leader append-only',
    source: 'Raft 5.3',
    check(members) {
      for (const { name, incarnation, core, batches } of members) {
        if (core.role.role !== 'leader') continue;
        const key = `${name}/${incarnation}/${core.role.epoch}`;
        const before = seen.get(key);
        const { endOffset, startOffset } = core.log;
        const last = batches.at(-1);
        if (before !== undefined) {
          if (endOffset < before.endOffset)
            return `leader ${name} truncated its log from offset ${before.endOffset} to ${endOffset}`;
          const kept = before.last;
          const dropped = kept !== undefined && kept.lastOffset >= startOffset && !holds(batches, kept);
          if (dropped) return `leader ${name} overwrote the batch at offset ${kept.baseOffset}`;
        }
        seen.set(key, { endOffset, last });
      }
      return undefined;
    },
  };
}

/** Searches backward, because the invariant is checked after every step and the batch is near the end of the log. */
function holds(batches: readonly LogBatch[], wanted: LogBatch): boolean {
  for (let i = batches.length - 1; i >= 0; i--) {
    const batch = batches[i];
    if (batch === wanted) return true;
    if (batch === undefined || batch.baseOffset < wanted.baseOffset) return false;
  }
  return false;
}
