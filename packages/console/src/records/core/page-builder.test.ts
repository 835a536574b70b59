import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import type { RecordView } from '../../api/records.ts';
import { decodeCursor, encodeCursor, type OffsetRange } from './cursor.ts';
import { PageBuilder, type Direction, type PageLimits } from './page-builder.ts';

/** The records of two partitions, each of which is one letter. The timestamp of `e` is out of order. */
const logs = [
  { a: 1, c: 3, d: 6, e: 4 },
  { b: 2, f: 7, g: 8 },
].map((timestamps, partition) =>
  Object.entries(timestamps).map(([text, timestamp], offset): RecordView => {
    return { partition, offset, timestamp, key: null, value: { text, size: 1 }, headers: [] };
  }),
);

/** Scans two records at a time, as long as the page wants them. */
function fill(page: PageBuilder, direction: Direction): void {
  for (const [partition, log] of logs.entries()) {
    while (page.wants(partition)) {
      const { from, to } = page.rangeOf(partition);
      const remaining = log.slice(from, to);
      const scanned = (direction === 'forward' ? remaining : remaining.reverse()).slice(0, 2);
      page.add(partition, scanned, must(scanned.at(-1)));
    }
  }
}

/** Returns the letters of each page. Each page continues from the cursor of the previous one. */
function pagesOf(direction: Direction, limits: PageLimits): string[] {
  const pages: string[] = [];
  let cursor = '0:0-4,1:0-3';
  for (;;) {
    const page = new PageBuilder(decodeCursor(cursor) as Map<number, OffsetRange>, direction, limits);
    fill(page, direction);
    if (page.records.length === 0) return pages;
    pages.push(page.records.map(({ value }) => (value as { text: string }).text).join(''));
    cursor = encodeCursor(new Map(logs.map((_, partition) => [partition, page.rangeOf(partition)])));
  }
}

test.each([
  { direction: 'forward', records: 9, characters: 9, pages: ['abcdefg'] },
  { direction: 'forward', records: 3, characters: 9, pages: ['abc', 'def', 'g'] },
  { direction: 'forward', records: 9, characters: 2, pages: ['ab', 'cd', 'ef', 'g'] },
  { direction: 'forward', records: 9, characters: 0, pages: ['a', 'b', 'c', 'd', 'e', 'f', 'g'] },
  { direction: 'backward', records: 3, characters: 9, pages: ['gfe', 'dcb', 'a'] },
] as const)('each record is on exactly one page: $pages', ({ direction, pages, ...limits }) => {
  expect(pagesOf(direction, limits)).toEqual(pages);
});

test('a partition whose match did not fit adds and skips nothing further', () => {
  const [a, c, d] = must(logs[0]) as [RecordView, RecordView, RecordView];
  const page = new PageBuilder(new Map([[0, { from: 0, to: 4 }]]), 'forward', { records: 1, characters: 9 });
  page.add(0, [a, c], c);
  page.add(0, [d], d);
  page.advance(0, 4);
  expect([page.records, page.rangeOf(0), page.wants(0)]).toEqual([[a], { from: 1, to: 4 }, false]);
});

test('a cursor keeps a partition that was unavailable, and must be well-formed', () => {
  expect(encodeCursor(decodeCursor('0:10-500,12'))).toBe('0:10-500,12');
  for (const text of ['', '0:1', 'a0:1-2', '0:1-2a']) expect(() => decodeCursor(text)).toThrow('Invalid cursor');
});
