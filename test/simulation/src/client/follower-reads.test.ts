/** A consumer fetches from the follower in its rack (KIP-392), and that follower stops replicating. */
import { ErrorCode, Fetch } from '@tidelog/protocol';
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

test.each(['NOT_LEADER_OR_FOLLOWER', 'OFFSET_OUT_OF_RANGE'] as const)(
  "a consumer keeps a position beyond a follower's log end after %s",
  async (error) => {
    const { cluster, reader, consumer, offsets } = await startWithLaggingFollower();
    const send = reader.cluster.requestOnce.bind(reader.cluster);
    // Without the leader, Tidelog's followers return the first error, and Kafka's the second.
    const requestOnce: typeof send<typeof Fetch> = async (target, api, request, options) => {
      const response = await send(target, api, request, options);
      const partitions = api === Fetch ? response.responses.flatMap((topic) => topic.partitions) : [];
      for (const partition of partitions.filter(({ errorCode }) => errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER))
        Object.assign(partition, { errorCode: ErrorCode[error] });
      return response;
    };
    Object.assign(reader.cluster, { requestOnce });
    await cluster.run(async () => {
      consumer.seek('orders', 0, 2);
      // The follower first waits five seconds for the leader's confirmation.
      await cluster.sleep(7000);
    });
    expect(offsets).toEqual([0, 2]);
  },
);
