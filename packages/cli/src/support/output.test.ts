import { afterEach, expect, test, vi } from 'vitest';
import { printNames, tableText } from './output.ts';

afterEach(() => void vi.restoreAllMocks());

const rows = [{ key: 'retention.ms', meaning: 'Retention time; -1 disables the limit.' }];
const columns = [
  { title: 'KEY', value: ({ key }: { key: string }) => key },
  { title: 'MEANING', value: ({ meaning }: { meaning: string }) => meaning },
];
const lines = (width?: number): string[] => tableText(rows, columns, width).split('\n');

test('the last column is wrapped if the table is wider than the terminal', () => {
  expect(lines()).toHaveLength(2);
  expect(lines(45)).toHaveLength(3);
  expect(Math.max(...lines(45).map((line) => line.length))).toBeLessThanOrEqual(45);
  expect(lines(30)).toEqual(lines());
});

test('columns align by the width of their text, and wrapping loses no character', () => {
  const table = tableText(
    [
      { key: '注文', meaning: 'x'.repeat(50) },
      { key: 'order', meaning: 'y' },
    ],
    columns,
    41,
  );
  expect(table.split('\n').map((line) => line.trimEnd())).toEqual([
    ' KEY      MEANING',
    ` 注文     ${'x'.repeat(30)}`,
    `          ${'x'.repeat(20)}`,
    ' order    y',
  ]);
});

test('an empty list prints a message on a terminal and nothing to a pipe', () => {
  const isTerminal = process.stdout.isTTY;
  const printed: string[] = [];
  vi.spyOn(console, 'log').mockImplementation((line: string) => void printed.push(line));
  try {
    process.stdout.isTTY = false;
    printNames([], 'There are no topics.');
    expect(printed).toEqual([]);
    process.stdout.isTTY = true;
    printNames([], 'There are no topics.');
    printNames(['orders'], 'There are no topics.');
    expect(printed).toEqual(['There are no topics.', 'orders']);
  } finally {
    process.stdout.isTTY = isTerminal;
  }
});

test('a value cannot add rows to a table', () => {
  expect(tableText([{ key: 'a\nforged', meaning: 'b' }], columns).split('\n')).toHaveLength(2);
});
