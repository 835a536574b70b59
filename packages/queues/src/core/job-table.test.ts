import { SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { JobTable, rangeOf } from './job-table.ts';

test('finds and orders jobs like a map and a sort, through growth, moves and reuse', () => {
  const random = new SeededRandom(1);
  const table = new JobTable(7);
  const model = new Map<string, { row: number; list: number; time: number; offset: number }>();
  for (let offset = 0; offset < 30_000; offset++) {
    const number = random.below(6000);
    const id = String(number).padEnd(number % 256, 'x');
    const known = model.get(id);
    const list = random.below(2);
    const time = random.below(500);
    if (table.find(Buffer.from(id)) !== (known?.row ?? 0)) expect.unreachable(`wrong row for ${id}`);
    if (known === undefined)
      model.set(id, { row: table.insert(rangeOf(Buffer.from(id)), offset, list, time), list, time, offset });
    else if (random.next() < 0.5) table.move(Object.assign(known, { list, time }).row, list, time);
    else if (model.delete(id)) table.remove(known.row);
  }
  const drained: string[] = [];
  for (const list of [0, 1]) {
    for (let row = table.first(list); row !== 0; row = table.first(list)) {
      drained.push(table.idOf(row, Buffer.alloc(0)).toString());
      table.remove(row);
    }
  }
  const sorted = [...model].sort(([, a], [, b]) => a.list - b.list || a.time - b.time || a.offset - b.offset);
  expect([drained, table.usedBytes]).toEqual([sorted.map(([id]) => id), 0]);
});

test('frees the memory of removed IDs, whatever their sizes', () => {
  const table = new JobTable(7);
  for (const length of [240, 244, 248, 252]) {
    const ids = Array.from({ length: 5000 }, (_, index) => Buffer.from(String(index).padEnd(length, 'x')));
    const rows = ids.map((id) => table.insert(rangeOf(id), 0, 0, 0));
    for (const row of rows.slice(0, -1)) table.remove(row);
    expect(table.find(ids.at(-1) as Buffer)).toBe(rows.at(-1));
  }
  expect(table.allocatedBytes).toBeLessThan(600_000);
});

test('a compacted table has every field of every job, and the same order in each list', () => {
  const random = new SeededRandom(2);
  const table = new JobTable(7);
  const limits = { stateOffset: 2 ** 40, attempt: 2 ** 31, interruptions: 128, priority: 8, sizeBits: 32 };
  const fields = Object.keys(limits) as (keyof typeof limits)[];
  const ids = Array.from({ length: 3000 }, (_, index) => Buffer.from(String(index).padEnd(index % 256, 'x')));
  for (const [index, id] of ids.entries()) {
    const row = table.insert(rangeOf(id), 2 ** 40 + index, random.below(16), random.below(50));
    for (const field of fields) table[field].set(row, Math.floor(random.next() * limits[field]));
  }
  const removed = ids.filter(() => random.next() < 0.8);
  for (const id of removed) table.remove(table.find(id));
  const drain = (jobs: JobTable): unknown[] => {
    const drained = [];
    for (let list = 0; list < 16; list++) {
      for (let row = jobs.first(list); row !== 0; row = jobs.first(list)) {
        const id = jobs.idOf(row, Buffer.alloc(0));
        const values = fields.map((field) => jobs[field].get(row));
        drained.push([String(id), jobs.find(id) === row, list, jobs.offsetOf(row), jobs.timeOf(row), ...values]);
        jobs.remove(row);
      }
    }
    return drained;
  };

  const compacted = table.compacted();
  expect([compacted.lastRow, compacted.usedBytes]).toEqual([ids.length - removed.length, table.usedBytes]);
  expect(drain(compacted)).toEqual(drain(table));
});
