import { Chunks } from '@tidelog/base';
import { BatchHeader, buildBatch, recordsPayload } from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { KeyCollector, KeyMap } from './key-map.ts';

const hashKey = Buffer.from('0123456789abcdef');

describe('KeyMap', () => {
  test('returns the last offset of every key, including the empty key', () => {
    const base = 5_000_000_000;
    const map = new KeyMap({ baseOffset: base, expectedKeys: 100, bufferBytes: 1e6, loadFactor: 0.9, hashKey });
    const keys = Array.from({ length: 100 }, (_, index) => Buffer.from(`${'k'.repeat(index % 9)}${index}`));
    keys[0] = Buffer.alloc(0);
    for (const round of [0, 1]) {
      const put = (key: Buffer, index: number): boolean =>
        map.put(key, { start: 0, end: key.length, offset: base + round * 100 + index });
      expect(keys.every(put)).toBe(true);
    }
    expect(map.size).toBe(100);
    expect(keys.findIndex((key, index) => map.offsetOf(key, 0, key.length) !== base + 100 + index)).toBe(-1);
    expect(map.offsetOf(Buffer.from('other'), 0, 5)).toBe(-1);
  });

  test('rejects new keys when it is full, but still updates existing keys', () => {
    const map = new KeyMap({ baseOffset: 0, expectedKeys: 1000, bufferBytes: 200, loadFactor: 0.5, hashKey });
    const put = (key: number): boolean => map.put(Buffer.from([key]), { start: 0, end: 1, offset: key });
    expect([0, 1, 2, 3, 4, 5, 6, 7].filter(put)).toEqual([0, 1, 2, 3, 4]);
    expect(map.latestOffset).toBe(4);
    expect(put(2)).toBe(true);
  });
});

const mapFor = (expectedKeys: number): KeyMap =>
  new KeyMap({ baseOffset: 10, expectedKeys, bufferBytes: 4000, loadFactor: 0.5, hashKey });
const offsetOf = (map: KeyMap, key: string): number => map.offsetOf(Buffer.from(key), 0, key.length);

test('an empty map covers no dirty offset', () => expect(mapFor(1).latestOffset).toBe(9));

test.for([10, 2 ** 40])('a map whose first key is at offset %i rejects an offset that would overflow', (first) => {
  const map = mapFor(1);
  const last = first + 2 ** 32 - 2;
  const put = (offset: number): boolean => map.put(Buffer.from('a'), { start: 0, end: 1, offset });
  expect([first, last, last + 1].map(put)).toEqual([true, true, false]);
  expect([offsetOf(map, 'a'), map.latestOffset]).toEqual([last, last]);
});

/** Each pair shares one word of its hashes, and the first slot that a map with two slots probes. */
test.for([
  ['777', '105568'],
  ['108801', '135893'],
  ['38154', '117880'],
  ['13420', '49990'],
] as const)('the similar hashes of the keys %s and %s are not confused', ([stored, other]) => {
  const map = new KeyMap({ baseOffset: 0, expectedKeys: 1, bufferBytes: 0, loadFactor: 0.5, hashKey });
  map.put(Buffer.from(stored), { start: 0, end: stored.length, offset: 5 });
  expect([offsetOf(map, stored), offsetOf(map, other)]).toEqual([5, -1]);
});

describe('KeyCollector', () => {
  const keys = ['clean', 'a', '', null, 'b', 'a'];
  const records = keys.map((key) => ({ key: key === null ? null : Buffer.from(key), value: null, timestamp: 1 }));
  const batch = buildBatch({ baseOffset: 9, records });
  const header = new BatchHeader(batch, 0);
  const payload = recordsPayload(Chunks.of(batch), header, 1e6);
  const collectorOf = (map: KeyMap): KeyCollector => new KeyCollector({ payload, header }, map, { from: 10, to: 14 });

  test('skips clean records, uncommitted records and those without a key', () => {
    const map = mapFor(10);
    const collector = collectorOf(map);
    expect([collector.run(keys.length), collector.run(1)]).toEqual(['more', 'done']);
    expect(['a', '', 'b'].map((key) => offsetOf(map, key))).toEqual([10, 11, 13]);
    expect(map.size).toBe(3);
  });

  test('stops at the first key that does not fit', () => {
    const map = mapFor(1);
    expect([collectorOf(map).run(Infinity), map.latestOffset]).toEqual(['full', 10]);
  });
});
