/** The copy quota or a hung request delays some uploads for longer than a round of the backup may take. */
import { must } from '@tidelog/base';
import { listCheckpoints, ReliableBucket, verifyBackup } from '@tidelog/remote';
import { expect, onTestFinished, test } from 'vitest';
import { wrap } from '../../mutations/mutating.ts';
import { leadersOf } from '../disaster.ts';
import { startSingleNode } from './run-incidents.ts';
import type { Site } from './site.ts';

/** Sends each record in its own batch. */
function produce(site: Site, topic: string, partitions: readonly number[], bytes: number): Promise<void> {
  return site.run('the records are sent', async (kafka) => {
    const producer = kafka.producer({ compression: 'none' });
    for (const partition of partitions) await producer.send(topic, { partition, value: 'x'.repeat(bytes) });
  });
}

test.each([
  { name: 'fit in a round', batchBytes: 20_000 },
  { name: 'take longer than a round', batchBytes: 200_000 },
])('a throttled backlog whose batches $name does not stop the backup of other topics', async ({ batchBytes }) => {
  const site = await startSingleNode({ 'remote.log.manager.copy.max.bytes.per.second': '10000' });
  const config = { 'internal.segment.bytes': 1.5 * batchBytes };
  await site.run('the topic is created', ({ admin }) => admin.createTopics({ bulk: { partitions: 12, config } }));
  const spread = Array.from({ length: 48 }, (_, index) => index % 12);
  await produce(site, 'bulk', spread, batchBytes);
  await produce(site, 'results', Array<number>(20).fill(0), 1000);
  await site.sleep(35_000);
  const { partitions, damage } = must(await verifyBackup(site.bucket, { acceptsPartial: true }));
  expect(damage).toEqual([]);
  expect(partitions.find(({ topic }) => topic === 'results')?.endOffset).toBe(20);
});

test('a restore detects a live cluster whose round waits for a hung upload', async () => {
  const site = await startSingleNode();
  onTestFinished(
    wrap(ReliableBucket.prototype, 'put', (original) => {
      return function put(this: ReliableBucket, key, body, options) {
        return key.startsWith('tails/') ? new Promise(() => undefined) : original.call(this, key, body, options);
      };
    }),
  );
  await produce(site, 'results', [0], 1);
  expect((await listCheckpoints(site.bucket)).at(-1)?.isConsistent).toBe(true);
  await expect(site.restore(site.addCluster(), { promotes: true })).rejects.toThrow('a running cluster');
});

/** Starts a node that uploads 10 kB per second. */
async function startThrottled(topic: { partitions: number; segmentBytes: number }): Promise<Site> {
  const site = await startSingleNode({ 'remote.log.manager.copy.max.bytes.per.second': '10000' });
  const bulk = { partitions: topic.partitions, config: { 'internal.segment.bytes': topic.segmentBytes } };
  await site.run('the topic is created', ({ admin }) => admin.createTopics({ bulk }));
  await site.awaitBackup();
  return site;
}

test('a restore detects a live cluster after its first slow round', async () => {
  const site = await startThrottled({ partitions: 1, segmentBytes: 10_000_000 });
  await produce(site, 'bulk', [0], 125_000);
  await site.sleep(7000);
  await produce(site, 'bulk', [0], 125_000);
  const last = (await listCheckpoints(site.bucket)).at(-1)?.key;
  await site.until('the round ends', async () => (await listCheckpoints(site.bucket, last)).length > 0);
  await expect(site.restore(site.addCluster(), { promotes: true })).rejects.toThrow('a running cluster');
});

test('a batch that is too large for a round is uploaded in its segment, and does not stop other backlogs', async () => {
  const site = await startThrottled({ partitions: 2, segmentBytes: 10_000_000 });
  await produce(site, 'bulk', [0], 170_000);
  await produce(site, 'bulk', Array<number>(40).fill(1), 5000);
  await site.sleep(90_000);
  const { partitions } = must(await verifyBackup(site.bucket, { acceptsPartial: true }));
  expect(partitions.filter(({ topic }) => topic === 'bulk')).toMatchObject([{ endOffset: 1 }, { endOffset: 40 }]);
});

test('a batch that is too large for a round does not take bandwidth from the upload of its segment', async () => {
  const site = await startThrottled({ partitions: 1, segmentBytes: 10_000_000 });
  await produce(site, 'bulk', [0], 600_000);
  await site.sleep(105_000);
  expect(leadersOf(site.production).find(({ topic }) => topic === 'bulk')?.log?.tier.remote?.endOffset).toBe(1);
});

test('segment uploads keep up with a produce rate of more than half of the quota', async () => {
  const site = await startThrottled({ partitions: 12, segmentBytes: 20_000 });
  for (let round = 1, start = site.now; round <= 120; round++) {
    await produce(site, 'bulk', [...Array(12).keys()], 3000);
    await site.sleep(start + 5000 * round - site.now);
  }
  const leaders = leadersOf(site.production).filter(({ topic }) => topic === 'bulk');
  expect(Math.min(...leaders.map(({ log }) => log?.tier.remote?.endOffset ?? 0))).toBeGreaterThan(70);
});

test('a low-volume topic keeps its tails while its segments wait behind the backlog of another topic', async () => {
  const site = await startThrottled({ partitions: 12, segmentBytes: 50_000 });
  const small = { config: { 'internal.segment.bytes': 10_000 } };
  await site.run('the topic is created', ({ admin }) => admin.createTopics({ small }));
  for (let round = 0; round < 30; round++) await produce(site, 'bulk', [...Array(12).keys()], 20_000);
  for (let round = 0; round < 60; round++) {
    await produce(site, 'small', [0], 1000);
    await site.sleep(5000);
  }
  const { partitions } = must(await verifyBackup(site.bucket, { acceptsPartial: true }));
  expect(partitions.find(({ topic }) => topic === 'small')?.endOffset).toBeGreaterThan(55);
});
