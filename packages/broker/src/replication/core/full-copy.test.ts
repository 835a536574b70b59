import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { PartitionHarness } from '../../testing/partition-harness.ts';
import { fullCopyOffset, truncationNeedsFullCopy } from './full-copy.ts';

test.each([
  { fetches: [5], highWatermark: 15, keptFrom: Infinity },
  { fetches: [2], highWatermark: 15, keptFrom: 2 },
  { fetches: [2, 14], highWatermark: 15, keptFrom: 14 },
  { fetches: [2, 15], highWatermark: 15, keptFrom: Infinity },
  { fetches: [2, 10], highWatermark: 8, keptFrom: 10 },
  { fetches: [2, 11], highWatermark: 8, keptFrom: Infinity },
])(
  'the leader keeps tombstones until a full copy has reached its epoch and the high watermark: %j',
  ({ fetches, highWatermark, keptFrom }) => {
    const harness = new PartitionHarness({ replicas: [1, 2, 3], isr: [1, 3], log: { logEndOffset: 10 } });
    harness.append(20);
    harness.fetch(3, highWatermark);
    for (const offset of fetches) harness.fetch(2, offset, { logStartOffset: 2 });
    expect(fullCopyOffset(must(harness.core.leader).followers.values())).toBe(keptFrom);
  },
);

test.each([
  ['compact', undefined, 0, 10],
  ['compact', 12, 0, 12],
  ['compact', 12, 14, 14],
  ['delete', 4, 0, 4],
])(
  'a truncation needs a full copy below what may be compacted: %s, %s, %i',
  (policy, cleanPoint, compactionEnd, bound) => {
    const log = { highWatermark: 10, cleanPoint, compactionEnd, config: { cleanupPolicy: [policy] } };
    expect([bound - 1, bound].map((offset) => truncationNeedsFullCopy(offset, log))).toEqual([true, false]);
  },
);
