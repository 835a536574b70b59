/** Prices and counts the orders exactly once, with the transform of the stateful processing example. */
import { string, topic, type Serde } from '@tidelog/client';
import { countSales, prices, type Order } from '../../../../../examples/stateful-processing/sales.ts';
import { connect, environment, orderSerde, serve } from './environment.ts';

const value: Serde<Order> = orderSerde;
await using kafka = connect();
const priceTable = await kafka.table(prices);
const producer = kafka.producer({ transactionalId: environment.instance });
const consumer = kafka.consumer({ group: 'sales', topics: [topic('item-orders', { key: string, value })] });
void serve().then(() => consumer.stop());
await countSales(consumer, producer, priceTable);
