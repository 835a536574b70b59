import { Kafka } from '@tidelog/client';
import { expect, test } from 'vitest';
import { startOrdersCluster } from '../testing/orders-cluster.ts';
import { coordinatorsOf } from './describe-groups.ts';

test('the coordinators of many groups are looked up with one request', async () => {
  const { bootstrap } = await startOrdersCluster();
  const sent: string[] = [];
  const requestListener = { onSent: ({ api }: { api: { name: string } }) => void sent.push(api.name) };
  await using observed = new Kafka({ brokers: bootstrap, requestListener });
  expect((await coordinatorsOf(observed, ['a', 'b', 'c'])).size).toBe(3);
  expect(sent).toEqual(['FindCoordinator']);
});
