/**
 * Uses a single-node service like an application: it writes a record, optionally in a transaction, and reads it in a
 * consumer group. compose-start.ts bundles this program and runs it inside the service's container.
 *
 *    node - <host:port> <transaction | plain>
 */
import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { Kafka } from '@tidelog/client';

const [address = '', mode] = process.argv.slice(2);
const [host, port] = address.split(':');

// A service can advertise an address that exists only outside its container.
const kafka = new Kafka({ brokers: address, openStream: (_, onOpen) => connect(Number(port), host, onOpen) });
const record = { value: 'pizza' };
await kafka.admin.createTopics({ orders: {} });
if (mode === 'transaction') {
  await kafka.producer({ transactionalId: 'shop' }).transaction((transaction) => transaction.send('orders', record));
} else await kafka.producer().send('orders', record);
const values: string[] = [];
const consumer = kafka.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true });
for await (const { value } of consumer) values.push(String(value));
await consumer.close();
assert.deepEqual(values, [record.value]);
assert.ok((await kafka.admin.committedOffsets('billing'))['orders'], 'the group has committed no offset');
await kafka.close();
