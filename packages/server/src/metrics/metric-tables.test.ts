import { expect, test } from 'vitest';
import { TableCollector, type MetricTable } from './metric-tables.ts';

interface Item {
  readonly name: string;
  readonly size: number | undefined;
}

const tables: readonly MetricTable<Item>[] = [
  { set: 'tidelog', labels: ({ name }) => ({ name }), metrics: { size_bytes: ['Size.', ({ size }) => size] } },
  { set: 'kafka-exporter', labels: ({ name }) => ({ item: name }), metrics: { items_total: ['Items.', () => 1] } },
];

function collect(sets: readonly string[], items: readonly Item[]): unknown[] {
  return Array.from(new TableCollector(sets).collect(tables, items), (step) => {
    return step === undefined || step instanceof Promise ? step : [step.name, step.type, [...step.samples]];
  });
}

test('an item without a value has no series', () => {
  const items = [
    { name: 'a', size: undefined },
    { name: 'b', size: 0 },
  ];
  expect(collect([], items)).toEqual([['size_bytes', 'gauge', [{ labels: { name: 'b' }, value: 0 }]]]);
});

test("the metrics of an enabled naming convention are exported in addition to Tidelog's own", () => {
  expect(collect(['kafka-exporter'], [{ name: 'a', size: 5 }])).toEqual([
    ['size_bytes', 'gauge', [{ labels: { name: 'a' }, value: 5 }]],
    ['items_total', 'counter', [{ labels: { item: 'a' }, value: 1 }]],
  ]);
});
