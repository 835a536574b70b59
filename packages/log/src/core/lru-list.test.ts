import { must, SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { LruList, type LruNode } from './lru-list.ts';

interface Item extends LruNode<Item> {
  readonly id: number;
}

const itemsOf = (length: number): Item[] =>
  Array.from({ length }, (_, id) => ({ id, older: undefined, newer: undefined }));

test('LruList keeps the same order as a Set that reinserts each used item', () => {
  const random = new SeededRandom(1);
  const items = itemsOf(4);
  const order = new LruList<Item>();
  const model = new Set<number>();
  for (let step = 0; step < 500; step++) {
    const item = must(items[random.below(items.length)]);
    model.delete(item.id);
    if (random.next() < 0.4) order.remove(item);
    else {
      order.touch(item);
      model.add(item.id);
    }
    expect(Array.from(order, ({ id }) => id)).toEqual([...model]);
  }
});

test('LruList iteration continues after the current item is removed', () => {
  const order = new LruList<Item>();
  for (const item of itemsOf(4)) order.touch(item);
  for (const item of order) if (item.id !== 2) order.remove(item);
  expect(Array.from(order, ({ id }) => id)).toEqual([2]);
});
