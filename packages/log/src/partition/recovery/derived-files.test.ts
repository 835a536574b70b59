/**
 * Tests files that are derived from a log's batches, such as indexes. If one is lost, truncated, stale or corrupt, the
 * log must detect and report that, and still return the same results.
 */
import { Chunks, SeededRandom, type MemoryDisk } from '@tidelog/base';
import { buildBatch, buildEndTxnMarker } from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { CompactionModel, readBack } from '../../testing/compaction-model.ts';
import { LogFixture, type FixtureOptions } from '../../testing/log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';

const directory = '/data/t-0';

interface Scenario {
  readonly fixture: LogFixture;
  readonly model: CompactionModel;
  readonly disk: MemoryDisk;
  /** The content of every file at an earlier clean shutdown. */
  readonly earlier: ReadonlyMap<string, Buffer>;
}

function filesOf(disk: MemoryDisk): string[] {
  const inLog = disk.list(directory).map((name) => `${directory}/${name}`);
  return [...inLog, ...disk.list('/data').flatMap((name) => (name.endsWith('checkpoint') ? `/data/${name}` : []))];
}

function contentsOf(disk: MemoryDisk): Map<string, Buffer> {
  return new Map(filesOf(disk).map((path) => [path, Buffer.from(disk.readFile(path))]));
}

/** Writes several segments and leader epochs, with transactions that span segments. */
async function written(config: FixtureOptions['config'] = {}): Promise<Scenario> {
  const fixture = await LogFixture.open({
    config: { segmentBytes: 4000, indexIntervalBytes: 300, ...config },
    store: { tailBytes: 0, transactionVerification: false },
  });
  const model = new CompactionModel(fixture, new SeededRandom(3), 8, ['none']);
  const write = async (count: number): Promise<void> => {
    fixture.leaderEpoch++;
    for (let i = 0; i < count; i++) await model.step(fixture.log());
    await model.endAll(fixture.log());
  };
  await write(50);
  await write(30);
  await fixture.restart();
  const earlier = contentsOf(fixture.world.disk);
  await write(12);
  await write(40);
  await fixture.world.run(fixture.log().flush());
  await fixture.world.run(fixture.store.checkpoint());
  return { fixture, model, disk: fixture.world.disk, earlier };
}

/** Returns everything that clients and followers can observe and that depends on a derived file. */
async function observe({ fixture, model }: Scenario, log: PartitionLog): Promise<unknown> {
  const { world } = fixture;
  const upTo = log.logEndOffset;
  const byTime = [];
  for (const { timestamp } of model.written.filter((_, index) => index % 40 === 0)) {
    byTime.push(await world.run(log.offsetForTimestamp(timestamp, { upTo })));
  }
  const committed = (await readBack(fixture, log)).entries.filter(({ aborted }) => !aborted);
  log.updateHighWatermark(upTo);
  return {
    offsets: [log.logStartOffset, log.lastStableOffset, upTo],
    committed: committed.map(({ offset }) => offset).join(','),
    byTime,
    newest: await world.run(log.maxTimestamp()),
    epochs: committed.map(({ offset }) => log.epochAt(offset)).join(''),
    // Ignore the producers' timestamps, because compaction can lower the timestamp of a producer's last batch.
    producers: log.producers
      .describe()
      .map((one) => ({ ...one, lastTimestamp: 0 }))
      .sort((a, b) => a.producerId - b.producerId),
  };
}

async function stop({ fixture }: Scenario, how: string): Promise<void> {
  const { world } = fixture;
  if (how === 'clean') return world.run(fixture.store.close({ brokerEpoch: 7 }));
  await world.settle();
  world.disk.killProcess();
  world.forgetSchedule();
}

async function start({ fixture }: Scenario): Promise<PartitionLog> {
  await fixture.openStore();
  const log = fixture.log();
  let hasMore = true;
  while (hasMore) hasMore = await fixture.world.run(log.scrubNext());
  await fixture.world.settle();
  return log;
}

const faults: Readonly<Record<string, (scenario: Scenario, path: string) => void>> = {
  missing: ({ disk }, path) => disk.remove(path),
  empty: ({ disk }, path) => disk.replaceFile(path, Buffer.alloc(0)),
  'missing its last entry': ({ disk }, path) => {
    const entryBytes = { '.index': 8, '.timeindex': 12, '.txnindex': 34 }[path.slice(path.lastIndexOf('.'))] ?? 6;
    disk.replaceFile(path, disk.readFile(path).subarray(0, -entryBytes));
  },
  corrupt: ({ disk }, path) => {
    const { length } = disk.readFile(path);
    // In a binary index, change the first entry. In a text file, change a digit.
    if (length > 0) disk.flipBit(path, { position: path.endsWith('index') ? 7 : length - 2, bit: 0 });
  },
};

const derived = ['.index', '.timeindex', '.txnindex', '.summary', '.snapshot', 'leader-epoch-checkpoint'];
const checkpoints = [
  'recovery-point-offset-checkpoint',
  'replication-offset-checkpoint',
  'log-start-offset-checkpoint',
];

describe.each(['clean', 'unclean'])('after a shutdown that is %s', (how) => {
  async function check(scenario: Scenario, damage: () => void): Promise<string[]> {
    const { fixture } = scenario;
    const expected = await observe(scenario, fixture.log());
    await stop(scenario, how);
    expect(fixture.warnings).toEqual([]);
    damage();
    expect(await observe(scenario, await start(scenario))).toEqual(expected);
    const warnings = fixture.warnings.splice(0);
    // The repair is permanent.
    await stop(scenario, 'clean');
    expect(await observe(scenario, await start(scenario))).toEqual(expected);
    expect(fixture.warnings).toEqual([]);
    return warnings;
  }

  test('intact files are not rebuilt', async () => {
    const scenario = await written();
    expect(await check(scenario, () => undefined)).toEqual([]);
    expect(scenario.model.written.filter(({ aborted }) => aborted).length).toBeGreaterThan(10);
    expect(scenario.fixture.log().segmentCount).toBeGreaterThan(4);
  });

  describe.each(Object.entries(faults))('a file that is %s', (fault, apply) => {
    test.each([...derived, ...checkpoints])('is detected: %s', async (suffix) => {
      const scenario = await written();
      const warnings = await check(scenario, () => {
        for (const path of filesOf(scenario.disk)) if (path.endsWith(suffix)) apply(scenario, path);
      });
      // Recovery needs no snapshot, and a crash can occur before one is written.
      if (how === 'unclean' && suffix === '.snapshot' && fault === 'missing') return;
      expect(warnings.join('\n')).toContain(suffix);
    });
  });

  test('a single missing transaction index is rebuilt, with or without producer snapshots', async () => {
    for (const index of [0, 1, 2]) {
      for (const suffix of ['.snapshot', 'nothing else']) {
        const scenario = await written();
        const { disk } = scenario;
        const lost =
          filesOf(disk)
            .filter((path) => path.endsWith('.txnindex'))
            .sort()[index] ?? '';
        const warnings = await check(scenario, () => {
          for (const path of filesOf(disk)) if (path === lost || path.endsWith(suffix)) disk.remove(path);
        });
        expect(warnings.filter((line) => line.includes('the indexes'))).toEqual([expect.stringContaining(lost)]);
      }
    }
  });

  test.each([...derived.slice(0, 4), 'leader-epoch-checkpoint', ''])(
    'older copies of "%s" are detected',
    async (end) => {
      const scenario = await written();
      const { disk, earlier } = scenario;
      await check(scenario, () => {
        for (const path of filesOf(disk).filter((one) => one.endsWith(end) && !/\.(log|metadata)$/.test(one))) {
          const content = earlier.get(path);
          if (content === undefined) disk.remove(path);
          else disk.replaceFile(path, content);
        }
      });
    },
  );

  test.each([0, 1e9])('a compacted log needs only its batches (delete.retention.ms=%d)', async (deleteRetentionMs) => {
    const scenario = await written({ cleanupPolicy: ['compact'], deleteRetentionMs, minCleanableDirtyRatio: 0 });
    const { fixture, disk, model } = scenario;
    const { sizeInBytes } = fixture.log();
    for (let round = 0; round < 3; round++) {
      for (let i = 0; i < 25; i++) await model.step(fixture.log());
      await model.endAll(fixture.log());
      await fixture.world.run(fixture.store.cleaner.cleanFilthiest());
      await fixture.world.advance(1000);
    }
    expect(fixture.log().sizeInBytes).toBeLessThan(sizeInBytes);
    await check(scenario, () => {
      for (const path of filesOf(disk)) if (!/\.(log|metadata)$/.test(path)) disk.remove(path);
    });
  });
});

test('rebuilt files are identical to the original ones', async () => {
  const scenario = await written();
  const { disk, fixture } = scenario;
  await stop(scenario, 'clean');
  const segment = filesOf(disk).find((path) => path.endsWith('.txnindex')) ?? '';
  const first = (): Buffer[] => derived.slice(0, 4).map((end) => disk.readFile(segment.replace('.txnindex', end)));
  const before = first();
  for (const path of filesOf(disk)) if (path.endsWith('index')) disk.remove(path);
  const log = await start(scenario);
  expect(first()).toEqual(before);
  expect(fixture.store.stats.indexRebuilds).toBe(log.segmentCount);
});

test('an older producer snapshot does not reopen a transaction whose marker was compacted', async () => {
  const config = {
    cleanupPolicy: ['compact'],
    segmentBytes: 100,
    deleteRetentionMs: 0,
    minCleanableDirtyRatio: 0,
  } as const;
  const fixture = await LogFixture.open({ config, store: { transactionVerification: false } });
  const { world } = fixture;
  const log = fixture.log();
  const producer = { producerId: 1, producerEpoch: 0 };
  const append = async (bytes: Buffer): Promise<void> => {
    fixture.append(log, Chunks.of(bytes), { origin: 'coordinator' });
    await world.advance(10);
    log.updateHighWatermark(log.logEndOffset);
  };
  const records = [{ key: Buffer.from('k'), value: Buffer.from('v'), timestamp: world.clock.wall() }];
  await append(buildBatch({ ...producer, baseSequence: 0, isTransactional: true, records }));
  await append(buildEndTxnMarker({ ...producer, coordinatorEpoch: 0, committed: true, timestamp: world.clock.wall() }));
  // Retention removes the transaction's data, so only the snapshot at offset 1 knows that it was open.
  log.incrementLogStartOffset(1, 'DeleteRecords');
  await world.run(fixture.store.runRetention());
  for (let round = 0; round < 3; round++) {
    await append(buildBatch({ records }));
    await world.run(fixture.store.cleaner.cleanFilthiest());
  }
  await world.run(fixture.store.close({ brokerEpoch: 7 }));
  for (const path of filesOf(world.disk)) if (/[2-9]\.snapshot$/.test(path)) world.disk.remove(path);
  await fixture.openStore();
  expect(fixture.log().lastStableOffset).toBe(5);
});

test('indexes are rebuilt in memory while the disk is full', async () => {
  const scenario = await written();
  const { disk, fixture } = scenario;
  const expected = await observe(scenario, fixture.log());
  await stop(scenario, 'clean');
  for (const path of filesOf(disk)) if (/(index|summary|epoch-checkpoint)$/.test(path)) disk.remove(path);
  disk.fault = (operation) => (operation === 'write' ? 'ENOSPC' : undefined);
  expect(await observe(scenario, await start(scenario))).toEqual(expected);
});

test('an index that is corrupted while the log is open is rebuilt during appends', async () => {
  const scenario = await written();
  const { disk, fixture, model } = scenario;
  const log = await fixture.restart();
  log.reconfigure({ ...fixture.config, segmentBytes: 1e6 });
  const path = log.segments().at(-1)?.path.replace('.log', '.index') ?? '';
  disk.flipBit(path, { position: 7, bit: 0 });
  const upTo = log.logEndOffset;
  const read = Promise.resolve(log.read({ offset: upTo - 1, maxBytes: 1, minOneBatch: true, upTo }));
  for (let i = 0; i < 30; i++) {
    await model.step(log);
    await Promise.resolve();
  }
  expect(await fixture.world.run(read)).toMatchObject({ kind: 'data' });
  await fixture.world.settle();
  expect(fixture.warnings.splice(0)).toEqual([expect.stringContaining(`${path} does not match its checksum`)]);
  expect(fixture.store.stats.indexRebuilds).toBe(1);
  const expected = await observe(scenario, log);
  await stop(scenario, 'clean');
  expect(await observe(scenario, await start(scenario))).toEqual(expected);
  expect(fixture.warnings).toEqual([]);
});

test('a segment whose aborted transactions cannot be rebuilt takes the log offline', async () => {
  const scenario = await written();
  const { disk, fixture } = scenario;
  const path = fixture.log().segments()[1]?.path ?? '';
  await stop(scenario, 'clean');
  disk.remove(path.replace('.log', '.summary'));
  disk.flipBit(path, { position: 16, bit: 3 });
  expect((await start(scenario)).offline?.message).toContain(path);
});

test.each(['changed', 'older'])('a log start offset checkpoint that is %s is reported and not used', async (fault) => {
  const scenario = await written();
  const { disk, fixture, earlier } = scenario;
  const path = '/data/log-start-offset-checkpoint';
  fixture.log().incrementLogStartOffset(10, 'DeleteRecords');
  await fixture.world.run(fixture.store.checkpoint());
  await stop(scenario, fault === 'older' ? 'clean' : 'unclean');
  const changed = Buffer.from(disk.readFile(path).toString().replace('t 0 10', 't 0 90'));
  disk.replaceFile(path, fault === 'older' ? (earlier.get(path) ?? changed) : changed);
  expect((await start(scenario)).logStartOffset).toBe(0);
  expect(fixture.warnings[0]).toMatch(/log-start-offset-checkpoint .* restored from the metadata/);
});

test('the stale summary of a compacted segment with an unchanged size is not mistaken for a hole', async () => {
  const fixture = await LogFixture.open({ config: { cleanupPolicy: ['compact'], minCleanableDirtyRatio: 0 } });
  const { world } = fixture;
  const overwriteKey = async (): Promise<void> => {
    const log = fixture.log();
    const records = [{ key: Buffer.from('k'), value: Buffer.from('v'), timestamp: world.clock.wall() }];
    fixture.append(log, Chunks.of(buildBatch({ records })));
    await world.advance(10);
    log.roll();
    await world.run(log.flush());
    log.updateHighWatermark(log.logEndOffset);
    await world.run(fixture.store.cleaner.cleanFilthiest());
  };
  const summary = `${directory}/${'0'.repeat(20)}.summary`;
  await overwriteKey();
  await overwriteKey();
  const stale = Buffer.from(world.disk.readFile(summary));
  await overwriteKey();
  await world.run(fixture.store.close({ brokerEpoch: 7 }));
  world.disk.replaceFile(summary, stale);
  await fixture.openStore();
  expect(fixture.log().losses.has('hole')).toBe(false);
  expect((await readBack(fixture, fixture.log())).entries).toMatchObject([{ offset: 2 }]);
});
