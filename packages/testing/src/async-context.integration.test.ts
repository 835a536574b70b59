import { AsyncLocalStorage } from 'node:async_hooks';
import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { expect, test } from 'vitest';
import { createCluster } from './index.ts';

test('onLog and the filter of a wait run in the contexts of the calls that received them', async () => {
  const caller = new AsyncLocalStorage<string>();
  const seen = new Set<string>();
  const noting = (name: string) => (): boolean => (seen.add(`${name} in ${caller.getStore()}`), true);
  await using cluster = await caller.run('create', () => createCluster({ onLog: noting('onLog') }));
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  await Promise.all([
    caller.run('wait', () => cluster.waitForRecords('orders', { where: noting('where'), timeoutMs: 60_000 })),
    caller.run('send', () => kafka.producer().send('orders', { value: 'a' })),
  ]);
  await caller.run('close', () => cluster.close());
  expect(seen).toEqual(new Set(['onLog in create', 'where in wait']));
});
