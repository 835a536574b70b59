import { expect, test } from 'vitest';
import { double, string, topic, type TableChange } from '../index.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 1 });
const numbers = (name: string) => topic(name, { key: string, value: double });

test('a table reads its own writes, and a later table loads them', async () => {
  const prices = numbers('prices');
  await using table = await shared.kafka.table(prices, { create: true });
  const changes: TableChange<string, number>[] = [];
  table.onChange((change) => changes.push(change));
  await table.set('pizza', 9);
  await table.set('pizza', 10);
  await table.set('salad', 5);
  await table.delete('salad');
  expect([table.get('pizza'), table.has('salad'), table.size]).toEqual([10, false, 1]);
  expect(changes).toEqual([
    { key: 'pizza', value: 9, previous: undefined },
    { key: 'pizza', value: 10, previous: 9 },
    { key: 'salad', value: 5, previous: undefined },
    { key: 'salad', value: undefined, previous: 5 },
  ]);
  const initial: TableChange<string, number>[] = [];
  await using later = await shared.kafka.table(prices, { create: true, onChange: (change) => initial.push(change) });
  expect([...later]).toEqual([['pizza', 10]]);
  expect(initial).toEqual([{ key: 'pizza', value: 10, previous: undefined }]);
  expect(later.health()).toEqual({ isHealthy: true, problems: [], lag: 0 });
  const { topicId } = await shared.kafka.cluster.topicMetadata('prices');
  expect(later.position(0)).toEqual({ topicId, offset: 4, leaderEpoch: 0 });
});

test('a table reloads a recreated topic and reports the differences', async () => {
  const { kafka } = shared;
  const recreated = numbers('recreated');
  await using table = await kafka.table(recreated, { create: true });
  await Promise.all([table.set('same', 1), table.set('changed', 1), table.set('gone', 1)]);
  const changes: TableChange<string, number>[] = [];
  table.onChange((change) => changes.push(change));
  await kafka.admin.deleteTopics(['recreated']);
  await kafka.admin.createTopics({ recreated: {} });
  await kafka.producer().send(recreated, { key: 'changed', value: 2 });
  await table.sync();
  expect([...table]).toEqual([['changed', 2]]);
  expect(changes).toContainEqual({ key: 'gone', value: undefined, previous: 1 });
});
