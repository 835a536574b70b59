import { expect, test } from 'vitest';
import { LogFixture } from '../testing/log-fixture.ts';

test('deletions on a full disk are saved, and survive a power cut', async () => {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: true } });
  const { world } = fixture;
  const log = fixture.log();
  for (const value of 'abc') await fixture.put(log, [value]);
  await world.run(log.flush());
  log.updateHighWatermark(3);
  for (const offset of [1, 2]) {
    world.disk.capacityBytes = world.disk.usedBytes();
    log.incrementLogStartOffset(offset, 'DeleteRecords');
    log.saveStart();
    await world.settle();
    expect(log.savedStartOffset).toBe(offset);
  }
  expect((await fixture.crash()).logStartOffset).toBe(2);
});
