import { expect, test } from 'vitest';
import { z } from 'zod';
import { validatorOf } from './standard-schema.ts';
import { isSynchronousZod } from './zod-sync.ts';

const offline = (): Promise<never> => Promise.reject(new Error('offline'));
const awaiting: Record<string, z.ZodType> = {
  refine: z.string().refine(offline),
  superRefine: z.string().superRefine(offline),
  check: z.string().check(offline),
  format: z.email().refine(offline),
  transform: z.string().transform(offline),
  preprocess: z.preprocess(offline, z.string()),
  codec: z.codec(z.string(), z.string(), { decode: offline, encode: String }),
  custom: z.custom(offline),
  lazy: z.lazy(() => z.string().refine(offline)),
  property: z.string().check(z.property('length', z.number().refine(offline))),
};
const text = 'a@example.com';
const containers: Record<string, [(inner: z.ZodType) => z.ZodType, unknown]> = {
  itself: [(inner) => inner, text],
  object: [(inner) => z.object({ a: inner.optional() }), { a: text }],
  catchall: [(inner) => z.object({}).catchall(inner), { a: text }],
  array: [(inner) => z.array(inner.nullable()), [text]],
  tuple: [(inner) => z.tuple([z.number()], inner), [1, text]],
  record: [(inner) => z.record(z.string(), inner.default('')), { a: text }],
  union: [(inner) => z.union([z.number(), inner]), text],
  intersection: [(inner) => z.intersection(z.unknown(), inner), text],
};

test.each(Object.entries(awaiting))('a rejection in %s reaches the caller from every position', async (_, inner) => {
  for (const [name, [wrap, value]] of Object.entries(containers)) {
    expect(isSynchronousZod(wrap(inner)), name).toBe(false);
    await expect(validatorOf(wrap(inner))(value), name).rejects.toThrow('offline');
  }
});

test('a schema without functions is synchronous, even if it is recursive, and no default is generated for that', () => {
  let generated = 0;
  const tree = z.object({
    id: z
      .int()
      .min(0)
      .default(() => ++generated),
    email: z.email().max(100).optional(),
    get children() {
      return z.array(tree);
    },
  });
  expect(isSynchronousZod(tree)).toBe(true);
  expect(validatorOf(tree)({ children: [{ id: 7, children: [], extra: 1 }] })).toEqual({
    id: 1,
    children: [{ id: 7, children: [] }],
  });
});

test('a generic recursive schema, whose getter creates a new schema at every level, is validated', () => {
  let levels = 0;
  const treeOf = (item: z.ZodType): z.ZodType => {
    if (++levels > 5000) throw new Error('the schema is expanded endlessly');
    return z.object({
      item,
      get children() {
        return z.array(treeOf(item));
      },
    });
  };
  expect(isSynchronousZod(treeOf(z.string()))).toBe(false);
  const value = { item: 'a', children: [{ item: 'b', children: [] }] };
  expect(validatorOf(treeOf(z.string()))(value)).toEqual(value);
});
