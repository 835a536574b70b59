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

test('producers for which there was no room at a roll are saved once there is', async () => {
  const fixture = await LogFixture.open({ config });
  const { world } = fixture;
  const log = fixture.log();
  const producer = { producerId: 5, producerEpoch: 0, baseSequence: 0 };
  fixture.put(log, ['once'], producer);
  world.disk.fault = (operation, path) => (operation === 'write' && path.endsWith('.snapshot') ? 'ENOSPC' : undefined);
  fixture.put(log, ['other']);
  await world.settle();
  log.updateHighWatermark(2);
  log.incrementLogStartOffset(1, 'DeleteRecords');
  expect(await world.run(log.runRetention({ wallNow: 0 }))).toBe(1);
  world.disk.fault = undefined;
  await world.advance(1000);
  expect(fixture.put(await fixture.kill(), ['once'], producer)).toMatchObject({ kind: 'duplicate', firstOffset: 0 });
});
