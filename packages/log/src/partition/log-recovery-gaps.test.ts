/** Tests recovery when a segment file is missing above the recovery point. */
import { must } from '@tidelog/core';
import { expect, test } from 'vitest';
import { batch, LogFixture } from '../testing/log-fixture.ts';

/** Writes the offsets 0 to 13 to four segments, with a transaction from offset 0 on. The recovery point stays 0. */
async function fill(remoteStorageEnable: boolean): Promise<LogFixture> {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300, remoteStorageEnable } });
  const log = fixture.log();
  const transactional = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true };
  fixture.append(log, batch(['v'], transactional), { origin: 'replication' });
  for (let count = 0; count < 13; count++) await fixture.put(log, ['v']);
  await fixture.world.run(log.flush());
  expect(log.segments().map(({ baseOffset }) => baseOffset)).toEqual([0, 4, 8, 12]);
  return fixture;
}

function lose(fixture: LogFixture, baseOffset: number, suffix: string): void {
  const { disk } = fixture.world;
  for (const name of disk.list('/data/t-0'))
    if (Number(name.slice(0, 20)) === baseOffset && name.endsWith(suffix)) disk.remove(`/data/t-0/${name}`);
}

function strayOffsets({ world: { disk } }: LogFixture): number[] {
  const strays = disk.list('/data').filter((name) => name.endsWith('-stray'));
  return strays
    .flatMap((stray) => disk.list(`/data/${stray}`).map((name) => Number.parseInt(name)))
    .sort((a, b) => a - b);
}

test('the indexes of a missing segment prove its loss, however often the recovery is interrupted', async () => {
  for (let allowed = 0, isDone = false; !isDone; allowed++) {
    const fixture = await fill(true);
    const { disk } = fixture.world;
    lose(fixture, 4, '.log');
    let changes = 0;
    disk.fault = (operation) =>
      (operation === 'name' || operation === 'write') && ++changes > allowed ? 'EIO' : undefined;
    await fixture.kill().catch(() => undefined);
    isDone = changes <= allowed;
    disk.fault = undefined;
    const { tier, logEndOffset } = await fixture.kill();
    expect([logEndOffset, tier.lostRange, strayOffsets(fixture)]).toEqual([14, { from: 4, to: 8 }, []]);
    expect(await fixture.world.run(tier.transactionsAfterLosses(must(tier.lostRange)))).toHaveLength(1);
  }
});

test.for([
  { isTiered: true, suffix: '' },
  { isTiered: false, suffix: '.log' },
])('a truncation at a gap sets the later segments aside: %o', async ({ isTiered, suffix }) => {
  const fixture = await fill(isTiered);
  lose(fixture, 4, suffix);
  const { tier, logEndOffset } = await fixture.kill();
  expect([logEndOffset, tier.lostRange, strayOffsets(fixture)]).toEqual([4, undefined, [8, 12]]);
});

test('the loss of the end of a segment is a torn write', async () => {
  const fixture = await fill(true);
  const file = fixture.world.disk.open(must(fixture.log().segments()[1]).path, 'write');
  file.truncate(file.size() / 2);
  file.close();
  const { tier, logEndOffset, offline } = await fixture.kill();
  expect([logEndOffset, tier.lostRange, offline]).toEqual([6, undefined, undefined]);
});
