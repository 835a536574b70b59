import type { RemoteStorage, Replicas } from '@tidelog/broker';
import { BucketError, Chunks, silentLogger } from '@tidelog/base';
import { atEachStep, LogFixture } from '@tidelog/log/testing';
import { emptyMetadataImage, initialRemotePointer, type MetadataImage } from '@tidelog/metadata';
import { buildBatch } from '@tidelog/protocol';
import { Manifests, MemoryBucket, type EntryTransaction, type TailPiece } from '@tidelog/remote';
import { BackupFixture } from '@tidelog/remote/testing';
import { expect, test, vi } from 'vitest';
import { DownloadCore } from './core/download-core.ts';
import { appendTails, finishDownload, type Attempt, type LeaderDownloadsDeps } from './download-steps.ts';
import { RestoredLog } from './restored-log.ts';
import { entryOf } from './testing/log-facts.ts';

/** Starts the download of a log that has lost its end. Its backup ends at offset 10. */
async function lostEnd({ outcomes = [] }: Partial<Pick<Attempt, 'outcomes'>> = {}) {
  const fixture = await LogFixture.open({
    config: { flushBeforeAck: false },
    store: { transactionVerification: false },
  });
  const { world } = fixture;
  const log = fixture.log();
  log.tier.markDownload('lostEnd');
  const replicas: { image: MetadataImage } = { image: emptyMetadataImage };
  const bucket = new MemoryBucket();
  const storage: RemoteStorage = { bucket, manifests: new Manifests(bucket), ownership: { generation: 1 } };
  const parts: Partial<LeaderDownloadsDeps> = { world, storage, replicas: replicas as Replicas };
  const deps = parts as LeaderDownloadsDeps;
  const attempt = {
    restored: new RestoredLog(log, () => false, silentLogger),
    core: new DownloadCore(log, 2, { cause: 'lostEnd', phase: { kind: 'append' }, election: 'clean' }),
    entry: entryOf({ pointer: initialRemotePointer, endOffset: 10 }),
    outcomes,
  } as Attempt;
  return {
    fixture,
    log,
    replicas,
    append: (...pieces: TailPiece[]) => world.run(appendTails(deps, attempt, pieces)),
    finish: () => finishDownload(deps, attempt),
  };
}

/** Returns a piece with one batch for each offset. */
function piece(from: number, to: number): TailPiece {
  const records = [{ key: null, value: null, timestamp: 1 }];
  const batches = Array.from({ length: to - from }, (_, index) => buildBatch({ baseOffset: from + index, records }));
  return { from, to, content: Chunks.of(Buffer.concat(batches)) };
}

const lostPiece = (from: number, to: number): TailPiece => ({
  from,
  to,
  content: new BucketError('notFound', 'tail', ''),
});

test('a download skips the pieces that the log already has, even if they are lost', async () => {
  const { log, append } = await lostEnd();
  await append(piece(0, 3));
  await append(lostPiece(0, 2), piece(2, 5));
  expect(log.logEndOffset).toBe(5);
});

test('a download stops at a lost tail until its loss is accepted', async () => {
  const { log, replicas, append } = await lostEnd();
  const pieces = [piece(0, 2), lostPiece(2, 4), piece(4, 5)];
  await expect(append(...pieces)).rejects.toThrow(BucketError);
  expect(log.logEndOffset).toBe(2);
  const backup = new BackupFixture();
  backup.addTopic(log.topic, log.topicId);
  backup.apply({
    type: 'acceptedLoss',
    topicId: log.topicId,
    objects: [{ partition: 0, key: 'tail', from: 2, to: 4 }],
  });
  replicas.image = backup.image;
  await append(...pieces);
  expect(log.logEndOffset).toBe(5);
});

test.for<readonly [string, Partial<Attempt['outcomes'][number]>, string]>([
  ['has committed', { outcome: true }, 'committed'],
  ['has aborted', { outcome: false }, 'aborted'],
  ['has no known outcome', { outcome: 'unknown' }, 'aborted'],
  ['can be ended later', { outcome: undefined }, 'open'],
  ['has committed, but lacks its first records', { outcome: true, firstOffset: 0 }, 'committed'],
  ['follows a committed one', { outcome: true, firstOffset: 0, mayHaveEnded: true }, 'aborted'],
  ['precedes a committed one', { outcome: true, firstOffset: 2 }, 'aborted'],
  ["is not listed, unlike another producer's", { outcome: true, producerId: 8 }, 'aborted'],
])('the open transaction of a download that %s', async ([, changes, expected]) => {
  const producer = { producerId: 7, producerEpoch: 0 };
  const listed: EntryTransaction = { ...producer, firstOffset: 1, startedAt: 1, isCommitting: false };
  const { fixture, log, finish } = await lostEnd({ outcomes: [{ ...listed, outcome: undefined, ...changes }] });
  await fixture.put(log, ['plain']);
  await fixture.put(log, ['transactional'], { ...producer, baseSequence: 0, isTransactional: true });
  await fixture.world.run(finish());
  const ended = log.abortedTransactions({ from: 0, to: 11 }).length > 0 ? 'aborted' : 'committed';
  expect(log.producers.oldestOpen === undefined ? ended : 'open').toBe(expected);
  // The followers must replicate the marker before it counts.
  expect(log.highWatermark).toBe(10);
});

test("a download's marker is removed only once the log durably reaches the end of its backup", () =>
  atEachStep(async (step) => {
    const { fixture, log, finish } = await lostEnd();
    await fixture.put(log, ['downloaded']);
    await fixture.world.run(log.flush());
    const isInterrupted = await fixture.world.interrupt(step, finish);
    const { tier, logEndOffset } = await fixture.crash();
    if (!tier.markers.lostEnd || !isInterrupted) expect([tier.markers.lostEnd, logEndOffset]).toEqual([false, 10]);
    return isInterrupted;
  }));

test('a finished download confirms the end of its log, which may follow an offset gap', async () => {
  const { fixture, log, append, finish } = await lostEnd();
  const confirmEnd = vi.spyOn(log, 'confirmEnd');
  await append(piece(0, 10));
  await fixture.world.run(finish());
  expect(confirmEnd).toHaveBeenCalled();
});
