import { createNodeWorld, Scheduler } from '@tidelog/base';
import { expect, test } from 'vitest';
import { RecordFilter, type DecodedParts, type FilterVerdict, type RecordCriteria } from './record-filter.ts';

const scheduler = Scheduler.of(createNodeWorld());
const header = { key: Buffer.from('source'), value: Buffer.from('Web') };
const order = {
  key: Buffer.from('o-1'),
  value: Buffer.from(String.raw`{"total":120,"city":"K\u00f6ln"}`),
  headers: [header],
};

test.each<[RecordCriteria, FilterVerdict]>([
  [{}, 'matched'],
  [{ key: 'o-1' }, 'matched'],
  [{ key: 'o-' }, 'unmatched'],
  [{ key: '' }, 'unmatched'],
  [{ text: 'O-' }, 'matched'],
  [{ text: 'TOTAL' }, 'matched'],
  [{ text: 'web' }, 'matched'],
  [{ text: 'köln' }, 'matched'],
  [{ text: 'bonn' }, 'unmatched'],
  [{ where: 'value.total > 200 and header.source = Web' }, 'unmatched'],
  [{ where: 'value.total > 200 or header.source = Web' }, 'matched'],
  [{ where: 'header.other = Web' }, 'unmatched'],
  [{ key: 'o-2', text: 'web' }, 'unmatched'],
  [{ key: 'o-1', where: 'value.total > 200' }, 'unmatched'],
])('%j gives %s', async (criteria, verdict) => {
  const filter = new RecordFilter(scheduler, criteria);
  expect([await filter.check(order), filter.isFiltering]).toEqual([verdict, Object.keys(criteria).length > 0]);
});

test('a decoded key is found without its quotes', async () => {
  expect(await new RecordFilter(scheduler, { key: 'o-2' }).check(order, { key: { json: '"o-2"' } })).toBe('matched');
});

test.each<[string, Partial<typeof order>, DecodedParts?]>([
  ['a large value', { value: Buffer.alloc(1024 * 1024 + 1) }],
  ['too many headers', { headers: Array.from({ length: 101 }, () => header) }],
  ['a value that cannot be decoded', {}, { value: { error: 'unknown schema' } }],
])('a record with %s is not reported as unmatched', async (_, fields, decoded) => {
  const check = (text: string) => new RecordFilter(scheduler, { text }).check({ ...order, ...fields }, decoded);
  expect([await check('o-1'), await check('bonn')]).toEqual(['matched', 'unknown']);
});
