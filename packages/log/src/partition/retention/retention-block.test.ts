import { expect, test } from 'vitest';
import { LogFixture } from '../../testing/log-fixture.ts';

const dayMs = 86_400_000;

test('a future timestamp is reported although the broker restarts more often than segment.ms', async () => {
  const fixture = await LogFixture.open({ config: { messageTimestampAfterMaxMs: Infinity } });
  const { world } = fixture;
  let log = fixture.log();
  const inMicroseconds = 1000 * world.clock.wall();
  await fixture.put(log, [], { records: [{ key: null, value: null, timestamp: inMicroseconds }] });
  for (let day = 0; day < 20; day++) {
    log = await fixture.restart();
    world.time.work(dayMs);
    await fixture.put(log, ['x']);
    log.updateHighWatermark(log.logEndOffset);
  }
  await world.run(log.runRetention());
  await world.run(log.runRetention());
  expect(log.retentionBlockedBy).toEqual({ baseOffset: 0, nextOffset: 1, largestTimestamp: inMicroseconds });
  expect(fixture.warnings).toEqual([expect.stringContaining('tidelog topics delete-records t:0 --before 1')]);
});

test('alternating future and present timestamps do not cause a segment for each batch', async () => {
  const fixture = await LogFixture.open({ config: { messageTimestampAfterMaxMs: Infinity } });
  const log = fixture.log();
  const now = fixture.world.clock.wall();
  for (let count = 0; count < 10; count++) {
    const records = [{ key: null, value: null, timestamp: count % 2 === 0 ? now : now + 365 * dayMs }];
    await fixture.put(log, [], { records });
  }
  expect(log.segments()).toHaveLength(2);
});

test('a segment whose records all have the same future timestamp rolls after segment.ms', async () => {
  const fixture = await LogFixture.open({ config: { messageTimestampAfterMaxMs: Infinity } });
  const log = fixture.log();
  const records = [{ key: null, value: null, timestamp: fixture.world.clock.wall() + 365 * dayMs }];
  for (let day = 0; day < 10; day++) {
    await fixture.put(log, [], { records });
    fixture.world.time.work(dayMs);
  }
  expect(log.segments()).toHaveLength(2);
});
