/** Retention on a disk that has no room for a while. */
import { expect, test } from 'vitest';
import { LogFixture } from '../testing/log-fixture.ts';

const config = { segmentBytes: 100, retentionMs: -1 };

test('a segment that could not be renamed goes with the next run, and does not come back before a hole', async () => {
  const fixture = await LogFixture.open({ config });
  const { world } = fixture;
  const log = fixture.log();
  for (const value of ['a', 'b', 'c']) fixture.put(log, [value]);
  log.updateHighWatermark(3);
  await world.run(log.flush());
  log.incrementLogStartOffset(1, 'DeleteRecords');
  world.disk.fault = (operation) => (operation === 'name' ? 'ENOSPC' : undefined);
  await world.run(log.runRetention({ wallNow: 0 }));
  world.disk.fault = undefined;
  log.incrementLogStartOffset(2, 'DeleteRecords');
  await world.run(log.runRetention({ wallNow: 0 }));
  expect((await fixture.restart()).logStartOffset).toBe(2);
});
