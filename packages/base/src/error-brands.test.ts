import { expect, test } from 'vitest';
import { brandErrorClasses } from './error-brands.ts';

function loadCopy() {
  class Base extends Error {}
  class Derived extends Base {}
  brandErrorClasses({ TestBase: Base, TestDerived: Derived });
  return { Base, Derived };
}

const one = loadCopy();
const other = loadCopy();

test('an error is an instance of its class and its superclass in another copy, but not of a subclass', () => {
  expect(new one.Derived() instanceof other.Derived).toBe(true);
  expect(new one.Derived() instanceof other.Base).toBe(true);
  expect(new one.Base() instanceof other.Derived).toBe(false);
});

test("an application's subclass matches only its own instances", () => {
  class Own extends one.Base {}
  expect(new Own() instanceof other.Base).toBe(true);
  expect(new Own() instanceof Own).toBe(true);
  expect(new one.Base() instanceof Own).toBe(false);
});

test('other values do not match, even if they have the same name', () => {
  const values: unknown[] = [null, undefined, 'TestBase', 1, Object.assign(new Error('a'), { name: 'TestBase' })];
  expect(values.filter((value) => value instanceof one.Base)).toEqual([]);
});
