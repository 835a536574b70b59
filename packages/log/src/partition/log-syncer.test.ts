import { expect, test } from 'vitest';
import { batch, LogFixture } from '../testing/log-fixture.ts';

test('a log under constant writes is synced once per segment roll, not continuously', async () => {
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

test('a sync that outlives its deleted log does not overwrite the leader epochs of a recreated log', async () => {
  const fixture = await LogFixture.open();
  const { world } = fixture;
  const old = fixture.log();
  old.assignEpoch(5, 0);
  fixture.append(old, batch(['a']), { leaderEpoch: 5 });
  world.turn();
  world.withDiskLatency(100, () => old.sync());
  fixture.append(old, batch(['b']), { leaderEpoch: 6 });
  await world.run(fixture.store.delete('t', 0));
  fixture.put(fixture.log(), ['c']);
  await world.advance(100);
  expect((await fixture.restart()).epochAt(0)).toBe(0);
});
