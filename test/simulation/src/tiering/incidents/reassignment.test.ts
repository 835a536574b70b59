import { must, SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { pickIncidentSettings, startSite } from './run-incidents.ts';
import { Site } from './site.ts';

test.each([false, true])('a reassigned log survives a power cut, with flush.before.ack=%s', async (flushBeforeAck) => {
  const random = new SeededRandom(1);
  const settings = { ...pickIncidentSettings(random), brokers: 3, replicationFactor: 1, flushBeforeAck };
  const site = new Site(random, settings, () => undefined);
  await startSite(site);
  const { nodes } = site.production;
  const source = must(nodes[0]);
  const target = must(nodes[1]);
  const replica = () => target.node?.broker?.broker.replicas.get('moved', 0);
  await site.run('the partition is reassigned', async (kafka) => {
    const topic = { assignment: [[source.id]], config: { 'remote.storage.enable': false } };
    await kafka.admin.createTopics({ moved: topic, unsynced: { ...topic, assignment: [[target.id]] } });
    await kafka.producer().send('moved', { value: 'old' });
    await kafka.admin.alterPartitionReassignments({ moved: { 0: [target.id] } });
  });
  await site.until('the new replica leads', () => replica()?.role === 'leader');
  for (const node of nodes) node.losePower(0);
  for (const node of nodes) node.start();
  await site.until('it leads again', () => replica()?.role === 'leader');
  expect(replica()?.logEndOffset).toBe(1);
  const names = target.dataVolumes.flatMap(({ disk, mountPoint }) => disk.list(mountPoint));
  expect(names.filter((name) => name.endsWith('-stray'))).toEqual([]);
});
