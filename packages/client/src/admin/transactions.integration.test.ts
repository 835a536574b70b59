import { Chunks } from '@tidelog/base';
import { buildBatch, Produce } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Kafka, routeTo } from '../index.ts';

test('the admin lists and describes an open transaction, and fenceProducers aborts it', async () => {
  await using servers = await createCluster();
  await using kafka = new Kafka(servers.bootstrap);
  const { admin } = kafka;
  await admin.createTopics({ orders: { partitions: 2 } });
  const open = kafka.producer({ transactionalId: 'shop' }).transaction(async (transaction) => {
    const { offset } = await transaction.send('orders', { value: 'one', partition: 1 });
    const [listed] = await admin.listTransactions({ states: ['Ongoing'], pattern: 'sh.*' });
    expect(listed).toMatchObject({ transactionalId: 'shop', state: 'Ongoing', coordinatorId: 1 });
    const { shop } = await admin.describeTransactions(['shop']);
    expect(shop).toMatchObject({ state: 'Ongoing', producerId: listed?.producerId, partitions: { orders: [1] } });
    expect(shop?.startedAt).toBeInstanceOf(Date);
    const { orders } = await admin.describeProducers({ orders: [0, 1] });
    expect(orders).toMatchObject({ 0: [], 1: [{ producerId: listed?.producerId, openSinceOffset: offset }] });
    await admin.fenceProducers(['shop']);
  });
  await expect(open).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
  expect(await admin.listTransactions({ states: ['Ongoing'] })).toEqual([]);
  await expect(admin.describeTransactions(['shop', 'none'])).rejects.toMatchObject({
    failures: { none: { code: 'TRANSACTIONAL_ID_NOT_FOUND' } },
    results: { shop: { partitions: {} } },
  });
});

test('abortTransaction aborts a hanging transaction in its partition', async () => {
  // Disabling verification lets a client leave a hanging transaction, as was possible before KIP-890.
  await using servers = await createCluster({ settings: { 'transaction.partition.verification.enable': false } });
  await using kafka = new Kafka(servers.bootstrap);
  const { admin } = kafka;
  await admin.createTopics({ orders: {} });
  const producer = { producerId: 4711, producerEpoch: 3, baseSequence: 0, isTransactional: true };
  const records = Chunks.of(
    buildBatch({ ...producer, records: [{ key: null, value: Buffer.from('x'), timestamp: Date.now() }] }),
  );
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }];
  const request = { transactionalId: 'gone', acks: -1, timeoutMs: 30_000, topicData };
  await kafka.cluster.request(routeTo.leader('orders', 0), Produce, request, { maxVersion: 11 });

  const hanging = async () => (await admin.describeProducers({ orders: [0] }))['orders']?.[0]?.[0];
  const found = await hanging();
  if (found === undefined) throw new Error('the partition has no producer state');
  expect(found).toMatchObject({ producerId: 4711, openSinceOffset: 0 });
  await admin.abortTransaction({ topic: 'orders', partition: 0, ...found });
  expect((await hanging())?.openSinceOffset ?? null).toBeNull();
});
