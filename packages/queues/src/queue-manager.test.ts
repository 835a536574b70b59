import { Chunks } from '@tidelog/base';
import { until } from '@tidelog/broker/testing';
import { buildBatch, buildEndTxnMarker, ErrorCode, JobOutcome, type BatchInput } from '@tidelog/protocol';
import { allowAll } from '@tidelog/security';
import { expect, test } from 'vitest';
import { QueueBroker } from './testing/queue-broker.ts';
import { jobOf } from './testing/scenario.ts';

/** Starts a queue to which standard producers append. */
async function start() {
  const leader = await QueueBroker.start();
  const { replica } = leader;
  const produce = (ids: string[], fields: Partial<BatchInput> = {}) => {
    const producer = { producerId: fields.producerId ?? 1, producerEpoch: 0, baseSequence: 0 };
    const batch = Chunks.of(buildBatch({ records: ids.map(jobOf), ...producer, ...fields }));
    const verificationGuard = replica.log?.startVerification({ ...producer, supportsEpochBump: false });
    return leader.queues.append(replica, batch, { acks: -1, origin: 'client', verificationGuard });
  };
  const endTransaction = (producerId: number, { committed }: { committed: boolean }): void => {
    const marker = buildEndTxnMarker({ producerId, producerEpoch: 0, coordinatorEpoch: 0, committed, timestamp: 0 });
    replica.append(Chunks.of(marker), { acks: -1, origin: 'coordinator' });
  };
  const indexed = () => until(() => leader.queues.stats()[0]?.isCaughtUp === true, 'the index');
  return { leader, produce, endTransaction, indexed };
}

test("a producer's retry adds no job, even after the job has finished", async () => {
  const { leader, produce, indexed } = await start();
  produce(['a']);
  await indexed();
  expect(await leader.fetch()).toMatchObject({ ids: ['a'] });
  expect(produce(['a'])).toMatchObject({ firstOffset: 0 });
  await leader.fetch({ held: [0], outcomes: [{ token: 0, outcome: JobOutcome.COMPLETE }] });
  expect(produce(['a'])).toMatchObject({ firstOffset: 0 });
  await indexed();
  expect(await leader.status()).toMatchObject({ waiting: 0, active: 0 });
});

test("a producer's batch is rejected if it could overwrite a job or be repeated", async () => {
  const { leader, produce } = await start();
  await leader.add(1, ['added']);
  produce(['uncommitted'], { producerId: 2, isTransactional: true });
  const outcomes = [
    produce(['added']),
    produce(['uncommitted']),
    produce(['twice', 'twice']),
    produce(['a'], { producerId: -1, producerEpoch: -1, baseSequence: -1 }),
  ];
  for (const outcome of outcomes) expect(outcome).toMatchObject({ error: ErrorCode.INVALID_RECORD });
});

test.each(['the same', 'a new'])('on %s leader, only a committed transaction adds its jobs', async (which) => {
  const { leader, produce, endTransaction, indexed } = await start();
  produce(['committed'], { producerId: 1, isTransactional: true });
  produce(['aborted'], { producerId: 2, isTransactional: true });
  if (which === 'a new') await leader.failOver();
  const reserved = { errorCode: ErrorCode.CONCURRENT_TRANSACTIONS };
  expect(await leader.add(1, ['aborted'])).toMatchObject(reserved);
  expect(await leader.alter('CANCEL', { ids: ['committed'] })).toMatchObject(reserved);
  await leader.add(2, ['added']);
  expect(await leader.fetch()).toMatchObject({ ids: ['added'] });
  endTransaction(1, { committed: true });
  endTransaction(2, { committed: false });
  await indexed();
  expect(await leader.fetch({ held: [0] })).toMatchObject({ ids: ['committed'], lost: [] });
});

test('a schedule adds no job while its owner lacks the permission to write', async () => {
  let mayWrite = true;
  const { broker, alter, status } = await QueueBroker.start({
    ...allowAll,
    allowsAll: false,
    authorize: (_, operation) => mayWrite || operation !== 'WRITE',
  });
  const template = buildBatch({ records: [jobOf('s')] });
  await alter('SCHEDULE', { schedule: { id: 's', cron: '', timeZone: '', everyMs: 1000, template } });
  const waitingAfterOccurrence = async (): Promise<number | undefined> => {
    await broker.time.advance(1500);
    return (await status())?.waiting;
  };
  mayWrite = false;
  expect(await waitingAfterOccurrence()).toBe(0);
  mayWrite = true;
  expect(await waitingAfterOccurrence()).toBe(1);
});

test('a queue is unloaded when its leader resigns', async () => {
  const { broker, queues, topicId } = await QueueBroker.start();
  broker.standalone.commit({ type: 'partitionChange', topicId, partitionId: 0, leader: -1 });
  await expect.poll(() => [queues.stats(), queues.unloaded()]).toEqual([[], []]);
});

test('a queue reserves the disk space that finishing its jobs takes', async () => {
  const leader = await QueueBroker.start();
  const reserved = (): number => leader.replica.log?.reservedBytes ?? 0;
  const before = reserved();
  await leader.add(1, ['a', 'b']);
  await leader.broker.time.advance(2000);
  expect(reserved()).toBeGreaterThan(before);
});
