import { connect, type Socket } from 'node:net';
import { ListOffsets } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { Kafka } from '../index.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster();

test('listOffsets by time does not skip a record that is appended during the lookup', async () => {
  await shared.kafka.admin.createTopics({ racing: { partitions: 1 } });
  const producer = shared.kafka.producer();
  await producer.send('racing', { value: 'early', timestamp: 1000 });
  const sockets: Socket[] = [];
  let written: Promise<void> | undefined;
  const holdUpAndWrite = async (): Promise<void> => {
    for (const socket of sockets) socket.cork();
    await producer.send('racing', { value: 'between the two requests', timestamp: 3000 });
    for (const socket of sockets) socket.uncork();
  };
  await using slow = new Kafka({
    brokers: shared.servers.bootstrap,
    openStream: ({ host, port }, onOpen) => {
      const socket = connect({ host, port }, onOpen);
      sockets.push(socket);
      return socket;
    },
    requestListener: { onCompleted: ({ api }) => void (api === ListOffsets && (written ??= holdUpAndWrite())) },
  });
  expect(await slow.admin.listOffsets({ racing: new Date(2000) })).toEqual({ racing: { 0: 1 } });
  await written;
  expect(await slow.admin.listOffsets({ racing: new Date(-1) })).toEqual({ racing: { 0: 0 } });
});

test('a topic or group named __proto__ gets results and failures like any other name', async () => {
  const { admin } = shared.kafka;
  const name = '__proto__';
  await expect(admin.deleteConsumerGroups([name])).rejects.toMatchObject({ code: 'GROUP_ID_NOT_FOUND' });
  expect(Object.keys(await admin.createTopics({ [name]: { partitions: 1 } }))).toEqual([name]);
  await admin.alterConsumerGroupOffsets('odd', { [name]: 'earliest' });
  expect(Object.entries(await admin.committedOffsets('odd'))).toEqual([[name, { 0: 0 }]]);
});

test('offset calls notice that another client has added partitions or recreated the topic', async () => {
  const { admin } = shared.kafka;
  await using other = new Kafka(shared.servers.bootstrap);
  await admin.createTopics({ growing: { partitions: 1 } });
  await other.admin.createPartitions({ growing: 2 });
  expect(await admin.listOffsets({ growing: 'latest' })).toEqual({ growing: { 0: 0, 1: 0 } });
  await other.admin.deleteTopics(['growing']);
  await other.admin.createTopics({ growing: { partitions: 1 } });
  expect(await admin.alterConsumerGroupOffsets('growing', { growing: { 0: 0 } })).toEqual({ growing: { 0: 0 } });
});

test('group offsets keep their metadata, and stable ones wait for an open transaction', async () => {
  const { admin } = shared.kafka;
  await admin.createTopics({ noted: { partitions: 1 } });
  const offsets = { noted: { 0: { offset: 1, metadata: 'note' } } };
  expect(await admin.alterConsumerGroupOffsets('noted', offsets)).toEqual({ noted: { 0: 1 } });
  const { stable } = await shared.kafka.producer({ transactionalId: 'noted' }).transaction(async (transaction) => {
    await transaction.commitOffsets('noted', [{ topic: 'noted', partition: 0, offset: 2 }]);
    const waiting = admin.committedOffsets('noted', { requireStable: true });
    expect(await admin.listConsumerGroupOffsets(['noted'])).toEqual({ noted: offsets });
    const once = admin.listConsumerGroupOffsets(['noted'], { requireStable: true, retry: false });
    await expect(once).rejects.toMatchObject({ code: 'UNSTABLE_OFFSET_COMMIT' });
    return { stable: waiting };
  });
  expect(await stable).toEqual({ noted: { 0: 2 } });
});

test('listed group offsets can be committed again, and metadata is optional', async () => {
  const { admin } = shared.kafka;
  await admin.createTopics({ copied: { partitions: 2 } });
  await admin.alterConsumerGroupOffsets('source', { copied: { 0: { offset: 0 }, 1: { offset: 1, metadata: 'note' } } });
  const { source = {} } = await admin.listConsumerGroupOffsets(['source']);
  await admin.alterConsumerGroupOffsets('copy', source);
  const copied = { 0: { offset: 0, metadata: '' }, 1: { offset: 1, metadata: 'note' } };
  expect(await admin.listConsumerGroupOffsets(['copy'])).toEqual({ copy: { copied } });
});
