import { expect, test } from 'vitest';
import { commandOf, filterOf } from './record-filter.ts';

const topic = { name: 'orders', partitionList: [{ partition: 0 }, { partition: 1 }] };

test.each([
  ['from=offset&at=0', '-p 0 -p 1 --from 0 --exit'],
  ['from=offset&until=9', '-p 0 -p 1 --until 9 --exit'],
  ['from=offset&at=5&until=9&partition=1', '--partition 1 --from 5 --until 9 --exit'],
  ['from=offset', '--exit'],
  ['from=offset&at=5&live', '--from latest'],
])('the command for %s names the partitions if it has an offset', (query, options) => {
  expect(commandOf(topic, filterOf(new URLSearchParams(query)))).toBe(`tidelog consume orders ${options}`);
});
