import { expect, test } from 'vitest';
import type { PartitionState } from './reassignment-plan.ts';
import { stallReasons, type StallContext } from './stall-reasons.ts';

const going: PartitionState = {
  topic: 'orders',
  partition: 3,
  replicas: [1, 2, 4],
  leaderId: 1,
  inSyncReplicas: [1, 2],
  adding: [4],
  leaving: [3],
};

function reason(partition: Partial<PartitionState>, around: Partial<StallContext> = {}): string | undefined {
  const disks = new Map([[4, { usableBytes: 1000 }]]);
  const usual = { disks, serving: new Set([1, 2, 3, 4]), sizeOf: () => 100, stalledSeconds: 12 };
  return stallReasons([{ ...going, ...partition }], { ...usual, ...around })[0];
}

test('the explanation of a stalled drain names the broker that is responsible', () => {
  expect(reason({ leaderId: -1 })).toBe('orders-3 has no leader to replicate from: start broker 1 or 2');
  expect(reason({}, { serving: new Set([1, 2, 3]) })).toContain('is being moved to broker 4, which is down: start it');
  expect(reason({}, { sizeOf: () => 2000 })).toContain('does not fit on broker 4');
  expect(reason({ inSyncReplicas: [3, 4] }, { serving: new Set([3, 4]) })).toContain(
    'in-sync replicas while broker 1 is down: start',
  );
  expect(reason({})).toContain('no data replicated from broker 1 to broker 4 for 12 s');
});

test('only five reasons are listed, followed by the number of other partitions', () => {
  const reasons = stallReasons(
    Array.from({ length: 200 }, () => going),
    {
      disks: new Map(),
      serving: new Set(),
      sizeOf: () => 0,
      stalledSeconds: 10,
    },
  );
  expect(reasons).toHaveLength(6);
  expect(reasons.at(-1)).toBe('and 195 more partitions');
});
