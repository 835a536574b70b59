import { emptyMetadataImage, MetadataDelta, newPartition, type MetadataImage } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { laggingReplicas, RestartReadiness, type LaggingReplica } from './restart-readiness.ts';

interface PartitionSpec {
  readonly replicas: number[];
  readonly isr: number[];
  readonly leader?: number;
  readonly adding?: number[];
  readonly hasLog?: boolean;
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

function laggingOnBroker1(spec: PartitionSpec, minInsyncReplicas = 2): number {
  const logEndOffset = (): number | undefined => (spec.hasLog === false ? undefined : 0);
  const local = { nodeId: 1, minInsyncReplicas: () => minInsyncReplicas, logEndOffset };
  return laggingReplicas(imageOf([spec]), local).length;
}

test('an out-of-sync replica blocks readiness while its ISR is at or below min.insync.replicas', () => {
  expect(laggingOnBroker1({ replicas: [1, 2, 3], isr: [2, 3] })).toBe(1);
  expect(laggingOnBroker1({ replicas: [1, 2, 3], isr: [2, 3] }, 1)).toBe(0);
  expect(laggingOnBroker1({ replicas: [1, 2], isr: [2] }, 1)).toBe(1);
  expect(laggingOnBroker1({ replicas: [1, 2], isr: [2] }, 3)).toBe(1);
});

test('an out-of-sync replica does not delay readiness if its partition is offline or it is being added', () => {
  expect(laggingOnBroker1({ replicas: [1, 2, 3], isr: [1] }), 'only other replicas are out of sync').toBe(0);
  expect(laggingOnBroker1({ replicas: [2, 3], isr: [2] }), 'the broker has no replica').toBe(0);
  expect(laggingOnBroker1({ replicas: [1, 2, 3], isr: [2], leader: -1 }), 'the partition has no leader').toBe(0);
  expect(laggingOnBroker1({ replicas: [1, 2, 3], isr: [2, 3], adding: [1] }), 'the replica is being added').toBe(0);
  expect(laggingOnBroker1({ replicas: [1, 2, 3], isr: [2, 3], hasLog: false }), 'the log directory has failed').toBe(0);
});

const lagging = (logEndOffset: number): LaggingReplica[] => [
  { name: 'orders-3', inSync: 2, minInsyncReplicas: 2, logEndOffset },
];

test('a broker becomes ready when no replica lags, and stays ready until it is reset', () => {
  const readiness = new RestartReadiness();
  expect(readiness.check(() => lagging(5), 1000)).toEqual({
    kind: 'catchingUp',
    reason:
      'do not stop another broker yet: this broker is still catching up on orders-3 (2 in sync, ' +
      'min.insync.replicas is 2)',
  });
  expect(readiness.check(() => [], 2000).kind).toBe('ready');
  expect(readiness.check(() => lagging(9), 3000).kind).toBe('ready');
  readiness.reset();
  expect(readiness.check(() => lagging(9), 4000).kind).toBe('catchingUp');
});

test('a broker becomes ready after one minute without replication progress', () => {
  const readiness = new RestartReadiness();
  for (let now = 0; now <= 600_000; now += 50_000)
    expect(readiness.check(() => lagging(now), now).kind).toBe('catchingUp');
  expect(readiness.check(() => lagging(600_000), 659_999).kind).toBe('catchingUp');
  expect(readiness.check(() => lagging(600_000), 660_000).kind).toBe('stalled');
  expect(readiness.check(() => lagging(600_000), 660_001).kind).toBe('ready');
});
