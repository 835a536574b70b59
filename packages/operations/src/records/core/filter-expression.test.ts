import { expect, test } from 'vitest';
import { evaluate, parseFilter } from './filter-expression.ts';

const order = String.raw` { "note": "a \"}] ,\\", "nested": {"total": 1}, "total" : 120.50, "id": 9007199254740993,
  "zip": "01234", "paid": true, "coupon": null, "a.b": {"\u00e9": 1}, "at": "2026-03-01T10:00:00Z", "none": [],
  "items": [{"name": "Pizza", "tags": ["hot"]}, {"name": "Tea", "tags": []}] }`;

function matches(filter: string, value: string | null = order): boolean {
  const headers = (name: string): string[] => (name === 'app.trace-id' ? ['a', '7'] : []);
  const record = { key: () => 'k-1', value: () => value ?? undefined, headers };
  return parseFilter(filter).some((all) => all.every((condition) => evaluate(condition, record) === true));
}

test.each([
  'value.total = 120.5',
  'value.total>99 and value.total<=120.5',
  'value.nested.total == 1',
  'value.id = 9007199254740993',
  'value.zip = "01234"',
  'value.paid = true AND value.coupon = null',
  'value["a.b"].é = 1',
  'value.at >= 2026-03-01 and value.at < 2026-03-02',
  'value.items[1].name = Tea',
  'value.items[*].name contains piz',
  'value.items[*].tags[*] = hot',
  String.raw`value.note = "a \"}] ,\\"`,
  'value.unknown missing and value.unknown != 1',
  'value.total < 0 and key = x or key = k-1',
  'header.app.trace-id = a and header["app.trace-id"] > 6',
  'header.other missing',
  'value contains TEA',
])('%s matches', (filter) => expect(matches(filter)).toBe(true));

test.each([
  'value.total = 1',
  'value.total > 120.5',
  'value.id = 9007199254740992',
  'value.zip = "1234"',
  'value.note > 5',
  'value.items[0].name = Tea',
  'value.items[*].name != Tea',
  'value.none[*] exists',
  'value.total.cents exists',
  'value.constructor exists or value.__proto__ exists',
  'key = k-1 and value.paid = false',
  'header.other exists',
])('%s does not match', (filter) => expect(matches(filter)).toBe(false));

test('a tombstone and malformed JSON have no fields', () => {
  expect([matches('value missing', null), matches('value exists', null)]).toEqual([true, false]);
  for (const value of ['', 'text', '{', '{"b"', '{,,}', '{"b":[}', '{"b":"\\', '['.repeat(100_000)]) {
    expect(matches('value.a exists or value[*].a exists', value)).toBe(false);
  }
});

test('a condition is undecided if the JSON has too many entries', () => {
  const value = `[${'0,'.repeat(30_000)}1]`;
  expect([matches('value[*] = 1', value), matches('value[*] != 1', value)]).toEqual([false, false]);
});

test.each([
  ['process.exit(1)', 'at "process.exit(1)": expected a field'],
  ['value.a', 'at the end: expected one of ='],
  ['value.a = ', 'expected a number'],
  ["value.a = 'b'", 'double quotes'],
  ['value.a = b c', 'at "c": expected "and"'],
  ['header = 1', 'a header name'],
  [Array.from({ length: 9 }, () => 'key exists').join(' or '), 'at most 8 conditions'],
])('%s is rejected', (filter, message) => expect(() => parseFilter(filter)).toThrow(message));
