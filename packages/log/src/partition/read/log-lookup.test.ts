import { RecordCursor } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { batch, LogFixture } from '../../testing/log-fixture.ts';

test('a timestamp lookup during retention finds the first remaining record', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300, retentionBytes: 300 } });
  const { world } = fixture;
  const log = fixture.log();
  for (let i = 0; i < 5; i++) await fixture.put(log, ['x'.repeat(200)]);
  log.updateHighWatermark(5);
  const found = world.withDiskLatency(100, () => log.offsetForTimestamp(1, { upTo: 5 }));
  const retention = log.runRetention();
  await world.settle();
  expect(log.logStartOffset).toBe(3);
  world.time.work(100);
  await world.run(retention);
  expect(await world.run(found)).toMatchObject({ offset: 3 });
});

test.each([100, 10_000])('maxTimestamp ignores deleted records (segment.bytes %i)', async (segmentBytes) => {
  const fixture = await LogFixture.open({ config: { segmentBytes } });
  const log = fixture.log();
  for (const timestamp of [9, 2, 5, 5, 3]) fixture.append(log, batch(['a', 'b'], { timestamp }));
  await fixture.write();
  log.updateHighWatermark(10);
  const found: (number | undefined)[] = [];
  for (const start of [0, 1, 2, 5, 8, 10]) {
    log.incrementLogStartOffset(start, 'DeleteRecords');
    found.push((await fixture.world.run(log.maxTimestamp()))?.offset);
  }
  expect(found).toEqual([0, 1, 4, 5, 8, undefined]);
});

test('maxTimestamp decompresses only one batch after the newest record was deleted', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (const timestamp of [9, 1, 2, 3, 4, 4]) fixture.append(log, batch(['a'], { timestamp, codec: 'gzip' }));
  await fixture.write();
  log.updateHighWatermark(6);
  log.incrementLogStartOffset(1, 'DeleteRecords');
  using next = vi.spyOn(RecordCursor.prototype, 'next');
  expect(await fixture.world.run(log.maxTimestamp())).toMatchObject({ offset: 4 });
  expect(new Set(next.mock.contexts).size).toBe(1);
});
