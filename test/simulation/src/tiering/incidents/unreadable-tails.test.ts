/** The store lists a tail but fails to return it, as after the loss of one of its volumes. */
import { BucketError, must } from '@tidelog/core';
import { verifyBackup } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { startSingleNode } from './run-incidents.ts';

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
