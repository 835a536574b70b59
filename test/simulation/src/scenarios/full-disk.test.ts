/** Follows docs/operate/troubleshooting-storage.md#disk-full, with the default segment size and delays. */
import type { Kafka } from '@tidelog/client';
import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { start } from './queue-programs.ts';

const mebibyte = 2 ** 20;
const remedies: Record<string, (kafka: Kafka, sleep: (ms: number) => Promise<void>) => Promise<unknown>> = {
  'a second remedy': async ({ admin }, sleep) => {
    await admin.deleteRecords({ events: { 0: 4 } });
    await sleep(10_000);
    await admin.deleteRecords({ events: { 0: 10 } });
  },
  'lowering retention.bytes': ({ admin }) => admin.alterConfig({ topic: 'events' }, { 'retention.bytes': mebibyte }),
  'lowering retention.ms': ({ admin }) => admin.alterConfig({ topic: 'events' }, { 'retention.ms': 1000 }),
  'deleting records': ({ admin }) => admin.deleteRecords({ events: { 0: 10 } }),
  'deleting the topic': ({ admin }) => admin.deleteTopics(['events']),
};

test.for(Object.entries(remedies))('%s frees the full disks within seconds', async ([, remedy]) => {
  const { cluster, run } = await start(3, {
    'log.min.free.space': String(mebibyte),
    'log.retention.check.interval.ms': '300000',
    'log.segment.delete.delay.ms': '60000',
  });
  const disks = cluster.nodes.map(({ dataVolumes }) => must(dataVolumes[0]).disk);
  for (const disk of disks) disk.capacityBytes = disk.usedBytes() + 7 * mebibyte;
  const freeBytes = (): number[] => disks.map((disk) => disk.freeBytes().usable);
  await run(async (kafka, application) => {
    const config = { 'segment.bytes': 2 ** 30, 'segment.ms': 604_800_000 };
    await kafka.admin.createTopics({ events: { partitions: 1, replicationFactor: 3, config } });
    await application.sleep(3000);
    const producer = kafka.producer({ compression: 'none' });
    for (let i = 0; i < 13; i++) await producer.send('events', { value: Buffer.alloc(490_000) });
    await application.sleep(3000);
    expect(Math.max(...freeBytes())).toBeLessThan(mebibyte);
    await remedy(kafka, (ms) => application.sleep(ms));
    await application.sleep(5000);
    expect(Math.min(...freeBytes())).toBeGreaterThan(4 * mebibyte);
  });
});
