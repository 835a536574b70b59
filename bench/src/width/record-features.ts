/** The features of the width benchmark whose work grows with the number of records. */
import { setTimeout as sleep } from 'node:timers/promises';
import { double, json, string, topic, type Kafka, type Serde, type TypedTopic } from '@tidelog/client';
import { Kafka as DropIn, logLevel } from '@tidelog/kafkajs';
import { SchemaRegistry } from '@tidelog/schemas';
import { createCluster } from '@tidelog/testing';
import type { Feature, LibraryStep, Site, Step } from './feature.ts';
import { checkCount, chunksOf, orderLines, orders, orderSchema, registeredSchemas, type Order } from './inputs.ts';

type OrderTopic = TypedTopic<string, Order>;

async function sendOrders(kafka: Kafka, target: OrderTopic, size: number): Promise<void> {
  await using producer = kafka.producer();
  for (const value of orders(size))
    if (!producer.enqueue(target, { key: `order-${value.id}`, value })) await producer.ready();
}

async function consumeAll(kafka: Kafka, source: TypedTopic<unknown, unknown>, size: number): Promise<void> {
  let seen = 0;
  await using consumer = kafka.consumer({ topics: [source], from: 'earliest', stopAtEnd: true });
  await consumer.run(() => void seen++);
  checkCount(seen, size);
}

function sendAndConsume(name: string, serdeOf: (site: Site) => Serde<Order>): LibraryStep[] {
  const topicOf = (site: Site): OrderTopic => topic(name.replaceAll(/\W/g, ''), { key: string, value: serdeOf(site) });
  return [
    { name: `enqueue with ${name}`, run: (kafka, site) => sendOrders(kafka, topicOf(site), site.size) },
    { name: `run with ${name}`, run: (kafka, site) => consumeAll(kafka, topicOf(site), site.size) },
  ];
}

const createOrders: LibraryStep = {
  name: 'createTopics',
  run: ({ admin }) => admin.createTopics({ orders: { partitions: 3 }, copy: { partitions: 3 } }),
};

const records: Feature = {
  name: 'records',
  size: 50_000,
  steps: [
    createOrders,
    { command: 'produce orders', input: orderLines },
    { command: 'consume orders --exit' },
    { command: 'consume orders --exit --json' },
    { command: 'consume orders --exit --group readers' },
    { command: 'consume orders --exit --contains customer-9972' },
    { command: 'consume orders --exit --filter value.total>999' },
    { route: 'topics/orders/records?text=absent' },
    { command: 'topics replay orders --to copy --yes' },
    {
      command: 'produce copy --json-lines',
      input: (size) => orders(size).map((value) => JSON.stringify({ key: value.customer, value })),
    },
    ...sendAndConsume('json()', () => json<Order>()),
    ...sendAndConsume('json(zod)', () => json(orderSchema)),
  ],
};

function schemaSteps([schemaType, schema]: [keyof typeof registeredSchemas, string]): Step[] {
  const name = schemaType.toLowerCase();
  const register = ({ registryUrl }: Site) =>
    new SchemaRegistry(registryUrl).register(`${name}-value`, { schemaType, schema });
  return [
    { name: `register ${name}`, run: (_, site) => register(site) },
    { command: `produce ${name} --value-schema`, input: orderLines },
    { command: `consume ${name} --value-schema --exit` },
  ];
}

const schemas: Feature = {
  name: 'schemas',
  size: 20_000,
  steps: [
    ...(Object.entries(registeredSchemas) as Parameters<typeof schemaSteps>[0][]).flatMap(schemaSteps),
    ...sendAndConsume('registry.json', ({ registryUrl }) => new SchemaRegistry(registryUrl).json(orderSchema)),
    ...sendAndConsume(
      'registry.avro',
      ({ registryUrl }) => new SchemaRegistry(registryUrl).avro(registeredSchemas.AVRO) as Serde<Order>,
    ),
  ],
};

const keyedOrders = topic('orders', { key: string, value: json<Order>() });

async function addUpTotals(kafka: Kafka, { size }: Site): Promise<void> {
  let seen = 0;
  await using producer = kafka.producer({ transactionalId: 'totals' });
  await using consumer = kafka.consumer({ group: 'totals', topics: [keyedOrders], from: 'earliest', stopAtEnd: true });
  await consumer.transform(
    producer,
    (batch, _, state) => {
      for (const { key, value } of batch) {
        state.set(key, (state.get(key) ?? 0) + value.total);
        seen++;
      }
    },
    { state: topic('totals', { key: string, value: double }) },
  );
  checkCount(seen, size);
}

const tables: Feature = {
  name: 'tables',
  size: 30_000,
  steps: [
    {
      name: 'fill a compacted topic',
      async run(kafka, { size }) {
        await kafka.admin.createTopics({ orders: { config: { 'cleanup.policy': 'compact' } } });
        await sendOrders(kafka, keyedOrders, size);
      },
    },
    { name: 'load a table', run: async (kafka, { size }) => checkCount((await kafka.table(keyedOrders)).size, size) },
    { name: 'transform with state', run: addUpTotals },
  ],
};

async function sendWithDropIn(_: Kafka, { bootstrap, size }: Site): Promise<void> {
  const producer = new DropIn({ brokers: [bootstrap], logLevel: logLevel.ERROR }).producer();
  await producer.connect();
  const messages = orders(size).map((order) => ({ key: order.customer, value: JSON.stringify(order) }));
  for (const chunk of chunksOf(messages, 1000)) await producer.send({ topic: 'orders', messages: chunk });
}

async function consumeWithDropIn(_: Kafka, { bootstrap, size }: Site): Promise<void> {
  const consumer = new DropIn({ brokers: [bootstrap], logLevel: logLevel.ERROR }).consumer({ groupId: 'drop-in' });
  const done = Promise.withResolvers<void>();
  let left = size;
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({ eachMessage: () => Promise.resolve(--left === 0 ? done.resolve() : undefined) });
  await done.promise;
}

async function useTestKit(_: Kafka, { size }: Site): Promise<void> {
  await using cluster = await createCluster({ topics: { orders: { partitions: 3 } } });
  const all = Array.from(orders(size), (value) => ({ key: value.customer, value }));
  await cluster.produce('orders', all);
  checkCount((await cluster.records('orders', { format: 'json' })).length, size);
}

const libraries: Feature = {
  name: 'other libraries',
  size: 20_000,
  steps: [
    createOrders,
    { name: 'send with the drop-in', run: sendWithDropIn },
    { name: 'eachMessage with the drop-in', run: consumeWithDropIn },
    { name: 'produce and records with the test kit', run: useTestKit },
  ],
};

const backup: Feature = {
  name: 'backup',
  size: 50_000,
  hasBucket: true,
  steps: [
    createOrders,
    { command: 'produce orders', input: orderLines },
    // The broker uploads new records every five seconds.
    { name: 'upload', run: () => sleep(12_000) },
    { command: 'backup restore-topic orders --as restored' },
    { name: 'consume the restored topic', run: (kafka, { size }) => consumeAll(kafka, topic('restored'), size) },
  ],
};

export const recordFeatures: readonly Feature[] = [records, schemas, tables, libraries, backup];
