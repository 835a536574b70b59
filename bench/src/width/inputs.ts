/** The seeded inputs of the width benchmark. */
import { SeededRandom } from '@tidelog/base';
import { z } from 'zod';

export const orderSchema = z.object({
  id: z.int(),
  customer: z.string(),
  item: z.string(),
  total: z.number(),
  paid: z.boolean(),
  tags: z.array(z.string()),
});
export type Order = z.infer<typeof orderSchema>;

export const registeredSchemas = {
  AVRO: JSON.stringify({
    type: 'record',
    name: 'Order',
    fields: [
      { name: 'id', type: 'int' },
      { name: 'customer', type: 'string' },
      { name: 'item', type: 'string' },
      { name: 'total', type: 'double' },
      { name: 'paid', type: 'boolean' },
      { name: 'tags', type: { type: 'array', items: 'string' } },
    ],
  }),
  PROTOBUF: `syntax = "proto3"; message Order {
    int32 id = 1; string customer = 2; string item = 3; double total = 4; bool paid = 5; repeated string tags = 6; }`,
  JSON: JSON.stringify(z.toJSONSchema(orderSchema, { target: 'draft-07' })),
};

const items = ['pizza', 'salad', 'soup', 'crème brûlée', 'noodles'];
const tags = ['web', 'eu', 'gift', 'express'];

export function* orders(count: number): Generator<Order, void, undefined> {
  const random = new SeededRandom(1);
  for (let id = 0; id < count; id++) {
    yield {
      id,
      customer: `customer-${random.below(10_000)}`,
      item: items[random.below(items.length)] as string,
      total: random.below(100_000) / 100,
      paid: random.next() < 0.5,
      tags: tags.slice(random.below(tags.length)),
    };
  }
}

export function orderLines(count: number): Iterable<string> {
  return orders(count).map((order) => JSON.stringify(order));
}

export function names(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}-${index}`);
}

export function* chunksOf<T>(all: Iterable<T>, length: number): Generator<T[], void, undefined> {
  const rest = Array.from(all);
  for (let at = 0; at < rest.length; at += length) yield rest.slice(at, at + length);
}

/** Runs `step` for each item, a few at a time. */
export async function inParallel<T>(all: Iterable<T>, step: (item: T) => Promise<unknown>): Promise<void> {
  const rest = Iterator.from(all);
  const work = async (): Promise<void> => {
    for (const item of rest) await step(item);
  };
  await Promise.all(Array.from({ length: 20 }, work));
}

/** Throws if a step has not done all of its work, so that a failure cannot pass for a good result. */
export function checkCount(seen: number, expected: number): void {
  if (seen !== expected) throw new Error(`expected ${expected} items, got ${seen}`);
}
