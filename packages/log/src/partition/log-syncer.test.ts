import { expect, test } from 'vitest';
import { LogFixture } from '../testing/log-fixture.ts';

test('a log that is written to during each sync is synced when a segment is full, and not all the time', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 2000 } });
  const { disk } = fixture.world;
  const log = fixture.log();
  while (log.segmentCount < 2) fixture.put(log, ['x'.repeat(100)]);
  let syncs = 0;
  disk.fault = (operation, path) => {
    if (operation !== 'sync' || !path.endsWith('.log')) return undefined;
    if (++syncs < 50) fixture.put(log, ['x']);
    return undefined;
  };
  await fixture.world.settle();
  expect(log.segmentCount).toBe(2);
  expect(syncs).toBeLessThanOrEqual(4);
});
