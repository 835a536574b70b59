import { toProperties } from '@tidelog/config';
import { BucketError, Chunks, createNodeWorld, DiskError, MemoryDisk, must, silentLogger } from '@tidelog/base';
import { Connection } from '@tidelog/net';
import { MemoryBucket } from '@tidelog/remote';
import { expect, test, vi } from 'vitest';
import { nodeConfigOf } from '../config/node-config.ts';
import { openConfiguredBucket } from './remote-storage.ts';
import { BackedUpCluster } from '../testing/backed-up-cluster.ts';

test.each(['denied', 'noBucket'] as const)('only a new node fails to start if the bucket reports %s', async (kind) => {
  const bucket = new MemoryBucket();
  const reject = () => Promise.reject(new BucketError(kind, '', 'no access'));
  await using cluster = await BackedUpCluster.create(bucket);
  bucket.intercept = reject;
  for (let attempt = 0; attempt < 2; attempt++) await expect(cluster.start()).rejects.toThrow('no access');
  bucket.intercept = undefined;
  await cluster.start();
  await cluster.kafka.admin.createTopics({ orders: { partitions: 1 } });
  await cluster.produce('orders', ['before']);
  await cluster.backedUp();
  cluster.kill();
  bucket.intercept = reject;
  await cluster.start();
  await cluster.produce('orders', ['after']);
  expect(await cluster.consume('orders')).toEqual(['before', 'after']);
  bucket.intercept = undefined;
  await cluster.backedUp();
});

test('only a new node fails to start if it may not read the directory of a file: bucket', async () => {
  const disk = new MemoryDisk({ wall: () => 0 });
  const options = { world: { ...createNodeWorld(), disk }, logger: silentLogger };
  const config = nodeConfigOf(
    toProperties({
      'process.roles': 'broker,controller',
      'node.id': 1,
      listeners: 'PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093',
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': '1@localhost:9093',
      'remote.storage.url': 'file:///bucket',
    }),
  );
  disk.makeDirectory('/bucket/.uploads');
  const denial = vi
    .spyOn(disk, 'listAsync')
    .mockImplementation((path) => Promise.reject(new DiskError('EACCES', path)));
  await expect(openConfiguredBucket(options, config)).rejects.toThrow('EACCES');
  const bucket = must(await openConfiguredBucket(options, config, { isOptional: true }));
  denial.mockRestore();
  await bucket.put('key', Chunks.of(Buffer.from('content')));
  expect(String(await bucket.get('key'))).toBe('content');
  bucket.close();
});

test('the commit of an upload does not use the connection of the heartbeats, which it would delay', async () => {
  using send = vi.spyOn(Connection.prototype, 'send');
  const connectionsOf = (name: string) =>
    send.mock.contexts.filter((_, call) => send.mock.calls[call]?.[0].name === name);
  await using cluster = await BackedUpCluster.create(new MemoryBucket());
  await cluster.start();
  await cluster.kafka.admin.createTopics({ orders: { partitions: 1, config: { 'segment.bytes': 1024 * 1024 } } });
  for (const letter of 'ab') await cluster.produce('orders', [letter.repeat(300_000)]);
  while (connectionsOf('AlterLogPointers').length === 0) await cluster.backedUp();
  expect(connectionsOf('BrokerHeartbeat').includes(connectionsOf('AlterLogPointers')[0])).toBe(false);
});
