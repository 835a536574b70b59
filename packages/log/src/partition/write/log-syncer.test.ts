import { expect, test } from 'vitest';
import { batch, LogFixture } from '../../testing/log-fixture.ts';
import { atEachStep } from '../../testing/test-world.ts';

test('a log under constant writes is synced once per segment roll, not continuously', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 2000 } });
  const { disk } = fixture.world;
  const log = fixture.log();
  while (log.segmentCount < 2) await fixture.put(log, ['x'.repeat(100)]);
  let syncs = 0;
  disk.fault = (operation, path) => {
    if (operation !== 'sync' || !path.endsWith('.log')) return undefined;
    if (++syncs < 50) void fixture.put(log, ['x']);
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
  await fixture.put(fixture.log(), ['c']);
  await world.advance(100);
  expect((await fixture.restart()).epochAt(0)).toBe(0);
});

test('a sync that started before a truncation does not cover the records that replace the truncated ones', async () => {
  const fixture = await LogFixture.open();
  const { world } = fixture;
  const log = fixture.log();
  for (const value of ['a', 'b']) await fixture.put(log, [value]);
  world.withDiskLatency(100, () => log.sync());
  await world.run(log.truncateTo(1));
  await fixture.put(log, ['c']);
  await world.advance(100);
  const { recoveryPoint } = log;
  expect((await fixture.crash()).logEndOffset).toBeGreaterThanOrEqual(recoveryPoint);
});

test('a sync does not cover records that were written after it started', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.put(log, ['a']);
  fixture.world.withDiskLatency(100, () => log.sync());
  await fixture.put(log, ['b']);
  await fixture.world.advance(100);
  expect(log.recoveryPoint).toBe(1);
});

test('a sync that fails with ENOSPC is not retried, because the kernel may have dropped the data', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.put(log, ['a']);
  fixture.world.disk.fault = (operation) => (operation === 'sync' ? 'ENOSPC' : undefined);
  await expect(fixture.world.run(log.flush())).rejects.toThrow('ENOSPC');
  fixture.world.disk.fault = undefined;
  await fixture.world.advance(1000);
  expect([log.offline !== undefined, log.recoveryPoint]).toEqual([true, 0]);
});

test('a segment that could not be opened for a sync is synced by the retry', async () => {
  const fixture = await LogFixture.open({ store: { maxOpenFiles: 1 } });
  const { world } = fixture;
  const log = fixture.log();
  await fixture.put(log, ['a']);
  // Writing to another log closes the first log's file.
  await fixture.put(fixture.log(1), ['other']);
  world.disk.fault = (operation, path) => (operation === 'open' && path.endsWith('.log') ? 'EMFILE' : undefined);
  await expect(world.run(log.flush())).rejects.toThrow('EMFILE');
  world.disk.fault = undefined;
  await world.run(log.flush());
  expect((await fixture.crash()).logEndOffset).toBe(1);
});

test('a record that is written during a sync is acknowledged only after the next sync', async () => {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: true } });
  const log = fixture.log();
  await fixture.put(log, ['a']);
  await fixture.world.run(log.flush());
  await fixture.world.interleave(
    0,
    () => fixture.put(log, ['b']),
    () => fixture.put(log, ['c']),
  );
  expect(fixture.events.slice(2)).toEqual(['written 2', 'written 3', 'appended 2', 'appended 3']);
});

test('a flush that starts during a sync waits for the next sync', () =>
  atEachStep(async (step) => {
    const fixture = await LogFixture.open();
    const log = fixture.log();
    await fixture.put(log, ['a']);
    const appendAndFlush = async (): Promise<void> => {
      fixture.append(log, batch(['b']));
      await log.flush();
      expect(log.recoveryPoint).toBe(2);
    };
    return fixture.world.interleave(step, () => log.flush(), appendAndFlush);
  }));

test('a sync that the deletion of its log interrupts does not advance the recovery point', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.put(log, ['a']);
  await fixture.world.run(log.flush());
  await fixture.put(log, ['b']);
  await fixture.world.interleave(
    0,
    () => log.flush(),
    () => fixture.store.delete('t', 0),
  );
  expect(log.recoveryPoint).toBe(1);
});
