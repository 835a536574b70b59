/** A member's high watermark never decreases between restarts and never exceeds its log end offset (KIP-595). */
import type { Invariant } from './invariant.ts';

export function highWatermarkMonotonic(): Invariant {
  const seen = new Map<string, { incarnation: number; highWatermark: number }>();
  return {
    name: 'high watermark monotonic',
    source: 'KIP-595',
    check(members) {
      for (const { name, incarnation, core } of members) {
        const { highWatermark, endOffset } = core.log;
        const last = seen.get(name);
        const before = last?.incarnation === incarnation ? last.highWatermark : -1;
        if (highWatermark > endOffset)
          return `${name} has high watermark ${highWatermark}, beyond its log end offset ${endOffset}`;
        if (highWatermark === before) continue;
        if (highWatermark < before) return `the high watermark of ${name} decreased from ${before} to ${highWatermark}`;
        seen.set(name, { incarnation, highWatermark });
      }
      return undefined;
    },
  };
}
