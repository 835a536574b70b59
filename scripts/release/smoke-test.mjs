// Tests the installed packages on any operating system. Copy this file into a project that has all four installed, and
// run `node --test smoke-test.mjs`.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Kafka } from '@tidelog/client';
import kafkajs from '@tidelog/kafkajs';
import { createCluster } from '@tidelog/testing';

await test('the test kit serves a schema registry', async (context) => {
  const cluster = await createCluster({ schemaRegistry: true });
  context.after(() => cluster.close());
  const response = await fetch(`${cluster.schemaRegistryUrl}/subjects/orders-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"string"' }),
  });
  assert.equal((await response.json()).id, 1);
});

for (const storage of ['memory', 'disk']) {
  await test(`every package works with a cluster whose storage is ${storage}`, async (context) => {
    const cluster = await createCluster({ brokers: 3, storage, topics: { orders: {} } });
    const kafka = new Kafka(cluster.bootstrap);
    context.after(() => kafka.close().finally(() => cluster.close()));

    const codecs = ['gzip', 'snappy', 'lz4', 'zstd'];
    for (const compression of codecs) await kafka.producer({ compression }).send('orders', { value: compression });
    await cluster.restart(1);

    const producer = new kafkajs.Kafka({ brokers: cluster.bootstrapBrokers }).producer();
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: 'kafkajs' }] });
    await producer.disconnect();

    const produce = ['produce', 'orders', 'cli', '--bootstrap-server', cluster.bootstrap];
    await promisify(execFile)(process.execPath, ['node_modules/tidelog/bin/tidelog.mjs', ...produce]);

    const values = [];
    const consumer = kafka.consumer({ group: 'smoke', topics: ['orders'], stopAtEnd: true });
    for await (const { value } of consumer) values.push(String(value));
    assert.deepEqual(values, [...codecs, 'kafkajs', 'cli']);
  });
}
