/**
 * Compares random topics with a model. After any sequence of compactions and crashes, the last committed value of every
 * key must be at its original offset, and the uncleanable section must be unchanged.
 */
import { modelSeeds, SeededRandom } from '@tidelog/base';
import { expect, test, vi } from 'vitest';
import { FreeSpaceMonitor } from '../shared/free-space-monitor.ts';
import { CompactionModel, latestOf, readBack, type Entry } from '../testing/compaction-model.ts';
import { LogFixture } from '../testing/log-fixture.ts';

async function run(seed: number): Promise<void> {
  const random = new SeededRandom(seed);
  const tailBytes = random.below(2) === 0 ? 0 : 3000;
  const fixture = new LogFixture({
    seed,
    config: {
      cleanupPolicy: ['compact'],
      segmentBytes: 600 + random.below(1500),
      indexIntervalBytes: random.below(300),
      minCleanableDirtyRatio: 0,
      deleteRetentionMs: random.below(3) * 1000,
      fileDeleteDelayMs: random.below(2) * 1000,
    },
    store: {
      tailBytes,
      transactionVerification: false,
      cleaner: {
        dedupeBufferBytes: random.below(3) === 0 ? 400 : 100_000,
        ioBufferBytes: 100 + random.below(2000),
      },
    },
  });
  await fixture.openStore();
  let log = fixture.log();
  const model = new CompactionModel(fixture, random, 5 + random.below(40));
  for (let round = 0; round < 4; round++) {
    for (let i = random.below(80); i >= 0; i--) await model.step(log);
    if (round === 3) await model.endAll(log);
    const before = await readBack(fixture, log);
    const stable = log.lastStableOffset;
    const active = log.segments().at(-1)?.baseOffset ?? 0;
    let hasMore = true;
    while (hasMore) hasMore = await fixture.world.run(fixture.store.cleaner.cleanFilthiest());
    const after = await readBack(fixture, log);
    expect(latestOf(after.entries), 'latest values').toEqual(model.latest());
    expect(after.end, 'log end offset').toBe(before.end);
    const from = Math.min(stable, active);
    const young = (entries: readonly Entry[]): Entry[] => entries.filter(({ offset }) => offset >= from);
    expect(young(after.entries), 'uncleanable section').toEqual(young(before.entries));
    for (const entry of after.entries)
      expect(model.written[indexOf(model, entry)]).toMatchObject(withoutAbortFlag(entry));
    const producers = log.producers.describe();
    await fixture.world.advance(random.below(2500));
    const dice = random.below(4);
    if (dice === 0) log = await fixture.restart();
    if (dice === 1) {
      await fixture.world.run(fixture.store.checkpoint());
      log = await fixture.kill();
    }
    if (dice <= 1) {
      log.updateHighWatermark(log.logEndOffset);
      expect(log.losses.range('hole'), 'lost segments').toBeUndefined();
      const again = await readBack(fixture, log);
      expect(latestOf(again.entries), 'latest values after a restart').toEqual(model.latest());
      expect(again.bytes.equals(after.bytes), 'log bytes after a restart').toBe(true);
      for (const { producerId, lastSequence } of producers) {
        const found = log.producers.describe().find((other) => other.producerId === producerId);
        expect(found?.lastSequence, `last sequence of producer ${producerId}`).toBe(lastSequence);
      }
    }
  }
  await fixture.world.run(fixture.store.close({ brokerEpoch: 1 }));
}

function indexOf(model: CompactionModel, { offset }: Entry): number {
  return model.written.findIndex((entry) => entry.offset === offset);
}

function withoutAbortFlag({ offset, key, value, timestamp }: Entry): Partial<Entry> {
  return { offset, key, value, timestamp };
}

test("an aborted transaction in the clean part of a log does not affect its producer's later records", () => run(110));

/** Cleans a log whose high watermark is inside a sealed segment. The rest is then committed, or finally truncated. */
async function runOnFullDisk(seed: number): Promise<void> {
  const random = new SeededRandom(seed);
  const fixture = await LogFixture.open({
    seed,
    config: {
      cleanupPolicy: ['compact'],
      compactsForSpace: true,
      segmentBytes: 1000 + random.below(3000),
      deleteRetentionMs: random.below(2) * 1000,
    },
    store: {
      transactionVerification: false,
      cleaner: { dedupeBufferBytes: random.below(3) === 0 ? 400 : 100_000 },
    },
  });
  using _full = vi.spyOn(FreeSpaceMonitor.prototype, 'headroom', 'get').mockReturnValue(-1);
  const { world } = fixture;
  let log = fixture.log();
  const model = new CompactionModel(fixture, random, 5 + random.below(40), seed % 2 === 0 ? ['none'] : undefined);
  for (let round = 0; round < 4; round++) {
    model.commits = true;
    log.updateHighWatermark(log.logEndOffset);
    for (let i = random.below(30); i >= 0; i--) await model.step(log);
    if (round === 3 || random.below(2) === 0) await model.endAll(log);
    model.commits = false;
    for (let i = random.below(30); i >= 0; i--) await model.step(log);
    const { highWatermark, lastStableOffset: stable } = log;
    const before = await readBack(fixture, log);
    await world.advance(61_000);
    let hasMore = true;
    while (hasMore) hasMore = await world.run(fixture.store.cleaner.cleanFilthiest());
    expect(log.cleanPoint ?? 0, 'clean point').toBe(stable);
    if (random.below(2) === 0) log = await (random.below(2) === 0 ? fixture.restart() : fixture.kill());
    const { entries } = await readBack(fixture, log);
    const isStable = ({ offset }: Entry): boolean => offset < stable;
    const unstable = (all: readonly Entry[]): Entry[] => all.filter((entry) => !isStable(entry));
    expect(latestOf(entries.filter(isStable)), 'committed values').toEqual(model.latest(stable));
    expect(unstable(entries), 'uncommitted records').toEqual(unstable(before.entries));
    expect(latestOf(entries), 'latest values').toEqual(model.latest());
    if (round < 3) continue;
    await world.run(log.truncateTo(highWatermark));
    expect(log.logEndOffset, 'log end offset after the truncation').toBe(highWatermark);
    log = await fixture.kill();
    expect(latestOf((await readBack(fixture, log)).entries), 'values after it').toEqual(model.latest(highWatermark));
  }
  await world.run(fixture.store.close({ brokerEpoch: 1 }));
}

test.for([
  ['random topics', run],
  ['partly committed segments', runOnFullDisk],
] as const)('compaction of %s matches the model', async ([, runSeed]) => {
  for (const seed of modelSeeds(8)) {
    try {
      await runSeed(seed);
    } catch (error) {
      throw new Error(`seed ${seed}`, { cause: error });
    }
  }
});
