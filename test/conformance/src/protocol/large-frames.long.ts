/** Tests frames above 100 MiB, which is the default of `socket.request.max.bytes`. */
import { Kafka } from '@tidelog/client';
import { createNodeWorld, silentLogger } from '@tidelog/base';
import { Connection } from '@tidelog/net';
import { DeleteTopics, ErrorCode } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

test('a batch larger than 100 MiB is replicated if the size limits allow it', async () => {
  const maxBytes = 200 * 1024 * 1024;
  await using cluster = await createCluster({
    brokers: 2,
    settings: { 'socket.request.max.bytes': maxBytes, 'message.max.bytes': maxBytes },
  });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ large: { assignment: [[1, 2]], config: { 'min.insync.replicas': 2 } } });
  const sent = kafka.producer({ maxRequestBytes: maxBytes }).send('large', { value: Buffer.alloc(101 * 1024 * 1024) });
  expect(await sent).toMatchObject({ offset: 0 });
});

test('a controller response larger than 100 MiB is returned for a forwarded request', async () => {
  const maxBytes = 200 * 1024 * 1024;
  const settings = { 'socket.request.max.bytes': maxBytes, 'socket.request.max.elements': 1_000_000 };
  await using cluster = await createCluster({ brokers: 1, settings });
  const [host = '', port] = cluster.bootstrap.split(':');
  const options = { world: createNodeWorld(), logger: silentLogger, clientId: 'c', maxResponseBytes: maxBytes };
  const connection = new Connection({ ...options, host, port: Number(port) });
  const topicNames = Array.from({ length: 3300 }, (_, i) => String(i).padEnd(32_000, 'x'));
  const pending = connection.send(DeleteTopics, { topicNames, timeoutMs: 1000 }, { version: 4, timeoutMs: 100_000 });
  const { responses } = await pending.finally(() => connection.close());
  expect(responses[0]?.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
});
