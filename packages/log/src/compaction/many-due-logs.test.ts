/** Tests the cleaner when many logs reach their compaction deadline together. */
import { Chunks } from '@tidelog/base';
import { buildBatch } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import type { PartitionLog } from '../partition/partition-log.ts';
import { LogFixture } from '../testing/log-fixture.ts';

async function put(fixture: LogFixture, log: PartitionLog): Promise<void> {
  const record = { key: Buffer.from('k'), value: Buffer.from('v'), timestamp: fixture.world.clock.wall() };
  fixture.append(log, Chunks.of(buildBatch({ records: [record, record] })));
  await fixture.write();
  log.updateHighWatermark(log.logEndOffset);
}

async function openOverdue(): Promise<{ fixture: LogFixture; logs: PartitionLog[] }> {
  const store = { cleaner: { backoffMs: 3_600_000 } };
  const config = { cleanupPolicy: ['compact'], maxCompactionLagMs: 7 * 86_400_000 } as const;
  const fixture = await LogFixture.open({ config, store });
  const logs = Array.from({ length: 20 }, (_, partition) => fixture.log(partition));
  for (const log of logs) await put(fixture, log);
  await fixture.world.advance(8 * 86_400_000);
  fixture.store.cleaner.start();
  return { fixture, logs };
}

/** Calls the listener whenever the cleaner swaps in a segment. */
function onSwap({ world }: LogFixture, listener: (path: string) => void): void {
  const rename = world.disk.renameAsync.bind(world.disk);
  vi.spyOn(world.disk, 'renameAsync').mockImplementation((from, to) => {
    if (to.endsWith('.log.swap')) listener(to);
    return rename(from, to);
  });
}

test('their cleanings share the writes of the checkpoint files', async () => {
  const { fixture, logs } = await openOverdue();
  const replace = vi.spyOn(fixture.world.disk, 'replaceFileAsync');
  await fixture.world.run(fixture.store.cleaner.cleanAll());
  expect(replace.mock.calls.filter(([path]) => path.endsWith('cleaner-offset-checkpoint'))).toHaveLength(1);
  await fixture.crash();
  expect(logs.map(({ partition }) => fixture.log(partition).cleanPoint)).toEqual(logs.map(() => 2));
});

test('they do not starve a log that exceeds the dirty ratio', async () => {
  const { fixture, logs } = await openOverdue();
  const dirty = fixture.log(logs.length);
  await put(fixture, dirty);
  dirty.roll();
  const cleaned: string[] = [];
  onSwap(fixture, (path) => {
    cleaned.push(path);
    fixture.world.time.work(600);
  });
  await fixture.world.run(fixture.store.cleaner.cleanAll());
  expect(cleaned).toHaveLength(logs.length + 1);
  expect(cleaned.findIndex((path) => path.startsWith(dirty.path))).toBe(2);
});
