import { ErrorCode, Fetch, Produce } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { string } from '../serde/serde.ts';
import { topic } from '../serde/topic.ts';
import { ScriptedBroker, settle } from '../testing/scripted-broker.ts';

const prices = topic('prices', { key: string, value: string });

async function start() {
  const broker = await ScriptedBroker.start();
  broker.append('prices-0', 'ab');
  broker.append('prices-1', 'c');
  void broker.delayNext(Fetch);
  const table = await broker.kafka.table(prices);
  const keys = (): string =>
    Array.from(table, ([key]) => key)
      .sort()
      .join('');
  return { broker, table, keys };
}

test('a table opens with the records of all partitions, and sync waits for the later ones', async () => {
  const { broker, table, keys } = await start();
  expect(keys()).toBe('abc');
  let synced: Promise<string> | undefined;
  await broker.delayNext(Fetch, () => {
    broker.append('prices-1', 'd');
    synced = table.sync().then(keys);
    return settle();
  });
  expect(await synced).toBe('abcd');
});

test('a write goes to the partition that has its key, and is visible when it resolves', async () => {
  const { broker, table, keys } = await start();
  await table.set('a', 'new');
  expect(table.get('a')).toBe('new');
  await table.delete('b');
  await table.delete('c');
  expect(keys()).toBe('a');
  expect(broker.writes).toEqual(['Produce prices-0 new', 'Produce prices-0 null', 'Produce prices-1 null']);
});

test('a key in two partitions loses its hidden value first, so that a failure uncovers nothing', async () => {
  const { broker, table } = await start();
  broker.append('prices-1', 'a');
  await table.sync();
  broker.failNext(Produce, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  await expect(table.delete('a')).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' });
  await table.delete('a');
  expect(broker.writes.slice(1)).toEqual(['Produce prices-0 null', 'Produce prices-1 null']);
  expect(table.has('a')).toBe(false);
});

test.each<[string, (broker: ScriptedBroker) => void, string]>([
  ['truncated', (broker) => broker.truncate('prices-0', 1), 'acxyz'],
  ['recreated', (broker) => broker.recreate('prices'), 'cxyz'],
])('a table forgets the lost keys of a topic that was %s', async (_, change, expected) => {
  const { broker, table, keys } = await start();
  const deleted: string[] = [];
  table.onChange(({ key, value }) => value === undefined && deleted.push(key));
  change(broker);
  broker.append('prices-0', 'xyz');
  await table.sync();
  expect(keys()).toBe(expected);
  expect(deleted).toContain('b');
});
