/** A consumer fetches from the follower in its rack (KIP-392), and that follower stops replicating. */
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

/** The leader has the offsets 0 to 2. The follower has only offset 0, and has left the ISR. */
async function startWithLaggingFollower() {
  const cluster = new LinkedCluster(
    3,
    { 'self.healing.enable': 'false', 'replica.lag.time.max.ms': '3000' },
    { racks: 3 },
  );
  const reader = cluster.client('reader');
  const writer = cluster.client('writer');
  const offsets: number[] = [];
  const consumer = await cluster.run(async () => {
    await cluster.sleep(5000);
    // The broken link must not affect the active controller.
    const { leaderId: controller } = await writer.admin.describeMetadataQuorum();
    const [leader = 0, follower = 0] = [1, 2, 3].filter((id) => id !== controller);
    await writer.admin.createTopics({ orders: { assignment: [[leader, follower, controller]] } });
    await writer.producer().send('orders', { value: 'first' });
    const nearFollower = reader.consumer({ topics: ['orders'], rack: `r${follower % 3}` });
    void nearFollower.run(({ offset }) => void offsets.push(offset));
    await cluster.sleep(2000);
    cluster.sim.network.link(`n${leader}`, `n${follower}`).cut();
    await writer.producer().send('orders', [{ value: 'second' }, { value: 'third' }]);
    await cluster.sleep(1000);
    return nearFollower;
  });
  expect(offsets).toEqual([0]);
  return { cluster, reader, consumer, offsets };
}

test('a consumer returns to the leader when the metadata shows that its follower has left the ISR', async () => {
  const { cluster, reader, offsets } = await startWithLaggingFollower();
  await cluster.run(async () => {
    await reader.cluster.metadata.refresh(['orders']);
    await cluster.sleep(2000);
  });
  expect(offsets).toEqual([0, 1, 2]);
});

test('a consumer keeps a position that is out of range only on a follower', async () => {
  const { cluster, consumer, offsets } = await startWithLaggingFollower();
  await cluster.run(async () => {
    consumer.seek('orders', 0, 2);
    await cluster.sleep(2000);
  });
  expect(offsets).toEqual([0, 2]);
});
