import { Chunks } from '@tidelog/base';
import { buildEndTxnMarker } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { batch, LogFixture } from '../testing/log-fixture.ts';

test('a recovered transaction stays unstable until the high watermark passes its marker', async () => {
  const fixture = await LogFixture.open();
  const producer = { producerId: 7, producerEpoch: 0 };
  const records = batch(['a'], { ...producer, baseSequence: 0, isTransactional: true, partitionLeaderEpoch: 0 });
  const marker = buildEndTxnMarker({ ...producer, coordinatorEpoch: 0, committed: true, timestamp: 1 });
  fixture.append(fixture.log(), records, { origin: 'replication' });
  fixture.append(fixture.log(), Chunks.of(marker), { origin: 'coordinator' });
  await fixture.write();
  const log = await fixture.kill();
  log.updateHighWatermark(1);
  expect(log.lastStableOffset).toBe(0);
  log.updateHighWatermark(2);
  expect(log.lastStableOffset).toBe(2);
});
