/** Writes orders as Avro, with the kafkajs drop-in. Each line of standard input is an array of orders. */
import { createInterface } from 'node:readline';
import { connectDropIn, orderSerde, serve, type Order } from './environment.ts';

const topic = 'item-orders';
// The retries outlast a power cut, so that no order has an unknown outcome.
const producer = connectDropIn().producer({ retry: { retries: 20 } });
await producer.connect();

async function place(orders: readonly Order[]): Promise<void> {
  const messages = [];
  for (const order of orders) {
    messages.push({ key: order.item, value: await orderSerde.serialize(order, { topic, part: 'value' }) });
  }
  await producer.send({ topic, messages });
}

const terminated = serve();
const sends = [];
for await (const line of createInterface(process.stdin)) sends.push(place(JSON.parse(line) as Order[]));
await Promise.all([terminated, ...sends]);
await producer.disconnect();
