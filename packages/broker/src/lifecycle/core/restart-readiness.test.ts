import { emptyMetadataImage, MetadataDelta, newPartition, type MetadataImage } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { lateReplicas, RestartReadiness, type LateReplica } from './restart-readiness.ts';

interface Place {
  readonly replicas: number[];
  readonly isr: number[];
  readonly leader?: number;
  readonly adding?: number[];
  readonly hasLog?: boolean;
}

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';

function imageOf(places: readonly Place[]): MetadataImage {
  const delta = new MetadataDelta(emptyMetadataImage);
  delta.replay({ type: 'topic', name: 't', topicId });
  for (const [partitionId, { replicas, isr, leader = isr[0] ?? -1, adding = [] }] of places.entries()) {
    delta.replay(newPartition({ topicId, partitionId, replicas, isr, addingReplicas: adding, leader }));
  }
  return delta.apply({ offset: 1, epoch: 1 });
}

function lateOn1(place: Place, minInsyncReplicas = 2): number {
  const logEndOffset = (): number | undefined => (place.hasLog === false ? undefined : 0);
  const holder = { nodeId: 1, minInsyncReplicas: () => minInsyncReplicas, logEndOffset };
  return lateReplicas(imageOf([place]), holder).length;
}

test('an out-of-sync replica blocks readiness while its ISR is at or below min.insync.replicas', () => {
  expect(lateOn1({ replicas: [1, 2, 3], isr: [2, 3] })).toBe(1);
  expect(lateOn1({ replicas: [1, 2, 3], isr: [2, 3] }, 1)).toBe(0);
  expect(lateOn1({ replicas: [1, 2], isr: [2] }, 1)).toBe(1);
  expect(lateOn1({ replicas: [1, 2], isr: [2] }, 3)).toBe(1);
});

test('a replica does not block readiness if waiting cannot help', () => {
  expect(lateOn1({ replicas: [1, 2, 3], isr: [1] }), 'only other replicas are out of sync').toBe(0);
  expect(lateOn1({ replicas: [2, 3], isr: [2] }), 'the broker has no replica').toBe(0);
  expect(lateOn1({ replicas: [1, 2, 3], isr: [2], leader: -1 }), 'the partition has no leader').toBe(0);
  expect(lateOn1({ replicas: [1, 2, 3], isr: [2, 3], adding: [1] }), 'the replica is being added').toBe(0);
  expect(lateOn1({ replicas: [1, 2, 3], isr: [2, 3], hasLog: false }), 'the log directory has failed').toBe(0);
});

const late = (logEndOffset: number): LateReplica[] => [
  { name: 'orders-3', inSync: 2, minInsyncReplicas: 2, logEndOffset },
];

test('a broker becomes ready when no replica lags, and stays ready until it is reset', () => {
  const comeback = new RestartReadiness();
  expect(comeback.look(() => late(5), 1000)).toEqual({
    kind: 'coming back',
    reason:
      'do not stop another broker yet: this broker is still catching up on orders-3 (2 in sync, ' +
      'min.insync.replicas is 2)',
  });
  expect(comeback.look(() => [], 2000).kind).toBe('back');
  expect(comeback.look(() => late(9), 3000).kind).toBe('back');
  comeback.away();
  expect(comeback.look(() => late(9), 4000).kind).toBe('coming back');
});

test('a broker becomes ready after one minute without replication progress', () => {
  const comeback = new RestartReadiness();
  for (let now = 0; now <= 600_000; now += 50_000) expect(comeback.look(() => late(now), now).kind).toBe('coming back');
  expect(comeback.look(() => late(600_000), 659_999).kind).toBe('coming back');
  expect(comeback.look(() => late(600_000), 660_000).kind).toBe('given up');
  expect(comeback.look(() => late(600_000), 660_001).kind).toBe('back');
});
