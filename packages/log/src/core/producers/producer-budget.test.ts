/** Tests the paths on which producers arrive without a leader's admission. */
import { Chunks, sumOf } from '@tidelog/base';
import { buildEndTxnMarker } from '@tidelog/protocol';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { PartitionLog } from '../../partition/partition-log.ts';
import { batch, LogFixture } from '../../testing/log-fixture.ts';
import { Producers } from './producers.ts';

const max = 1000;
const now = 1_700_000_000_000;
const old = now - 3_600_000;
const live = { producerId: 1, producerEpoch: 0, baseSequence: 0, timestamp: old };

async function limited() {
  const store = { maxProducerIds: max, producerIdEvictionIdleMs: 600_000 };
  const fixture = await LogFixture.open({ store });
  const replicate = (log: PartitionLog, records: Chunks): void => {
    const bytes = records.toBuffer();
    bytes.writeBigInt64BE(BigInt(log.nextOffset));
    bytes.writeInt32BE(0, 12);
    expect(fixture.append(log, Chunks.of(bytes), { origin: 'replication' }).kind).toBe('accepted');
  };
  let nextId = 100;
  const flood = async (log: PartitionLog, count: number, timestamp = old): Promise<void> => {
    for (let i = 0; i < count; i++) replicate(log, batch(['v'], { ...live, producerId: nextId++, timestamp }));
    await fixture.write();
  };
  const total = (): number => sumOf(fixture.store.logs(), ({ producers }) => producers.size);
  return { fixture, log: fixture.log(), replicate, flood, total };
}

test.for([
  { age: 'old', timestamp: old, count: 500, least: 500, most: 500 },
  { age: 'recent', timestamp: now, count: 900, least: 900, most: 900 },
  { age: 'old', timestamp: old, count: 3020, least: 500, most: 550 },
  { age: 'recent', timestamp: now, count: 3020, least: 900, most: 950 },
])('a follower keeps $least to $most of $count $age producers, also after a crash', async (scenario) => {
  const { fixture, log, flood } = await limited();
  await flood(log, scenario.count, scenario.timestamp);
  for (const size of [log.producers.size, (await fixture.kill()).producers.size]) {
    expect(size).toBeGreaterThanOrEqual(scenario.least);
    expect(size).toBeLessThanOrEqual(scenario.most);
  }
});

test('a new leader detects the retry of a producer with old timestamps, inside and beside a flood', async () => {
  const { fixture, log, replicate, flood } = await limited();
  const quiet = fixture.log(1);
  replicate(quiet, batch(['v'], live));
  for (let baseSequence = 0; baseSequence < 10; baseSequence++) {
    replicate(log, batch(['v'], { ...live, baseSequence }));
    await flood(log, 400);
    expect(fixture.append(log, batch(['v'], { ...live, baseSequence })).kind).toBe('duplicate');
  }
  expect(fixture.append(quiet, batch(['v'], live)).kind).toBe('duplicate');
});

test('a transaction survives evictions before and after its marker, a replay and a truncation', async () => {
  const { fixture, log, replicate, flood } = await limited();
  replicate(log, batch(['v'], { ...live, isTransactional: true }));
  await flood(log, 1500);
  replicate(log, Chunks.of(buildEndTxnMarker({ ...live, coordinatorEpoch: 0, committed: false })));
  await flood(log, 1500);
  const expectUnstableAbort = (one: PartitionLog): void => {
    one.updateHighWatermark(1000);
    expect([one.producers.has(1), one.lastStableOffset]).toEqual([false, 0]);
    expect(one.abortedTransactions({ from: 0, to: 1 })).toEqual([{ producerId: 1, firstOffset: 0 }]);
  };
  expectUnstableAbort(log);
  const recovered = await fixture.kill();
  expectUnstableAbort(recovered);
  await fixture.world.run(recovered.truncateTo(1501));
  expect(recovered.producers.oldestOpen?.producerId).toBe(1);
});

test('an eviction keeps a pending verification', async () => {
  const { fixture, log, replicate, flood } = await limited();
  replicate(log, batch(['v'], live));
  const next = { ...live, producerEpoch: 1, isTransactional: true };
  const verificationGuard = log.startVerification({ ...next, supportsEpochBump: true });
  await flood(log, 1500);
  expect(log.producers.has(1)).toBe(false);
  expect(fixture.append(log, batch(['v'], next), { verificationGuard }).kind).toBe('accepted');
});

test.for(['restart', 'kill', 'truncation', 'remote end'] as const)(
  'the state stays bounded while it is rebuilt after a %s',
  async (cause) => {
    const { fixture, log, flood, total } = await limited();
    const { world, store } = fixture;
    if (cause === 'restart') store.producerBudget.setLimit(() => Infinity);
    await flood(log, 3000);
    log.updateHighWatermark(3000);
    const sizes = vi.spyOn(Producers.prototype, 'size', 'get');
    onTestFinished(() => sizes.mockRestore());
    if (cause === 'truncation') await world.run(log.truncateTo(2000));
    else if (cause === 'remote end') {
      const entry = {
        producerEpoch: 0,
        coordinatorEpoch: 0,
        lastTimestamp: old,
        currentTxnFirstOffset: -1,
        batches: [],
      };
      const producers = Array.from({ length: 3000 }, (_, producerId) => ({ ...entry, producerId }));
      const remote = {
        incarnation: 0,
        sizeInBytes: 1,
        manifest: 'm',
        startOffset: 0,
        endOffset: 5000,
        lastEpoch: 0,
      };
      expect(await world.run(log.tier.restartAtRemoteEnd({ remote, epochs: [], producers }, {}))).toBe(true);
    } else await fixture[cause]();
    expect(total()).toBeGreaterThanOrEqual(max / 2);
    expect(Math.max(...sizes.mock.results.map(({ value }) => Number(value)))).toBeLessThanOrEqual(0.55 * max);
  },
);

test('many small logs share the limit at startup', async () => {
  const { fixture, flood, total } = await limited();
  for (let partition = 0; partition < 50; partition++) await flood(fixture.log(partition), 70);
  await fixture.kill();
  expect(total()).toBeLessThanOrEqual(0.55 * max);
  expect(fixture.store.logs().every(({ producers }) => producers.size >= 10)).toBe(true);
});

test('a log rolls later while large snapshots wait for the disk', async () => {
  const { fixture, log, flood } = await limited();
  await flood(log, 600, now);
  log.reconfigure({ ...log.config, segmentBytes: 100 });
  log.roll();
  await flood(log, 5, now);
  expect(log.segmentCount).toBe(2);
  await fixture.world.run(log.flush());
  await flood(log, 1, now);
  expect(log.segmentCount).toBe(3);
});

test('an append does not wait for an eviction if producers arrive slowly', async () => {
  const { fixture, log, flood } = await limited();
  await flood(log, 500);
  const written = flood(log, 30);
  expect(log.producers.size).toBe(530);
  await written;
  await fixture.world.advance(10);
  expect(log.producers.size).toBe(500);
});

test.for([4500, 8500])('an old history makes way for %i live producers of another log', async (count) => {
  const { fixture, log, replicate, flood, total } = await limited();
  fixture.store.producerBudget.setLimit(() => 10_000);
  const quiet = fixture.log(1);
  replicate(quiet, batch(['v'], live));
  await flood(quiet, 50);
  await flood(log, count, now);
  for (let partition = 2; partition < 6; partition++) await flood(fixture.log(partition), 1500);
  expect(log.producers.size).toBe(count);
  expect(total()).toBeLessThan(Math.max(7500, count + 1000));
  expect(fixture.append(quiet, batch(['v'], live)).kind).toBe('duplicate');
});

const hourMs = 3_600_000;

test.for([
  { name: 'a large snapshot', hours: 169 },
  { name: 'a small snapshot', producers: 999, hours: 1 },
  { name: 'records that outgrow the snapshot', valueBytes: 10_000, hours: 5 },
  { name: 'a retention of 30 days', config: { retentionMs: 720 * hourMs }, hours: 15 },
  { name: 'a compaction deadline', config: { cleanupPolicy: ['compact'], maxCompactionLagMs: 2 * hourMs }, hours: 3 },
  { name: 'live traffic', pauseMs: hourMs, hours: 1 },
] as const)('with $name, a segment takes $hours of the hourly batches', async (scenario) => {
  const { producers = 1000, valueBytes = 1, pauseMs = 0, config, hours } = scenario;
  const { fixture, log, replicate, flood } = await limited();
  fixture.store.producerBudget.setLimit(() => Infinity);
  await flood(log, producers);
  log.roll();
  log.reconfigure({ ...log.config, segmentMs: hourMs - 1, retentionMs: -1, ...config });
  for (let hour = 0; hour <= hours; hour++) {
    replicate(log, batch(['v'.repeat(valueBytes)], { timestamp: old + hour * hourMs }));
    await fixture.write();
    if (pauseMs > 0) await fixture.world.advance(pauseMs);
  }
  expect(log.segments().map(({ baseOffset }) => baseOffset)).toEqual([0, producers, producers + hours]);
});
