import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { bytes, double, int32, int64, json, string, type Serde } from './serde.ts';
import type { StandardSchema } from './standard-schema.ts';

const context = { topic: 't', part: 'value' } as const;
const keyContext = { topic: 't', part: 'key' } as const;
const seeded = { seed: 1, numRuns: 300 };
const id = 1234567890123456789n;

type AnySerde = Serde<unknown, never>;
const write = async (serde: AnySerde, value: unknown): Promise<string> =>
  String(await serde.serialize(value as never, context));
const read = async (serde: AnySerde, text: string): Promise<unknown> =>
  await serde.deserialize(Buffer.from(text), context);
const roundTrip = async (serde: AnySerde, value: unknown): Promise<unknown> => read(serde, await write(serde, value));

/** A validator without a JSON Schema, like one of Valibot. */
function opaque(schema: z.ZodType): StandardSchema<unknown> {
  return { '~standard': { version: 1, validate: schema['~standard'].validate } };
}

describe('a generated value returns equal, or the write fails', () => {
  const largeBigint = fc.bigInt().filter((value) => !Number.isSafeInteger(Number(value)));
  const { tree } = fc.letrec((tie) => ({
    tree: fc.oneof(
      { maxDepth: 3 },
      fc.oneof(fc.double(), fc.integer(), largeBigint, fc.string({ unit: 'binary' }), fc.boolean(), fc.constant(null)),
      fc.bigInt({ min: 2n ** 53n, max: 2n ** 70n }).map(Number),
      fc.array(tie('tree'), { maxLength: 4 }),
      fc.dictionary(fc.string(), tie('tree'), { maxKeys: 4, noNullPrototype: true }),
    ),
  }));
  const isFinite = (value: unknown): boolean =>
    typeof value === 'object' && value !== null
      ? Object.values(value).every(isFinite)
      : typeof value !== 'number' || Number.isFinite(value);
  const order = z.object({ id: z.bigint(), at: z.date(), total: z.number(), tags: z.array(z.string()) });
  const orders = fc.record(
    { id: fc.bigInt(), at: fc.date({ noInvalidDate: true }), total: fc.double(), tags: fc.array(fc.string()) },
    { noNullPrototype: true },
  );

  test.for<[string, AnySerde, fc.Arbitrary<unknown>, (value: unknown) => boolean]>([
    ['json()', json(), tree, isFinite],
    ['json(function)', json((value) => value), tree, isFinite],
    ['json(z.unknown())', json(z.unknown()), tree, isFinite],
    ['json(z.object())', json(order), orders, isFinite],
    ['string', string, fc.string({ unit: 'binary' }), () => true],
    ['bytes', bytes, fc.uint8Array().map((array) => Buffer.from(array)), () => true],
    ['double', double, fc.oneof(fc.double(), fc.string(), fc.constant(null)), (value) => typeof value === 'number'],
    ['int32', int32, fc.oneof(fc.integer(), fc.double({ min: 1 })), (value) => value === (Number(value) | 0)],
    ['int64', int64, fc.bigInt(-(2n ** 64n), 2n ** 64n), (value) => value === BigInt.asIntN(64, value as bigint)],
  ])('%s', async ([, serde, values, isValid]) => {
    const property = fc.asyncProperty(values, async (value) => {
      const written = (async () => await serde.serialize(value as never, context))();
      const outcome = await written.then(
        (data) => serde.deserialize(data, context),
        () => 'failed',
      );
      expect(outcome).toEqual(isValid(value) ? value : 'failed');
    });
    await fc.assert(property, seeded);
  });
});

test('a key has the bytes of JSON.stringify', async () => {
  const schema = z.object({ data: z.unknown(), region: z.string().default('eu') });
  const values = fc.anything({ withDate: true, withMap: true, withSet: true, withSparseArray: true });
  const property = fc.asyncProperty(values, async (value) => {
    const key = { extra: 1, data: [value] };
    for (const serde of [json(), json(schema)] as AnySerde[])
      expect(String(await serde.serialize(key as never, keyContext))).toBe(JSON.stringify(key));
  });
  await fc.assert(property, seeded);
  expect(String(await json().serialize({ id }, keyContext))).toBe(`{"id":${id}}`);
});

test.for([NaN, -Infinity, new Set([1]), new Map(), /a/, new Error('a'), new Date(NaN), undefined, Symbol(), () => 1])(
  '%s is rejected with its path',
  async (value) => {
    for (const serde of [json(), json(z.unknown())])
      await expect(write(serde, { a: { b: [1, value] } })).rejects.toThrow('Invalid a.b.1: JSON cannot represent');
  },
);

test('an instance that has only private fields is rejected, and one without any state is not', async () => {
  class Money {
    readonly #cents = 5;
    get cents(): number {
      return this.#cents;
    }
  }
  class Price extends Money {}
  class Ping {
    describe(): string {
      return 'ping';
    }
  }
  for (const price of [new Money(), new Price()])
    await expect(write(json(), { price })).rejects.toThrow('Invalid price: JSON cannot represent');
  expect(await write(json(), [new Ping(), {}, Object.create(null)])).toBe('[{},{},{}]');
});

test('a value that would overflow the stack is rejected', async () => {
  const deep: unknown = JSON.parse('['.repeat(100_000) + ']'.repeat(100_000));
  await expect(write(json(), deep)).rejects.toThrow('nested too deeply');
});

test('a number that the validator expects is never a bigint, and keeps its digits', async () => {
  const schema = z.object({ total: z.number() });
  for (const serde of [json(schema), json(opaque(schema)), json((value) => schema.parse(value))]) {
    expect(await read(serde, `{"total":${id}}`)).toStrictEqual({ total: Number(id) });
    expect(await write(serde, { total: 1e19 })).toBe('{"total":10000000000000000000}');
    await expect(write(serde, { total: id })).rejects.toThrow('Invalid total: a consumer would round this bigint');
  }
});

test.for<[string, AnySerde, unknown]>([
  ['renames it', json(z.object({ id: z.number() }).transform((order) => ({ key: order.id }))), { id }],
  ['converts it', json(z.object({ id: z.number().transform(String) })), { id }],
  ['has no JSON Schema', json(opaque(z.object({ id: z.number().transform(String) }))), { id }],
  ['receives it from toJSON', json(z.object({ id: z.number() })), { toJSON: () => ({ id }) }],
])('a bigint is not rounded for a validator that %s', async ([, serde, value]) => {
  await expect(write(serde, value)).rejects.toThrow('Invalid id: a consumer would round this bigint');
});

test('a union of number and bigint receives a bigint only for a large integer', async () => {
  for (const number of [z.number(), z.number().positive(), z.number().nullable()]) {
    const serde = json(z.union([number, z.bigint()]).array());
    expect(await roundTrip(serde, [1, id, 1e19])).toStrictEqual([1, id, 1e19]);
  }
  expect(await roundTrip(json(z.int().or(z.bigint()).array()), [1, id])).toStrictEqual([1, id]);
});

test('a union receives a bigint for a small integer that its number rejects', async () => {
  expect(await roundTrip(json(z.literal(-1).or(z.bigint())), 7n)).toBe(7n);
});

test('half of an emoji is rejected as a string value, but keeps its bytes as a key', async () => {
  const half = '🍕'.slice(0, 1);
  await expect(write(string, half)).rejects.toThrow('lone surrogate');
  expect(string.serialize(half, keyContext)).toEqual(Buffer.from(half));
});

test('a preprocessing step still receives the string that it needs', async () => {
  const serde = json(z.preprocess((value) => (typeof value === 'string' ? new Date(value) : null), z.date()));
  expect(await roundTrip(serde, new Date(1))).toEqual(new Date(1));
});

test("the application's toJSON for bigints applies, unless the schema expects a bigint", async () => {
  Reflect.set(BigInt.prototype, 'toJSON', function (this: bigint) {
    return String(this);
  });
  onTestFinished(() => void Reflect.deleteProperty(BigInt.prototype, 'toJSON'));
  expect(await write(json(), id)).toBe(`"${id}"`);
  expect(await roundTrip(json(z.bigint()), id)).toBe(id);
});

const user = z.object({ name: z.string() });
const row = { name: 'ann', passwordHash: 'secret' };
const withStamp = (value: object): object => ({ ...value, stamp: Math.random() });
const nested = z.object({
  name: z.string(),
  get friends() {
    return z.array(nested).optional();
  },
});

test.for<[string, StandardSchema<unknown>, unknown, unknown]>([
  ['an object', user, row, { name: 'ann' }],
  ['a field that JSON cannot represent', user, { ...row, roles: new Set() }, { name: 'ann' }],
  ['a row with toJSON', user, { toJSON: () => row }, { name: 'ann' }],
  ['a schema without a JSON Schema', opaque(user), row, { name: 'ann' }],
  ['an asynchronous schema', user.refine(() => Promise.resolve(true)), row, { name: 'ann' }],
  ['a record of arrays', z.record(z.string(), user.nullable().array()), { a: [row] }, { a: [{ name: 'ann' }] }],
  ['a recursive schema', nested, { ...row, friends: [row] }, { name: 'ann', friends: [{ name: 'ann' }] }],
  ['a union', z.union([user, z.object({ passwordHash: z.string() })]), row, { name: 'ann' }],
  [
    'a discriminated union with a transform',
    z
      .discriminatedUnion('kind', [
        user.extend({ kind: z.literal('profile') }),
        z.object({ kind: z.literal('reset'), passwordHash: z.string() }),
      ])
      .transform((event) => ({ event })),
    { ...row, kind: 'profile' },
    { name: 'ann', kind: 'profile' },
  ],
  ['an intersection', user.and(z.object({ age: z.number() })), { ...row, age: 1 }, { name: 'ann', age: 1 }],
  ['a transform of a field', z.object({ name: z.string().transform((name) => `${name}!`) }), row, { name: 'ann' }],
  ['a transform that renames', user.transform(({ name }) => ({ login: name })), row, { name: 'ann' }],
  ['a transform that generates', user.transform(withStamp), row, { name: 'ann' }],
  ['a transform that outputs it', user.transform((one) => ({ ...one, passwordHash: '' })), row, { name: 'ann' }],
  ['an overwrite that outputs it', user.overwrite((one) => ({ ...one, passwordHash: '' })), row, { name: 'ann' }],
  ['a preprocessing step', z.preprocess((value) => value, user), row, { name: 'ann' }],
  ['a loose object', user.loose(), row, row],
  ['an intersection with a loose object', user.and(z.looseObject({})), row, row],
  ['an intersection with a record', user.and(z.record(z.string(), z.string())), row, row],
  ['an unknown field', z.object({ data: z.unknown() }), { data: row }, { data: row }],
  [
    'a preprocessing step that reads another field',
    z.preprocess((value: typeof row) => ({ name: value.passwordHash }), user).transform(({ name }) => name),
    row,
    row,
  ],
])('only the fields that the schema uses are written: %s', async ([, schema, value, expected]) => {
  expect(JSON.parse(await write(json(schema), value))).toEqual(expected);
});

test('a strict object still rejects an undeclared field', async () => {
  await expect(write(json(user.strict()), row)).rejects.toThrow('passwordHash');
});

test('a generated default is fixed when it is sent, and a transform takes effect once', async () => {
  const schema = z.object({
    id: z.uuid().default(() => crypto.randomUUID()),
    at: z.date().default(() => new Date()),
    version: z.bigint().default(1n),
    cents: z.number().transform((dollars) => dollars * 100),
    retries: z.string().default('3').transform(Number),
  });
  const serde = json(schema);
  const text = await write(serde, { cents: 5, passwordHash: 'secret' });
  const first = await read(serde, text);
  expect(first).toMatchObject({ cents: 500, retries: 3, version: 1n });
  expect(await read(serde, text)).toEqual(first);
  expect(text).not.toContain('secret');
});

test('a default that its own schema would reject is left to the consumer', async () => {
  const serde = json(user.extend({ note: z.string().min(1).default('') }));
  expect(await write(serde, row)).toBe('{"name":"ann"}');
});

test('a generated default is fixed although other defaults are invalid', async () => {
  const schema = z.object({
    id: z.uuid().default(() => crypto.randomUUID()),
    email: z.email().default(''),
    site: z.url().default(''),
  });
  for (const serde of [json(schema), json(opaque(schema)), json(schema.refine(() => Promise.resolve(true)))])
    expect(await write(serde, row)).toMatch(/^\{"id":"[\w-]{36}"\}$/);
});

test('an asynchronous schema that removes a field accepts a large number', async () => {
  const serde = json(user.extend({ nanos: z.number() }).refine(() => Promise.resolve(true)));
  expect(await roundTrip(serde, { ...row, nanos: 1e19 })).toStrictEqual({ name: 'ann', nanos: 1e19 });
});

test('an asynchronous write has the value from the time of the call', async () => {
  const value = { name: 'ann' };
  const written = write(json(user.extend({ age: z.number().default(1) }).refine(() => Promise.resolve(true))), value);
  value.name = 'bob';
  expect(await written).toBe('{"name":"ann","age":1}');
});
