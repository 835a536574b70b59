/**
 * Injects a process crash or power failure at every file operation of a compaction. After the restart, every key must
 * have its latest value, the log end offset must be unchanged, and the next compaction must complete.
 */
import { DiskError, SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import type { PartitionLog } from '../partition/partition-log.ts';
import { CompactionModel, latestOf, readBack } from '../testing/compaction-model.ts';
import { LogFixture } from '../testing/log-fixture.ts';

type Death = 'process' | 'power' | 'power, torn';

async function filled(fileDeleteDelayMs: number): Promise<{ fixture: LogFixture; model: CompactionModel }> {
  const random = new SeededRandom(4711);
  const fixture = new LogFixture({
    config: {
      cleanupPolicy: ['compact'],
      segmentBytes: 1500,
      indexIntervalBytes: 100,
      minCleanableDirtyRatio: 0,
      deleteRetentionMs: 0,
      fileDeleteDelayMs,
    },
    store: { tailBytes: 0, transactionVerification: false, cleaner: { ioBufferBytes: 2000 } },
  });
  await fixture.openStore();
  const log = fixture.log();
  const model = new CompactionModel(fixture, random, 12, ['none', 'lz4']);
  for (let i = 0; i < 25; i++) await model.step(log);
  await fixture.world.run(log.flush());
  await fixture.world.run(fixture.store.checkpoint());
  await compactAll(fixture);
  for (let i = 0; i < 25; i++) await model.step(log);
  await model.endAll(log);
  await fixture.world.run(log.flush());
  return { fixture, model };
}

async function compactAll(fixture: LogFixture): Promise<void> {
  let hasMore = true;
  while (hasMore) hasMore = await fixture.world.run(fixture.store.cleaner.cleanFilthiest());
}

/** Fails all disk operations from the nth on. Returns false if the compaction finished before that. */
async function dieAt(fixture: LogFixture, n: number): Promise<boolean> {
  let count = 0;
  fixture.world.disk.fault = () => (count++ >= n ? 'OTHER' : undefined);
  try {
    await compactAll(fixture);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
  fixture.world.disk.fault = undefined;
  return count > n;
}

async function revive(fixture: LogFixture, death: Death): Promise<PartitionLog> {
  if (death === 'process') return fixture.kill();
  return fixture.crash(death === 'power' ? 0 : 0.5);
}

const deaths = (['process', 'power', 'power, torn'] as const).flatMap((death) =>
  [0, 60_000].map((delay) => ({ death, delay })),
);
/**
 * With STEP=1, every scenario injects a failure at every file operation. By default, each operation fails in only one
 * of the six scenarios.
 */
const step = Number(process.env['STEP'] ?? deaths.length);

for (const [index, { death, delay }] of deaths.entries()) {
  test(
    `compaction survives a crash at every step (${death}, delete delay ${delay} ms)`,
    { timeout: 120_000 },
    async () => {
      let operations = 0;
      for (let n = index % step; ; n += step) {
        const { fixture, model } = await filled(delay);
        const end = fixture.log().logEndOffset;
        if (!(await dieAt(fixture, n))) break;
        operations++;
        let log = await revive(fixture, death);
        log.updateHighWatermark(log.logEndOffset);
        expect(log.logEndOffset, `log end offset, operation ${n}`).toBe(end);
        expect(log.losses.range('hole'), `lost segments, operation ${n}`).toBeUndefined();
        expect(latestOf((await readBack(fixture, log)).entries), `operation ${n}`).toEqual(model.latest());
        await compactAll(fixture);
        expect(latestOf((await readBack(fixture, log)).entries), `compacted, operation ${n}`).toEqual(model.latest());
        const names = fixture.world.disk.list('/data/t-0');
        expect(names.filter((name) => /cleaned|swap/.test(name))).toEqual([]);
        const indexed = log.segments().slice(0, -1);
        for (const { path, sizeInBytes } of indexed) {
          const index = path.replace(/log$/, 'index');
          if (sizeInBytes > 400) expect(fixture.world.disk.stat(index), `${index}, operation ${n}`).toBeDefined();
        }
        log = await revive(fixture, 'power');
        expect(latestOf((await readBack(fixture, log)).entries), `again, operation ${n}`).toEqual(model.latest());
      }
      expect(operations * step).toBeGreaterThan(100);
    },
  );
}

test('a rename that fails on a full disk during compaction leaves the log intact and online', async () => {
  for (let n = 0; ; n++) {
    const { fixture, model } = await filled(60_000);
    const { disk } = fixture.world;
    let count = 0;
    disk.fault = (operation) => (operation === 'name' && count++ === n ? 'ENOSPC' : undefined);
    await fixture.world.run(fixture.store.cleaner.cleanFilthiest());
    disk.fault = undefined;
    expect(fixture.log().offline).toBeUndefined();
    // In a third of the cases, the process ends before the rename is retried.
    if (n % 3 > 0) {
      expect(latestOf((await readBack(fixture, fixture.log())).entries)).toEqual(model.latest());
      await compactAll(fixture);
      expect(latestOf((await readBack(fixture, fixture.log())).entries)).toEqual(model.latest());
    }
    const log = n % 2 === 0 ? await fixture.restart() : await fixture.kill();
    expect(latestOf((await readBack(fixture, log)).entries)).toEqual(model.latest());
    if (count <= n) break;
  }
});
