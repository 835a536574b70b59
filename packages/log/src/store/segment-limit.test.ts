import { expect, test } from 'vitest';
import { batch, LogFixture, readAll } from '../testing/log-fixture.ts';

test.each([{ segmentMs: 1 }, { segmentIndexBytes: 4 }, { segmentBytes: 100 }])(
  'a topic with %j stops rolling at max.log.segments, and other logs can still roll once',
  async (config) => {
    const fixture = await LogFixture.open({ config, store: { maxSegments: () => 5 } });
    const fill = async (partition: number) => {
      const log = fixture.log(partition);
      for (let i = 0; i < 20; i++) {
        fixture.append(log, batch(['v'], { timestamp: fixture.world.clock.wall() + 10 * i }));
        await fixture.write();
      }
      return log;
    };
    expect([(await fill(0)).segmentCount, (await fill(1)).segmentCount]).toEqual([5, 2]);
    expect(fixture.warnings).toEqual([expect.stringContaining('max.log.segments')]);
    expect((await readAll(fixture.world, await fixture.restart())).next).toBe(20);
  },
);

test('a last batch after an offset gap is confirmed even at max.log.segments', async () => {
  const fixture = await LogFixture.open({ store: { maxSegments: () => 1 } });
  const log = fixture.log();
  for (const baseOffset of [0, 5, 10]) {
    fixture.append(log, batch(['v'], { baseOffset }), { origin: 'replication' });
    await fixture.write();
    log.confirmEnd();
    await fixture.write();
  }
  await expect.poll(() => fixture.world.disk.list(log.path)).toContain('00000000000000000011.log');
  const { logEndOffset, losses } = await fixture.kill();
  expect([logEndOffset, losses.list()]).toEqual([11, []]);
});

test('a new leader confirms a last batch after an offset gap', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (const baseOffset of [0, 5]) fixture.append(log, batch(['v'], { baseOffset }), { origin: 'replication' });
  await fixture.write();
  log.assignEpoch(9, 6);
  await expect.poll(() => fixture.world.disk.list(log.path)).toContain('00000000000000000006.log');
  const { logEndOffset, losses } = await fixture.kill();
  expect([logEndOffset, losses.list()]).toEqual([6, []]);
});
