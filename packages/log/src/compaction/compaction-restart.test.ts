/** Tests recovery when compacted segments are newer than the checkpoints and snapshots. */
import { Chunks } from '@tidelog/core';
import { buildBatch, buildEndTxnMarker, type BatchInput } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LogFixture, readAll } from '../testing/log-fixture.ts';

const config = {
  cleanupPolicy: ['compact'],
  segmentBytes: 200,
  minCleanableDirtyRatio: 0,
  deleteRetentionMs: 0,
} as const;

function take(fixture: LogFixture, bytes: Buffer): void {
  const log = fixture.log();
  expect(fixture.append(log, Chunks.of(bytes), { origin: 'replication' }).kind).toBe('accepted');
  fixture.world.turn();
  log.updateHighWatermark(log.logEndOffset);
}

function put(fixture: LogFixture, [key, value]: [string, string | null], input: Partial<BatchInput> = {}): void {
  const record = { key: Buffer.from(key), value: value === null ? null : Buffer.from(value), timestamp: 1 };
  const baseOffset = fixture.log().logEndOffset;
  take(fixture, buildBatch({ records: [record], baseOffset, partitionLeaderEpoch: 0, ...input }));
}

async function cleanThrice(fixture: LogFixture): Promise<void> {
  for (let n = 0; n < 3; n++) {
    put(fixture, [`other ${n}`, 'x'.repeat(100)]);
    await fixture.world.run(fixture.log().flush());
    expect(await fixture.world.run(fixture.store.cleaner.cleanFilthiest())).toBe(true);
    await fixture.world.advance(10);
  }
}

test('a transaction whose marker was compacted away is not reopened after a crash', async () => {
  const fixture = await LogFixture.open({ config });
  put(fixture, ['k', 'old'], { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true });
  put(fixture, ['l', 'fills the first segment']);
  await fixture.world.run(fixture.log().flush());
  await fixture.world.run(fixture.store.checkpoint());
  const marker = { producerId: 7, producerEpoch: 1, coordinatorEpoch: 0, committed: true, timestamp: 1 };
  take(fixture, buildEndTxnMarker({ ...marker, baseOffset: 2, partitionLeaderEpoch: 0 }));
  put(fixture, ['k', 'new']);
  await cleanThrice(fixture);
  const log = await fixture.kill();
  log.updateHighWatermark(log.logEndOffset);
  expect(log.lastStableOffset).toBe(log.logEndOffset);
});

test('a key deleted below the log start offset does not reappear after a crash', async () => {
  const fixture = await LogFixture.open({ config });
  put(fixture, ['k', 'deleted'.padEnd(100)]);
  put(fixture, ['k', null]);
  put(fixture, ['l', 'x']);
  fixture.log().incrementLogStartOffset(2, 'DeleteRecords');
  await cleanThrice(fixture);
  const { bytes } = await readAll(fixture.world, await fixture.kill());
  expect(bytes.includes('deleted')).toBe(false);
});
