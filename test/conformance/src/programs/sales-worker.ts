/** Runs the stateful example's processor until it is killed or fails. Usage: sales-worker.ts BOOTSTRAP NAME */
import { Kafka } from '@tidelog/client';
import { countSales, orders, prices } from '../../../../examples/stateful-processing/sales.ts';

const [brokers = '', transactionalId] = process.argv.slice(2);
const kafka = new Kafka(brokers);
const producer = kafka.producer({ transactionalId, transactionTimeoutMs: 10_000 });
await countSales(kafka.consumer({ group: 'sales', topics: [orders] }), producer, await kafka.table(prices));
