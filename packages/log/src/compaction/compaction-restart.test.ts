/** Tests recovery when compacted segments are newer than the checkpoints and snapshots. */
import { Chunks } from '@tidelog/base';
import { buildBatch, buildEndTxnMarker, type BatchInput } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LogFixture, readAll } from '../testing/log-fixture.ts';

const config = {
  cleanupPolicy: ['compact'],
  segmentBytes: 200,
  minCleanableDirtyRatio: 0,
  deleteRetentionMs: 0,
} as const;

async function take(fixture: LogFixture, bytes: Buffer): Promise<void> {
  const log = fixture.log();
  expect(fixture.append(log, Chunks.of(bytes), { origin: 'replication' }).kind).toBe('accepted');
  await fixture.write();
  log.updateHighWatermark(log.logEndOffset);
}

async function put(
  fixture: LogFixture,
  [key, value]: [string, string | null],
  input: Partial<BatchInput> = {},
): Promise<void> {
  const record = { key: Buffer.from(key), value: value === null ? null : Buffer.from(value), timestamp: 1 };
  const baseOffset = fixture.log().logEndOffset;
  await take(fixture, buildBatch({ records: [record], baseOffset, partitionLeaderEpoch: 0, ...input }));
}

async function cleanThrice(fixture: LogFixture): Promise<void> {
  for (let n = 0; n < 3; n++) {
    await put(fixture, [`other ${n}`, 'x'.repeat(100)]);
    await fixture.world.run(fixture.log().flush());
    expect(await fixture.world.run(fixture.store.cleaner.cleanFilthiest())).toBe(true);
    await fixture.world.advance(10);
  }
}

test('a transaction whose marker was compacted away is not reopened after a crash', async () => {
  const fixture = await LogFixture.open({ config });
  await put(fixture, ['k', 'old'], { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true });
  await put(fixture, ['l', 'fills the first segment']);
  await fixture.world.run(fixture.log().flush());
  await fixture.world.run(fixture.store.checkpoint());
  const marker = { producerId: 7, producerEpoch: 1, coordinatorEpoch: 0, committed: true, timestamp: 1 };
  await take(fixture, buildEndTxnMarker({ ...marker, baseOffset: 2, partitionLeaderEpoch: 0 }));
  await put(fixture, ['k', 'new']);
  await cleanThrice(fixture);
  const log = await fixture.kill();
  log.updateHighWatermark(log.logEndOffset);
  expect(log.lastStableOffset).toBe(log.logEndOffset);
});

test('a key deleted below the log start offset does not reappear after a crash', async () => {
  const fixture = await LogFixture.open({ config });
  await put(fixture, ['k', 'deleted'.padEnd(100)]);
  await put(fixture, ['k', null]);
  await put(fixture, ['l', 'x']);
  fixture.log().incrementLogStartOffset(2, 'DeleteRecords');
  await cleanThrice(fixture);
  const { bytes } = await readAll(fixture.world, await fixture.kill());
  expect(bytes.includes('deleted')).toBe(false);
});
