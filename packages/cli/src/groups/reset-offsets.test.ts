import { expect, test } from 'vitest';
import { ageMs, targetOf, timeMs } from './reset-offsets.ts';
import { topicSpec } from './topic-specs.ts';

test('targetOf requires exactly one reset option', () => {
  expect(targetOf({ shiftBy: '-3' }, 0)).toEqual({ kind: 'shift', by: -3 });
  expect(targetOf({ byDuration: 'PT1M' }, 100_000)).toEqual({ kind: 'time', timestamp: 40_000 });
  expect(() => targetOf({}, 0)).toThrow('specify exactly one');
  expect(() => targetOf({ toEarliest: true, toLatest: true }, 0)).toThrow('specify exactly one');
});

test('ageMs parses durations with units or in ISO 8601, and rejects other text', () => {
  expect(ageMs('1h')).toBe(3_600_000);
  expect(ageMs('P1DT2H3M4.5S')).toBe((((24 + 2) * 60 + 3) * 60 + 4.5) * 1000);
  for (const text of ['', 'P', 'PT', '1', 'P1H']) expect(() => ageMs(text)).toThrow('invalid --by-duration');
});

test('timeMs parses a time without a zone as UTC and rejects invalid times', () => {
  expect(timeMs('2026-11-29T12:00:00.000')).toBe(Date.UTC(2026, 10, 29, 12));
  expect(timeMs('2026-11-29T12:00:00+01:00')).toBe(Date.UTC(2026, 10, 29, 11));
  for (const text of ['yesterday', '2026-13-01T00:00']) expect(() => timeMs(text)).toThrow('invalid --to-datetime');
});

test('topicSpec parses a topic name with an optional list of partitions', () => {
  expect(topicSpec('orders')).toEqual({ topic: 'orders', partitions: undefined });
  expect(topicSpec('orders.eu:0,12')).toEqual({ topic: 'orders.eu', partitions: [0, 12] });
  for (const text of ['', 'orders:', 'orders:a', 'or ders']) expect(() => topicSpec(text)).toThrow('invalid topic');
});
