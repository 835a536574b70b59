import { emptyMetadataImage, MetadataDelta, newPartition, type MetadataImage } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { whyNotReady } from './readiness.ts';

interface PartitionSpec {
  readonly replicas: number[];
  readonly isr: number[];
  readonly leader?: number;
  readonly adding?: number[];
}

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';

function imageOf(specs: readonly PartitionSpec[]): MetadataImage {
  const delta = new MetadataDelta(emptyMetadataImage);
  delta.replay({ type: 'topic', name: 't', topicId });
  for (const [partitionId, { replicas, isr, leader = isr[0] ?? -1, adding = [] }] of specs.entries()) {
    delta.replay(newPartition({ topicId, partitionId, replicas, isr, addingReplicas: adding, leader }));
  }
  return delta.apply({ offset: 1, epoch: 1 });
}

function isReady(spec: PartitionSpec, minInsyncReplicas = 2): boolean {
  return whyNotReady(imageOf([spec]), 1, () => minInsyncReplicas) === undefined;
}

test('an out-of-sync replica blocks readiness while its ISR is at or below min.insync.replicas', () => {
  expect(isReady({ replicas: [1, 2, 3], isr: [2, 3] })).toBe(false);
  expect(isReady({ replicas: [1, 2, 3], isr: [2, 3] }, 1)).toBe(true);
  expect(isReady({ replicas: [1, 2], isr: [2] }, 1)).toBe(false);
  expect(isReady({ replicas: [1, 2], isr: [2] }, 3)).toBe(false);
});

test('an out-of-sync replica does not delay readiness if its partition is offline or it is being added', () => {
  expect(isReady({ replicas: [1, 2, 3], isr: [1] }), 'only other replicas are out of sync').toBe(true);
  expect(isReady({ replicas: [2, 3], isr: [2] }), 'the broker has no replica').toBe(true);
  expect(isReady({ replicas: [1, 2, 3], isr: [2], leader: -1 }), 'the partition has no leader').toBe(true);
  expect(isReady({ replicas: [1, 2, 3], isr: [2, 3], adding: [1] }), 'the replica is being added').toBe(true);
});

test('the reason names the first three partitions', () => {
  const image = imageOf(Array.from({ length: 5 }, () => ({ replicas: [1, 2, 3], isr: [2, 3] })));
  expect(whyNotReady(image, 1, () => 2)).toMatch(/for t-0 .*, t-2 \(2 in sync, min.insync.replicas is 2\) and 2 more$/);
});
