/** Tests recovery when a segment file is missing above the recovery point. */
import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { batch, LogFixture } from '../../testing/log-fixture.ts';
import { atEachStep } from '../../testing/test-world.ts';

/** Writes the offsets 0 to 13 to four segments, with a transaction from offset 0 on. The recovery point stays 0. */
async function fill(remoteStorageEnable = true): Promise<LogFixture> {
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

test('the indexes of a missing segment prove its loss, however often the recovery is interrupted', () =>
  atEachStep(async (step) => {
    const fixture = await fill();
    lose(fixture, 4, '.log');
    const isInterrupted = await fixture.world.interrupt(step, () => fixture.kill());
    const log = await fixture.kill();
    expect([log.logEndOffset, log.losses.range('hole'), strayOffsets(fixture)]).toEqual([14, { from: 4, to: 8 }, []]);
    expect(log.producers.oldestOpen?.producerId).toBe(7);
    return isInterrupted;
  }));

test.for([0, 4])('a log without tiering finds the loss of segment %i until retention passes it', async (from) => {
  const fixture = await fill(false);
  lose(fixture, from, '.log');
  const log = await fixture.kill();
  expect([log.logEndOffset, log.losses.range('hole')]).toEqual([14, { from, to: from + 4 }]);
  log.updateHighWatermark(14);
  log.incrementLogStartOffset(12, 'DeleteRecords');
  await fixture.world.run(log.runRetention());
  expect((await fixture.kill()).losses.range('hole')).toBeUndefined();
});

test.for([undefined, 'ENOSPC'] as const)('a truncation sets the later segments aside: %s', async (code) => {
  const fixture = await fill();
  const { world } = fixture;
  lose(fixture, 4, '');
  world.disk.fault = (_, path) => (path.includes('-stray') ? code : undefined);
  const reopened = await fixture.kill();
  world.disk.fault = undefined;
  await world.advance(1000);
  expect([reopened.logEndOffset, reopened.losses.range('hole'), strayOffsets(fixture)]).toEqual([
    4,
    undefined,
    [8, 12],
  ]);
});

test('the loss of the end of a segment is a torn write, however often the recovery is interrupted', () =>
  atEachStep(async (step) => {
    const fixture = await fill();
    const file = fixture.world.disk.open(must(fixture.log().segments()[1]).path, 'write');
    file.truncate(file.size() / 2 + 1);
    file.close();
    const isInterrupted = await fixture.world.interrupt(step, () => fixture.kill());
    const { logEndOffset, losses, offline } = await fixture.kill();
    expect([logEndOffset, losses.list(), offline, strayOffsets(fixture)]).toEqual([6, [], undefined, [8, 12]]);
    return isInterrupted;
  }));

test('a crash while a log is set aside does not leave its empty last segment as the log', async () => {
  for (let allowed = 0, isDone = false; !isDone; allowed++) {
    const fixture = await fill(false);
    const { world } = fixture;
    await world.run(fixture.log().truncateTo(12));
    let changes = 0;
    world.disk.fault = (operation) => (operation === 'name' && ++changes > allowed ? 'EIO' : undefined);
    await world.run(fixture.log().truncateFullyAndStartAt(0, { setsAside: true }));
    isDone = changes <= allowed;
    world.disk.fault = undefined;
    const reopened = await fixture.kill();
    expect([reopened.logStartOffset, reopened.losses.range('hole')]).toEqual([0, undefined]);
  }
});

test('an empty segment before a lost one is a torn write, so the next recovery keeps the new records', async () => {
  // Startup does not checkpoint a log whose data is far smaller than a segment.
  const fixture = await LogFixture.open({ config: { segmentMs: 10 } });
  for (let offset = 0; offset < 5; offset++) {
    await fixture.put(fixture.log(), ['v']);
    await fixture.world.advance(20);
  }
  fixture.world.disk.replaceFile(must(fixture.log().segments()[1]).path, Buffer.alloc(0));
  lose(fixture, 2, '.log');
  const log = await fixture.kill();
  await fixture.put(log, ['v']);
  await fixture.world.run(log.flush());
  const end = log.logEndOffset;
  const reopened = await fixture.kill();
  expect([reopened.logEndOffset, reopened.losses.range('hole'), strayOffsets(fixture)]).toEqual([
    end,
    undefined,
    [3, 4],
  ]);
});

/** Shuts the store down cleanly, changes its files and reopens it. */
async function restartAfter(fixture: LogFixture, change: () => void): Promise<void> {
  await fixture.world.run(fixture.store.close({ brokerEpoch: 7 }));
  change();
  await fixture.openStore();
}

test('a log without tiering finds the loss of its first segment and start marker after a clean shutdown', async () => {
  const fixture = await fill(false);
  await restartAfter(fixture, () => {
    lose(fixture, 0, '');
    fixture.world.disk.remove('/data/t-0/local-start.0');
  });
  expect(fixture.log().losses.range('hole')).toEqual({ from: 0, to: 4 });
  expect((await fixture.kill()).losses.range('hole')).toEqual({ from: 0, to: 4 });
});

test('a shutdown does not count as clean if the recovery points are lost', async () => {
  const fixture = await fill(false);
  await restartAfter(fixture, () => {
    lose(fixture, 12, '');
    fixture.world.disk.remove('/data/recovery-point-offset-checkpoint');
  });
  expect([fixture.log().logEndOffset, fixture.store.previousBrokerEpoch]).toEqual([12, -1]);
});

test('a log that ends below its checkpointed high watermark reports the lost offsets', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.put(log, ['a', 'b']);
  log.updateHighWatermark(2);
  await fixture.world.run(fixture.store.checkpoint());
  await fixture.crash();
  expect(fixture.warnings).toContainEqual(expect.stringContaining('t-0 has lost the committed offsets 0 to 1'));
});

test.for(['Tidelog', 'Kafka'])('a missing first segment and start marker after a crash: %s', async (writer) => {
  const fixture = await fill(false);
  const { world } = fixture;
  if (writer === 'Tidelog') await world.run(fixture.store.checkpoint());
  else for (const baseOffset of [4, 8]) lose(fixture, baseOffset, '.summary');
  lose(fixture, 0, '');
  world.disk.remove('/data/t-0/local-start.0');
  const reopened = await fixture.kill();
  reopened.tier.setRemote(undefined);
  expect(reopened.losses.range('hole')).toEqual(writer === 'Tidelog' ? { from: 0, to: 4 } : undefined);
});

test.for([
  { removed: [0, 4], start: 8, losses: [] },
  { removed: [0, 8], start: 4, losses: [{ kind: 'hole', from: 8, to: 12 }] },
])('missing oldest segments move the log start permanently: $removed', async ({ removed, start, losses }) => {
  const fixture = await fill(false);
  await restartAfter(fixture, () => removed.forEach((offset) => lose(fixture, offset, '')));
  fixture.log().losses.resolveStart();
  expect(fixture.warnings).toContainEqual(expect.stringContaining(`it now starts at offset ${start}`));
  await fixture.world.run(fixture.log().filesSettled());
  const killed = await fixture.kill();
  expect([killed.logStartOffset, killed.logEndOffset, killed.losses.list()]).toEqual([start, 14, losses]);
});

test('a power failure at any step of a salvage keeps the corrupt segment and the intact batches', async () => {
  for (let step = 0, hasFailed = true; hasFailed; step++) {
    const fixture = await fill(false);
    const { world } = fixture;
    const { disk } = world;
    const name = '00000000000000000004.log';
    const corrupt = Buffer.from(disk.readFile(`/data/t-0/${name}`)).fill(0x7f, 65, 66);
    await restartAfter(fixture, () => disk.replaceFile(`/data/t-0/${name}`, corrupt));
    const rename = disk.rename.bind(disk);
    let left = step;
    disk.rename = (from, to) => {
      rename(from, to);
      if (left-- === 0) disk.fault = () => 'EIO';
    };
    await world.run(fixture.store.salvage(fixture.log()).catch(() => undefined));
    hasFailed = left < 0;
    Object.assign(disk, { rename, fault: undefined });
    const reopened = await fixture.crash(0.5);
    await world.run(fixture.store.salvage(reopened));
    expect(await world.run(fixture.store.inspect(fixture.log()))).toMatchObject({ intact: [{ from: 0, to: 14 }] });
    const strays = disk.list('/data').filter((one) => one.endsWith('-stray') && disk.stat(`/data/${one}/${name}`));
    expect(strays.map((one) => disk.readFile(`/data/${one}/${name}`))).toEqual([corrupt]);
  }
});
