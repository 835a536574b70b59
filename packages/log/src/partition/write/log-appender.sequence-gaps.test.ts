/** Tests which removed offsets can explain a gap in a producer's sequence numbers. */
import { Chunks } from '@tidelog/base';
import { buildBatch, buildEndTxnMarker, ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LogFixture } from '../../testing/log-fixture.ts';

const producer = { producerId: 7, producerEpoch: 0 };
const acceptedAtRetry = [ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.NONE];
const outOfOrder = [ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER];

/** Returns the error codes of a batch and of its retry. */
function sendTwice(fixture: LogFixture, baseSequence: number, { isTransactional = false } = {}): number[] {
  const log = fixture.log();
  const records = [{ key: Buffer.from('k'), value: null, timestamp: fixture.world.clock.wall() }];
  const start = { ...producer, baseSequence };
  return Array.from({ length: 2 }, () => {
    const verificationGuard = isTransactional
      ? log.startVerification({ ...start, supportsEpochBump: false })
      : undefined;
    const batch = Chunks.of(buildBatch({ ...start, records, isTransactional }));
    const outcome = fixture.append(log, batch, verificationGuard === undefined ? {} : { verificationGuard });
    return outcome.kind === 'rejected' ? outcome.error : ErrorCode.NONE;
  });
}

/** The log has the producer's sequence 0 at offset 0, and ends at offset 5. */
async function openWithProducer(): Promise<LogFixture> {
  const fixture = await LogFixture.open();
  await fixture.put(fixture.log(), ['a'], { ...producer, baseSequence: 0 });
  await fixture.put(fixture.log(), ['b', 'c', 'd', 'e']);
  fixture.log().updateHighWatermark(5);
  return fixture;
}

test.each([
  { policy: 'compact', cleanPoint: 0, errors: acceptedAtRetry },
  { policy: 'delete', cleanPoint: 5, errors: acceptedAtRetry },
  { policy: 'delete', cleanPoint: 0, errors: outOfOrder },
] as const)(
  'a gap in the uploads of a $policy topic with clean point $cleanPoint',
  async ({ policy, cleanPoint, errors }) => {
    const fixture = await openWithProducer();
    const log = fixture.log();
    Object.assign(fixture.config, { remoteStorageEnable: true, cleanupPolicy: [policy] });
    log.reconfigure(fixture.config);
    const remote = { manifest: 'm', startOffset: 0, endOffset: 5, lastEpoch: 0, sizeInBytes: 1, incarnation: 0 };
    log.tier.setRemote({ ...remote, cleanPoint });
    expect(sendTwice(fixture, 6)).toEqual(outOfOrder);
    expect(sendTwice(fixture, 5)).toEqual(errors);
  },
);

test('a transactional producer continues on a replica that has copied only its marker', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.world.run(log.truncateFullyAndStartAt(3));
  const commit = { ...producer, coordinatorEpoch: 0, committed: true, timestamp: fixture.world.clock.wall() };
  const marker = buildEndTxnMarker({ ...commit, baseOffset: 3, partitionLeaderEpoch: 0 });
  fixture.append(log, Chunks.of(marker), { origin: 'replication' });
  await fixture.write();
  expect(sendTwice(fixture, 4, { isTransactional: true })).toEqual(outOfOrder);
  expect(sendTwice(fixture, 3, { isTransactional: true })).toEqual(acceptedAtRetry);
});

test('a deletion explains no gap after a batch that the replica has stored', async () => {
  const fixture = await openWithProducer();
  fixture.log().incrementLogStartOffset(5, 'retention');
  expect(sendTwice(fixture, 2)).toEqual(outOfOrder);
});
