import { SchemaRegistry, SchemaType } from '@kafkajs/confluent-schema-registry';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

const avro = (name: string) => ({
  type: SchemaType.AVRO as const,
  schema: JSON.stringify({ type: 'record', name, namespace: 'shop', fields: [{ name: 'item', type: 'string' }] }),
});

test('@kafkajs/confluent-schema-registry works with the test kit, and its cached IDs survive a reset', async () => {
  await using cluster = await createCluster({ schemaRegistry: true });
  const host = cluster.schemaRegistryUrl;
  const writer = new SchemaRegistry({ host });
  const { id } = await writer.register(avro('Order'));
  expect(await new SchemaRegistry({ host }).getLatestSchemaId('shop.Order')).toBe(id);

  for (const name of ['Payment', 'Refund']) {
    cluster.kill(1);
    await cluster.reset();
    expect(await (await fetch(`${host}/subjects`)).json()).toEqual([]);
    const reader = new SchemaRegistry({ host });
    expect(await reader.decode(await writer.encode(id, { item: 'pizza' }))).toEqual({ item: 'pizza' });
    expect(await reader.register(avro(name))).toMatchObject({ id: name === 'Payment' ? id + 1 : id + 2 });
  }
  expect(await new SchemaRegistry({ host }).register(avro('Order'))).toMatchObject({ id });
});
