/** The operator restores long after the incident. */
import { routeTo } from '@tidelog/client';
import { must } from '@tidelog/base';
import { MetadataDelta } from '@tidelog/metadata';
import { RestoreTopic } from '@tidelog/protocol';
import { deletedTopics, listCheckpoints } from '@tidelog/remote';
import { expect, test, vi } from 'vitest';
import { startSingleNode } from './run-incidents.ts';
import { commandTimeouts } from './site.ts';

test('group offsets do not expire until one check interval after the promotion', async () => {
  const site = await startSingleNode({
    'offsets.retention.minutes': '1',
    'offsets.retention.check.interval.ms': '20000',
  });
  site.startLoad();
  await site.until('an offset is committed', () => site.records.hasProgress);
  await site.awaitBackup();
  const cluster = site.replaceProduction();
  await site.sleep(60_000);
  await site.restore(cluster, {});
  await site.sleep(40_000);
  await site.promote(cluster, { isForced: true });
  await site.sleep(15_000);
  expect((await site.read()).committedResult).toBeDefined();
  await site.sleep(90_000);
  expect((await site.read()).committedResult).toBeUndefined();
});

test('a long search for a deleted topic fails with advice before its request times out', async () => {
  const site = await startSingleNode({ 'remote.tail.interval.ms': '100', 'remote.history.ms': '86400000' });
  for (let index = 0, last = 'results'; index < 150; last = `topic-${index++}`) {
    await site.run('a topic is replaced', async ({ admin }) => {
      await admin.deleteTopics([last]);
      await admin.createTopics({ [`topic-${index}`]: {} });
    });
    await site.awaitBackup();
  }
  must(site.production.objectStore).faults.slowness = 50;
  const request = { name: 'results', newName: 'results', at: -1, configs: [] };
  const { errorMessage } = await site.run('the topic is restored', ({ cluster }) =>
    cluster.request(routeTo.controller, RestoreTopic, request, { ...commandTimeouts, retryOn: () => false }),
  );
  expect(errorMessage).toContain('add --at');
});

test('the search for a deleted topic does not decode metadata images ahead of its caller', async () => {
  const site = await startSingleNode();
  for (let index = 0; index < 5; index++) {
    await site.run('a topic is created', ({ admin }) => admin.createTopics({ [`topic-${index}`]: {} }));
    await site.awaitBackup();
    await site.run('the topic is deleted', ({ admin }) => admin.deleteTopics([`topic-${index}`]));
  }
  using apply = vi.spyOn(MetadataDelta.prototype, 'apply');
  await deletedTopics(site.bucket, await listCheckpoints(site.bucket), { existing: [] }).next();
  expect(apply).toHaveBeenCalledTimes(1);
});
