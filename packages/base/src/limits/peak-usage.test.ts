import { expect, test } from 'vitest';
import { registeredLimits } from './limit-registry.ts';
import { noMetrics } from '../world/metrics.ts';
import { PeakUsage } from './peak-usage.ts';

test('a peak lasts for ten minutes after the last request at the warning level', () => {
  let now = 0;
  const metrics = { ...noMetrics };
  const world = { clock: { monotonic: () => now, wall: () => now } };
  const peak = new PeakUsage({ world, metrics }, { kind: 'k', unit: 'bytes', setting: 's', max: () => 100 });
  const usedAt = (minute: number, request?: number): number | undefined => {
    now = minute * 60_000;
    if (request !== undefined) peak.record(request, now);
    return [...registeredLimits(metrics)][0]?.measure();
  };
  expect([usedAt(0, 90), usedAt(1, 5), usedAt(9, 85), usedAt(18), usedAt(19), usedAt(20, 5)]).toEqual([
    90, 90, 85, 85, 0, 5,
  ]);
});
