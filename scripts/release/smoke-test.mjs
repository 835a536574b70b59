// Tests the installed packages on any operating system. Copy this file into a project that has all five installed, and
// run `node --test smoke-test.mjs`.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Kafka, topic } from '@tidelog/client';
import kafkajs from '@tidelog/kafkajs';
import { SchemaRegistry } from '@tidelog/schemas';
import { createCluster } from '@tidelog/testing';

const attempts = 20;

await test('the test kit serves a schema registry', async (context) => {
  const cluster = await createCluster({ schemaRegistry: true });
  context.after(() => cluster.close());
  const register = () =>
    fetch(`${cluster.schemaRegistryUrl}/subjects/orders-value/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema: '"string"' }),
    });
  let response = await register();
  // On a slow machine, requests time out while the registry creates and loads its topic.
  for (let attempt = 1; attempt < attempts && response.status >= 500; attempt++) response = await register();
  const body = await response.text();
  assert.equal(JSON.parse(body).id, 1, body);
});

for (const storage of ['memory', 'disk']) {
  await test(`both clients work with a cluster whose storage is ${storage}`, async (context) => {
    const cluster = await createCluster({ brokers: 3, storage, tieredStorage: true, topics: { orders: {} } });
    const kafka = new Kafka(cluster.bootstrap);
    context.after(() => kafka.close().finally(() => cluster.close()));

    const codecs = ['gzip', 'snappy', 'lz4', 'zstd'];
    for (const compression of codecs) await kafka.producer({ compression }).send('orders', { value: compression });
    await cluster.restart(1);

    const producer = new kafkajs.Kafka({ brokers: cluster.bootstrapBrokers }).producer();
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: 'kafkajs' }] });
    await producer.disconnect();

    const values = [];
    const consumer = kafka.consumer({ group: 'smoke', topics: ['orders'], stopAtEnd: true });
    for await (const { value } of consumer) values.push(String(value));
    assert.deepEqual(values, [...codecs, 'kafkajs']);
  });
}

await test('the tidelog command works, or names the version of Node.js that it requires', async (context) => {
  const cluster = await createCluster({ topics: { orders: {} } });
  context.after(() => cluster.close());
  const produce = ['produce', 'orders', 'cli', '--bootstrap-server', cluster.bootstrap];
  const produced = promisify(execFile)(process.execPath, ['node_modules/tidelog/bin/tidelog.mjs', ...produce]);
  if (Number.parseInt(process.versions.node, 10) < 26) {
    await assert.rejects(produced, { code: 1, stderr: /^tidelog requires Node.js 26\S* or later, but .*\n$/ });
    return;
  }
  await produced;
  assert.equal((await cluster.waitForRecords('orders'))[0].value, 'cli');
});

await test('the client skips only the record that a registry serde finds invalid', async (context) => {
  const cluster = await createCluster({ schemaRegistry: true, topics: { totals: {} } });
  const kafka = new Kafka(cluster.bootstrap);
  context.after(() => kafka.close().finally(() => cluster.close()));

  const registry = new SchemaRegistry({ url: cluster.schemaRegistryUrl, attempts });
  const totals = topic('totals', { value: registry.avro('long') });
  await kafka.producer().send('totals', { value: Buffer.from([0, 0x7f, 0, 0, 0, 0]) });
  await kafka.producer().send(totals, { value: 2n ** 63n - 1n });

  const values = [];
  const consumer = kafka.consumer({ topics: [totals], stopAtEnd: true, onInvalid: () => void values.push('invalid') });
  for await (const { value } of consumer) values.push(value);
  assert.deepEqual(values, ['invalid', 2n ** 63n - 1n]);
});

await test("the test kit's command keeps an argument with a space", async () => {
  const command = [process.execPath, '-p', 'process.argv[1]', 'two words'];
  const args = ['node_modules/@tidelog/testing/bin/tidelog-testing.cjs', '--', ...command];
  assert.equal((await promisify(execFile)(process.execPath, args)).stdout.trim(), 'two words');
});

await test('a topic on disk can be deleted and created with another case', async (context) => {
  const cluster = await createCluster({ storage: 'disk' });
  const kafka = new Kafka(cluster.bootstrap);
  context.after(() => kafka.close().finally(() => cluster.close()));

  for (const name of ['orders', 'Orders', 'ORDERS']) {
    await kafka.admin.createTopics({ [name]: {} });
    await kafka.producer().send(name, { value: name });
    await cluster.restart(1);
    assert.equal((await cluster.records(name)).length, 1);
    await kafka.admin.deleteTopics([name]);
  }
});
