/** The store lists an object but fails to return it, as after the loss of one of its volumes. */
import { BucketError, must } from '@tidelog/core';
import { verifyBackup } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { Application } from '../../workload/application.ts';
import { readContent } from './records.ts';
import { startSingleNode } from './run-incidents.ts';
import type { Site } from './site.ts';

test.each([
  { name: 'a tail that is permanently unavailable', failures: Infinity, truncatedBytes: 0 },
  { name: 'a corrupt tail that it has read just before an outage', failures: 5, truncatedBytes: 10 },
])('the audit repairs $name', async ({ failures, truncatedBytes }) => {
  const site = await startSingleNode({ 'remote.tail.interval.ms': '1000' });
  const { bucket } = site;
  await site.sleep(10_000);
  for (const value of ['a', 'b', 'c']) {
    await site.run('a record is sent', (kafka) => kafka.producer().send('results', { partition: 0, value }));
    await site.awaitBackup();
  }
  const [first = '', second] = [...bucket.objects.keys()].filter((key) => key.startsWith('tails/')).slice(-3);
  const content = must(bucket.objects.get(first));
  bucket.objects.set(first, content.subarray(0, content.length - truncatedBytes));
  let attempts = 0;
  bucket.intercept = ({ key }) => {
    if (key === second && attempts++ < failures) throw new BucketError('unavailable', key, 'internal error');
  };
  await site.sleep(80_000);
  expect((await verifyBackup(bucket, {}))?.damage).toEqual([]);
});

async function uploadTopic(site: Site, topic: string, localBytes: number, records = 5): Promise<void> {
  const config = { 'internal.segment.bytes': 5000, 'local.retention.bytes': localBytes };
  await site.run('the records are sent', async (kafka) => {
    await kafka.admin.createTopics({ [topic]: { config } });
    const producer = kafka.producer({ compression: 'none' });
    for (let index = 0; index < records; index++) await producer.send(topic, { value: 'x'.repeat(3000) });
  });
  await site.sleep(40_000);
}

/** Uploads four segments. The last object of one kind is then unavailable until it is written again. */
async function siteWithUnavailable(kind: RegExp, { localBytes = -2 } = {}): Promise<Site> {
  const site = await startSingleNode({ 'remote.tail.interval.ms': '1000' });
  await uploadTopic(site, 'bulk', localBytes);
  let failing = [...site.bucket.objects.keys()].findLast((key) => kind.test(key));
  expect(failing).toBeDefined();
  must(site.production.objectStore).beforeWrite.add(({ key }) => void (key === failing && (failing = undefined)));
  site.bucket.intercept = ({ key }) => {
    if (key === failing) throw new BucketError('unavailable', key, 'internal error');
  };
  return site;
}

test('the audit uploads a segment again that is permanently unavailable', async () => {
  const site = await siteWithUnavailable(/\.segment$/);
  await site.sleep(80_000);
  expect((await verifyBackup(site.bucket))?.damage).toEqual([]);
});

test('the audit reports an unavailable segment that no replica has, until the store returns it again', async () => {
  const site = await siteWithUnavailable(/\.segment$/, { localBytes: 1 });
  const backup = must(site.production.nodes[0]?.node?.backup);
  for (const waitMs of [40_000, 60_000]) {
    await site.sleep(waitMs);
    expect(backup.lostObjects).toBe(1);
  }
  site.bucket.intercept = undefined;
  await site.until('the report ends', () => backup.lostObjects === 0);
});

test.each([/\.manifest$/, /^metadata\/[^.]*$/])('verify reads the copy if %s is unavailable', async (kind) => {
  const site = await siteWithUnavailable(kind);
  expect((await verifyBackup(site.bucket))?.damage).toEqual([]);
});

test.each(['segment', 'manifest'])('an unavailable %s does not stop the repair of a later topic', async (kind) => {
  const site = await startSingleNode({ 'remote.tail.interval.ms': '1000' });
  const { bucket } = site;
  await uploadTopic(site, 'a', 1);
  const failing = [...bucket.objects.keys()].filter((key) => key.includes(`.${kind}`));
  await uploadTopic(site, 'b', -2);
  const node = must(site.production.nodes[0]);
  // The restart empties the manifest cache.
  if (kind === 'manifest') {
    node.kill();
    node.start();
  }
  bucket.intercept = ({ key }) => {
    if (failing.includes(key)) throw new BucketError('unavailable', key, 'internal error');
  };
  const segment = must(
    bucket.objects.get(must([...bucket.objects.keys()].findLast((key) => key.endsWith('.segment')))),
  );
  segment.fill(0, 200, 210);
  await site.sleep(100_000);
  expect(node.node?.backup?.lostObjects).toBeGreaterThan(0);
  bucket.intercept = undefined;
  expect((await verifyBackup(bucket))?.damage).toEqual([]);
});

test('the audit reports a segment that stays unavailable after it is uploaded again', async () => {
  const site = await siteWithUnavailable(/\.segment$/);
  must(site.production.objectStore).beforeWrite.clear();
  await site.sleep(100_000);
  expect(site.production.nodes[0]?.node?.backup?.lostObjects).toBe(1);
});

/** Uploads so many segments that the audits need several minutes to read them all. Returns the first one's key. */
async function uploadLongTopic(site: Site, localBytes: number): Promise<string> {
  await uploadTopic(site, 'bulk', localBytes, 200);
  await site.sleep(60_000);
  return must([...site.bucket.objects.keys()].find((key) => key.endsWith('.segment')));
}

test.each([
  { part: 'all', lastPosition: Infinity, waitMs: 60_000 },
  { part: 'only the records', lastPosition: 0, waitMs: 120_000 },
])('the audit reports a segment if a consumer cannot fetch $part of it', async ({ lastPosition, waitMs }) => {
  const site = await startSingleNode({ 'remote.tail.interval.ms': '1000' });
  const failing = await uploadLongTopic(site, 1);
  site.bucket.intercept = ({ key, range }) => {
    if (key === failing && must(range).position <= lastPosition)
      throw new BucketError('unavailable', key, 'internal error');
  };
  const application = new Application({ cluster: site.production, random: site.random, name: 'reader', number: 99 });
  application.run(
    async () => void (await readContent(application.kafka, ['bulk'])),
    () => undefined,
  );
  await site.sleep(waitMs);
  expect(site.production.nodes[0]?.node?.backup?.lostObjects).toBe(1);
});

test.each(['segment', 'tail'])('the audit repeats the read of a %s that an outage has interrupted', async (kind) => {
  const site = await startSingleNode({ 'remote.tail.interval.ms': '1000' });
  const store = must(site.production.objectStore);
  await uploadLongTopic(site, -2);
  site.bucket.intercept = ({ key, operation }) => {
    if (operation !== 'get' || !key.includes(kind)) return;
    must(site.bucket.objects.get(key)).fill(255, 20, 210);
    store.faults.rejected.add(must(site.production.nodes[0]).id);
    site.bucket.intercept = undefined;
    throw new BucketError('unavailable', key, 'internal error');
  };
  await site.until('the outage starts', () => store.faults.rejected.size > 0);
  await site.sleep(10_000);
  expect(site.production.nodes[0]?.node?.backup?.lostObjects).toBe(0);
  store.heal();
  await site.sleep(20_000);
  expect((await verifyBackup(site.bucket, { checksums: true }))?.damage).toEqual([]);
});
