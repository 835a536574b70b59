import { expect, test, vi } from 'vitest';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster();

test('a record that is written while its time is looked for is not skipped', async () => {
  const { admin, cluster } = shared.kafka;
  await admin.createTopics({ racing: { partitions: 1 } });
  const producer = shared.kafka.producer();
  await producer.send('racing', { value: 'early', timestamp: 1000 });
  const ask = cluster.ask.bind(cluster);
  using _ = vi.spyOn(cluster, 'ask').mockImplementationOnce(async (...question) => {
    const answer = await ask(...question);
    await producer.send('racing', { value: 'between two questions', timestamp: 3000 });
    return answer;
  });
  expect(await admin.listOffsets({ racing: new Date(2000) })).toEqual({ racing: { 0: 1 } });
  expect(await admin.listOffsets({ racing: new Date(-1) })).toEqual({ racing: { 0: 0 } });
});

test('a topic or group named __proto__ has results and failures like any other', async () => {
  const { admin } = shared.kafka;
  const name = '__proto__';
  await expect(admin.deleteGroups([name])).rejects.toMatchObject({ code: 'GROUP_ID_NOT_FOUND' });
  expect(Object.keys(await admin.createTopics({ [name]: { partitions: 1 } }))).toEqual([name]);
  await admin.resetOffsets('odd', { [name]: 'earliest' });
  expect(Object.entries(await admin.committedOffsets('odd'))).toEqual([[name, { 0: 0 }]]);
});
