/** Tests that compaction and retention neither disturb nor delay each other. */
import { Chunks, must, SeededRandom } from '@tidelog/base';
import { buildEndTxnMarker } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { CompactionModel, latestOf, readBack } from '../testing/compaction-model.ts';
import { LogFixture } from '../testing/log-fixture.ts';
import { atEachStep } from '../testing/test-world.ts';

async function filled(seed: number, steps: number) {
  const fixture = await LogFixture.open({
    config: { cleanupPolicy: ['compact', 'delete'], segmentBytes: 1500, fileDeleteDelayMs: 0 },
    store: { transactionVerification: false },
  });
  const log = fixture.log();
  const model = new CompactionModel(fixture, new SeededRandom(seed), 80, ['none']);
  for (let i = 0; i < steps; i++) await model.step(log);
  await model.endAll(log);
  log.roll();
  await fixture.world.run(log.flush());
  // The cleaner merges all segments into one.
  log.reconfigure({ ...log.config, segmentBytes: 1e6 });
  const deleteBelow = (offset: number): Promise<number> => {
    log.incrementLogStartOffset(offset, 'DeleteRecords');
    return log.runRetention();
  };
  const expectCompacted = async (): Promise<void> => {
    const retained = model.written.filter(({ offset }) => offset >= log.logStartOffset);
    const { entries } = await readBack(fixture, log);
    expect(log.cleanPoint).toBe(log.logEndOffset);
    expect(latestOf(entries)).toEqual(latestOf(retained));
    expect(new Set(entries.map(({ key }) => key)).size).toBe(entries.length);
    expect(fixture.warnings).toEqual([]);
  };
  return { fixture, log, deleteBelow, expectCompacted };
}

test.for([1, 2, 3])('a cleaning finishes after a deletion at any step (seed %i)', (seed) =>
  atEachStep(async (step) => {
    const { fixture, log, deleteBelow, expectCompacted } = await filled(seed, 50);
    const { baseOffset } = must(log.segments()[3]);
    const clean = (): Promise<boolean> => fixture.store.cleaner.cleanFilthiest();
    const hasDeleted = await fixture.world.interleave(step, clean, () => deleteBelow(baseOffset));
    await expectCompacted();
    // The remaining steps follow the swap.
    return hasDeleted && must(log.segments()[0]).baseOffset > 0;
  }),
);

test('a throttled cleaning overtakes retention that keeps deleting the first segment of its group', async () => {
  const { fixture, log, deleteBelow, expectCompacted } = await filled(1, 300);
  const { world, store } = fixture;
  const bases = log.segments().map(({ baseOffset }) => baseOffset);
  store.cleaner.reconfigure({ ioMaxBytesPerSecond: 10_000 });
  const cleaned = store.cleaner.cleanFilthiest();
  for (const offset of bases.slice(0, -10)) {
    for (let i = 0; i < 20; i++) await world.advance(100);
    await world.run(deleteBelow(offset));
  }
  expect(await world.run(cleaned)).toBe(true);
  await expectCompacted();
});

test('a committed transaction is compacted after the deletion of an earlier abort marker of its producer', async () => {
  const { fixture, log, deleteBelow } = await filled(1, 0);
  const producer = { producerId: 7, producerEpoch: 0 };
  const record = { key: Buffer.from('k'), value: Buffer.from('v'), timestamp: fixture.world.clock.wall() };
  const records = [record, record];
  for (const [index, committed] of [false, true].entries()) {
    await fixture.put(log, [], { ...producer, baseSequence: 2 * index, isTransactional: true, records });
    const marker = buildEndTxnMarker({ ...producer, coordinatorEpoch: 0, committed, timestamp: record.timestamp });
    fixture.append(log, Chunks.of(marker), { origin: 'coordinator' });
    await fixture.write();
    log.roll();
  }
  log.updateHighWatermark(6);
  await fixture.world.run(log.flush());
  await fixture.world.advance(1);
  const clean = (): Promise<boolean> => fixture.store.cleaner.cleanFilthiest();
  await fixture.world.interleave(0, clean, () => deleteBelow(3));
  expect((await readBack(fixture, log)).entries).toMatchObject([{ offset: 4 }]);
});

const dayMs = 86_400_000;

// The broker cleans and restarts every day. A restart must not renew a segment that has no timestamps.
test.each([
  { records: 'new keys', keyOn: (day: number) => day, timestampAt: (now: number) => now },
  { records: 'short-lived keys', keyOn: (day: number) => Math.floor(day / 10), timestampAt: (now: number) => now },
  { records: 'missing timestamps', keyOn: (day: number) => day, timestampAt: () => -1 },
])('cleanings extend retention.ms by at most a tenth: $records', async ({ keyOn, timestampAt }) => {
  const fixture = await LogFixture.open({
    config: { cleanupPolicy: ['compact', 'delete'], retentionMs: 30 * dayMs, minCleanableDirtyRatio: 0 },
  });
  const { world } = fixture;
  for (let day = 0; day < 80; day++) {
    const log = fixture.log();
    const key = Buffer.from(String(keyOn(day)));
    await fixture.put(log, [], { records: [{ key, value: key, timestamp: timestampAt(world.clock.wall()) }] });
    log.updateHighWatermark(log.logEndOffset);
    log.roll();
    world.time.work(dayMs);
    expect(await world.run(fixture.store.cleaner.cleanFilthiest())).toBe(true);
    const restarted = await fixture.restart();
    await world.run(restarted.runRetention());
    // Each day has one offset.
    expect(restarted.logEndOffset - restarted.logStartOffset).toBeLessThanOrEqual(33);
    const { entries } = await readBack(fixture, restarted);
    expect(entries.map((entry) => entry.key)).toContain(String(keyOn(Math.max(0, day - 28))));
  }
});

test('a segment of old records that a cleaning has emptied does not delay retention', async () => {
  const fixture = await LogFixture.open({ config: { cleanupPolicy: ['compact', 'delete'], retentionMs: 30 * dayMs } });
  const { world } = fixture;
  const log = fixture.log();
  const key = Buffer.from('k');
  for (const ageMs of [29 * dayMs, 20 * dayMs]) {
    await fixture.put(log, [], { records: [{ key, value: key, timestamp: world.clock.wall() - ageMs }] });
    log.roll();
  }
  log.updateHighWatermark(2);
  expect(await world.run(fixture.store.cleaner.cleanFilthiest())).toBe(true);
  world.time.work(11 * dayMs);
  await world.run(log.runRetention());
  expect(log.logStartOffset).toBe(2);
});
