import { Kafka } from '@tidelog/client';
import { resetOffsets } from '@tidelog/operations';
import { allowAll } from '@tidelog/security';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { damageFirstSegment } from '../testing/damage.ts';
import { Viewer } from './viewer.ts';

test('a reset to a time goes to the end only when the leader says that no record is so late', async () => {
  await using servers = await createCluster();
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.producer().send(
    'orders',
    [1000, 2000, 3000].map((timestamp) => ({ value: 'a', timestamp })),
  );
  const viewer = new Viewer({ authorizer: allowAll, principal: 'User:ANONYMOUS' }, '127.0.0.1');
  const offsetFor = async (time: number): Promise<number | undefined> => {
    const reset = { topics: ['orders'], to: 'time', time, dryRun: true } as const;
    return (await resetOffsets(kafka, { groupId: 'billing', reset }, viewer))[0]?.after;
  };
  expect.soft(await Promise.all([1000.5, -1, -1000, 4000, 1e30].map(offsetFor))).toEqual([1, 0, 0, 3, 3]);

  damageFirstSegment(servers, 'orders-0');
  expect(await offsetFor(4000)).toBe(3);
  await expect(offsetFor(2000)).rejects.toMatchObject({ code: 'LEADER_NOT_AVAILABLE' });
});
