import { runInNewContext } from 'node:vm';
import { expect, expectTypeOf, test } from 'vitest';
import { z } from 'zod';
import type { MessageOf } from '../consumer/options.ts';
import { Kafka } from '../kafka.ts';
import type { RecordFor } from '../producer/record.ts';
import type { Queue } from '../queue/queue.ts';
import { json, nullable, type Serde } from './serde.ts';
import { topic } from './topic.ts';

const context = { topic: 'orders', part: 'value' } as const;
const order = z.object({ amount: z.number().positive(), at: z.coerce.date() });
const valid = { amount: 1, at: new Date(0) };

test('a Standard Schema types a topic and validates in both directions', async () => {
  const { value: serde } = topic('orders', { value: order });
  expectTypeOf(serde).toEqualTypeOf<Serde<{ amount: number; at: Date }, { amount: number; at: unknown }>>();
  expect(serde.deserialize(await serde.serialize(valid, context), context)).toEqual(valid);
  expect(() => serde.serialize({ ...valid, amount: -1 }, context)).toThrow('does not match the schema: amount: ');
  expect(() => serde.deserialize(Buffer.from('{}'), context)).toThrow('does not match the schema');
});

test('an asynchronous schema rejects an invalid value', async () => {
  const serde = json(z.number().refine((value) => Promise.resolve(value > 0)));
  expect(String(await serde.serialize(1, context))).toBe('1');
  await expect(serde.serialize(-1, context)).rejects.toThrow('does not match the schema');
});

test('an asynchronous check that rejects is a temporary failure, and leaves no rejection unhandled', async () => {
  const outage = new Error('the service is down');
  let calls = 0;
  const serde = json(z.object({ user: z.string().refine(() => (calls++, Promise.reject(outage))) }));
  await expect(serde.deserialize(Buffer.from('{"user":"ann"}'), context)).rejects.toBe(outage);
  // Each further call would return a promise that nothing awaits.
  expect(calls).toBe(1);
});

test.each<[string, unknown]>([
  ['is absent', undefined],
  ['throws', () => expect.unreachable()],
  ['returns nothing', () => undefined],
  ['returns its value under another name', () => ({ output: 1, issues: [] })],
  ['resolves to another shape', () => Promise.resolve({ ok: true })],
])("a Zod schema still validates if Zod's internal function %s", async (_, run) => {
  const schema = z.number();
  const changed = {
    '~standard': schema['~standard'],
    safeParseAsync: (value: unknown) => schema.safeParseAsync(value),
  };
  const serde = json(Object.assign(changed, { _zod: { version: schema._zod.version, run } }));
  const read = async (text: string) => await serde.deserialize(Buffer.from(text), context);
  expect(await read('1')).toBe(1);
  await expect(read('"1"')).rejects.toThrow('does not match the schema');
});

test('a validator may return the promises of another realm', async () => {
  const foreign = runInNewContext('Promise') as PromiseConstructor;
  const validate = () => foreign.resolve({ issues: [{ message: 'too small' }] });
  const serdes = [json({ '~standard': { version: 1, validate } }), json(() => foreign.reject(new Error('too small')))];
  for (const serde of serdes) await expect(serde.serialize(1, context)).rejects.toThrow('too small');
});

test('a validation function checks the JSON that the producer would write', () => {
  const serde = json((value) => z.object({ at: z.date() }).parse(value));
  // JSON turns the date into a string, which no consumer would accept.
  expect(() => serde.serialize({ at: new Date(0) }, context)).toThrow('expected date');
});

test("producers and queues take a schema's input type, and consumers receive its output type", async () => {
  const value = z.string().transform((text) => text.length);
  const lengths = topic('lengths', { key: nullable(json(value)), value });
  expectTypeOf<RecordFor<typeof lengths>['key']>().toEqualTypeOf<string | null | undefined>();
  expectTypeOf<RecordFor<typeof lengths>['value']>().toEqualTypeOf<string>();
  expectTypeOf<MessageOf<typeof lengths>['value']>().toEqualTypeOf<number>();
  expect(lengths.value.deserialize(await lengths.value.serialize('abc', context), context)).toBe(3);
  await using kafka = new Kafka('localhost:9092');
  expectTypeOf(kafka.queue('lengths', { value })).toEqualTypeOf<Queue<number, string>>();
});
