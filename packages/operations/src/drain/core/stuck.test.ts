import { expect, test } from 'vitest';
import type { PartitionState } from './drain-plan.ts';
import { whyStuck, type Surroundings } from './stuck.ts';

const going: PartitionState = {
  topic: 'orders',
  partition: 3,
  replicas: [1, 2, 4],
  leaderId: 1,
  inSyncReplicas: [1, 2],
  adding: [4],
  leaving: [3],
};

function reason(partition: Partial<PartitionState>, around: Partial<Surroundings> = {}): string | undefined {
  const disks = new Map([[4, { usableBytes: 1000 }]]);
  const usual = { disks, serving: new Set([1, 2, 3, 4]), sizeOf: () => 100, silentSeconds: 12 };
  return whyStuck([{ ...going, ...partition }], { ...usual, ...around })[0];
}

test('the reason names the broker that has to be mended', () => {
  expect(reason({ leaderId: -1 })).toBe('orders-3 has no leader to copy from: start broker 1 or 2');
  expect(reason({}, { serving: new Set([1, 2, 3]) })).toContain('goes to broker 4, which does not serve: start it');
  expect(reason({}, { sizeOf: () => 2000 })).toContain('needs more space than broker 4 has');
  expect(reason({ inSyncReplicas: [3, 4] }, { serving: new Set([3, 4]) })).toContain('in sync without broker 1: start');
  expect(reason({})).toContain('nothing has come from broker 1 to broker 4 for 12 s');
});

test('a few reasons stand for hundreds', () => {
  const reasons = whyStuck(
    Array.from({ length: 200 }, () => going),
    {
      disks: new Map(),
      serving: new Set(),
      sizeOf: () => 0,
      silentSeconds: 10,
    },
  );
  expect(reasons).toHaveLength(6);
  expect(reasons.at(-1)).toBe('and 195 more partitions');
});
