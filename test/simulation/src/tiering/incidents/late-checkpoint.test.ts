/** A controller's upload of a checkpoint reaches the bucket after its successor has written the next one. */
import { must, SeededRandom } from '@tidelog/base';
import { listCheckpoints, ReliableBucket, verifyBackup, type Verification } from '@tidelog/remote';
import { expect, onTestFinished, test } from 'vitest';
import { wrap } from '../../mutations/mutating.ts';
import { pickIncidentSettings, startSite } from './run-incidents.ts';
import { Site } from './site.ts';

/** Delays the next upload of a consistent checkpoint under the prefix. Returns a function that sends it. */
async function delayUpload(site: Site, prefix: string): Promise<() => void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  let isDelayed = false;
  const undo = wrap(ReliableBucket.prototype, 'put', (original) => {
    return async function put(this: ReliableBucket, key, body, options) {
      if (key.startsWith(prefix) && key.includes('consistent')) {
        isDelayed = true;
        await promise;
      }
      return original.call(this, key, body, options);
    };
  });
  onTestFinished(undo);
  await site.until('the upload is delayed', () => isDelayed);
  undo();
  return resolve;
}

function endOffsetOf(verification: Verification | undefined): number | undefined {
  expect(verification?.damage).toEqual([]);
  return verification?.partitions.find(({ topic }) => topic === 'orders')?.endOffset;
}

test.each([
  { name: 'its listed object', prefix: 'checkpoints/' },
  { name: 'each of its objects', prefix: 'checkpoint' },
])('the records of a verified checkpoint are kept if $name is late', { timeout: 600_000 }, async ({ prefix }) => {
  const random = new SeededRandom(1);
  const picked = pickIncidentSettings(random);
  const overrides = { ...picked.overrides, 'remote.tail.interval.ms': '3000' };
  const site = new Site(random, { ...picked, brokers: 4, replicationFactor: 1, overrides }, () => undefined);
  const { bucket, production } = site;
  const produce = (value: string) =>
    site.run('a record is sent', (kafka) => kafka.producer().send('orders', { value }));
  await startSite(site);
  await site.run('the topic is created', ({ admin }) => admin.createTopics({ orders: { assignment: [[4]] } }));
  await produce('first');
  await site.awaitBackup();
  await produce('second');

  const send = await delayUpload(site, prefix);
  const controller = must(production.nodes.find(({ id, node }) => node?.raft.state().leaderId === id));
  const broker = must(production.nodes[3]);
  const before = must((await listCheckpoints(bucket)).at(-1));
  controller.pause();
  broker.kill();
  for (const volume of broker.dataVolumes) volume.replace();
  await site.until('the successor writes a checkpoint', async () =>
    (await listCheckpoints(bucket, before.key)).some(({ isRoot }) => isRoot),
  );
  const listed = await listCheckpoints(bucket, before.key);
  send();
  controller.resume();
  await site.sleep(2000);
  // The garbage collector keeps only the objects of the checkpoints that it has listed.
  expect((await listCheckpoints(bucket, before.key)).slice(0, listed.length)).toEqual(listed);

  const verified = endOffsetOf(await verifyBackup(bucket));
  const newest = endOffsetOf(await verifyBackup(bucket, { acceptsPartial: true }));
  broker.start();
  const recovered = (await site.read(production, ['orders'])).records.length;
  expect({ newest, recovered }).toEqual({ newest: verified, recovered: verified });
});
