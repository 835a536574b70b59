import { expect, test } from 'vitest';
import { LogFixture } from '../testing/log-fixture.ts';

test('a search by time that retention overtakes finds the first record that is left', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300, retentionBytes: 300 } });
  const { world, store } = fixture;
  const log = fixture.log();
  for (let i = 0; i < 5; i++) fixture.put(log, ['x'.repeat(200)]);
  log.updateHighWatermark(5);
  const found = world.slowly(100, () => log.offsetForTimestamp(1, { upTo: 5 }));
  await world.run(store.runRetention());
  world.now += 100;
  expect(await world.run(found)).toMatchObject({ offset: 3 });
});
