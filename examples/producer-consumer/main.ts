import { json, Kafka, string, topic } from '@tidelog/client';

interface Order {
  readonly item: string;
  readonly quantity: number;
}

const orders = topic('orders', { key: string, value: json<Order>() });

await using kafka = new Kafka(process.env['KAFKA_BOOTSTRAP_SERVERS'] ?? 'localhost:9092');

await kafka.producer().send(orders, [
  { key: 'alice', value: { item: 'pizza', quantity: 2 } },
  { key: 'bob', value: { item: 'soup', quantity: 0 } },
  { key: 'alice', value: { item: 'salad', quantity: 1 } },
]);

// Without stopAtEnd, the consumer would keep waiting for new orders.
const kitchen = kafka.consumer({ group: 'kitchen', topics: [orders], stopAtEnd: true });
await kitchen.run(
  ({ key, value }) => {
    if (value.quantity < 1) throw new Error(`invalid quantity ${value.quantity}`);
    console.log(`cooking ${value.quantity} x ${value.item} for ${key}`);
  },
  { attempts: 3, deadLetter: 'orders.failed' },
);

for await (const { key, value } of kafka.consumer({ topics: ['orders.failed'], stopAtEnd: true })) {
  console.log(`dead letter from ${String(key)}: ${String(value)}`);
}
