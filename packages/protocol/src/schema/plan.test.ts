/** Tests that an invalid message schema is rejected when its first codec is built. */
import { expect, test } from 'vitest';
import { int32, string, type Fields } from './field.ts';
import { planMessage } from './plan.ts';

function plan(fields: Fields, version = 1): () => unknown {
  return () => planMessage('Test', { versions: { min: 0, max: 1 }, flexibleSince: 1, fields }, version);
}

test('a field name must be an identifier, which prevents code injection', () => {
  expect(plan({ 'a; process.exit()': int32() })).toThrow(/invalid field name/);
  expect(plan({ 'a-b': int32() })).toThrow(/invalid field name/);
  expect(plan({ constructorName: int32() })).not.toThrow();
});

test('a duplicate tag within a struct is rejected', () => {
  expect(plan({ a: int32({ tag: 0 }), b: string({ tag: 0 }) })).toThrow(/tag 0 is used twice/);
});

test('a tagged field in a non-flexible version is rejected', () => {
  expect(plan({ a: int32({ tag: 0 }) }, 0)).toThrow(/tagged field a in non-flexible version 0/);
  expect(plan({ a: int32({ tag: 0, since: 1 }) }, 0)).not.toThrow();
});
