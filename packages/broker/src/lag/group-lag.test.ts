import { commitOffset, GroupHarness } from '@tidelog/coordinator/testing';
import { TimeSlicer, type PeerConnections } from '@tidelog/net';
import { afterEach, expect, test } from 'vitest';
import { produce } from '../testing/client.ts';
import { TestCluster } from '../testing/test-cluster.ts';
import { GroupLags, type GroupLag } from './group-lag.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
let cluster: TestCluster;

afterEach(() => cluster.stop());

test('the coordinator computes the lag of remote partitions with one request per leader', async () => {
  cluster = await TestCluster.start({ brokers: 2 });
  cluster.controller.createTopic({ name: 't', topicId, replicas: [[1], [2], [2]] });
  for (const partition of [0, 1, 2]) {
    await produce(cluster.broker(partition === 0 ? 1 : 2), { topicId, partition, values: ['a', 'b', 'c'] });
  }
  const groups = new GroupHarness();
  groups.createTopic('t', 3, topicId);
  const simple = { groupId: 'g', memberId: '', generationId: -1 };
  for (const partition of [0, 1, 2]) commitOffset(groups, { ...simple, partition, offset: partition });
  const queriedBrokers: number[] = [];
  const peers: PeerConnections = {
    open: (brokerId) => ({
      send: (api, request) => {
        queriedBrokers.push(brokerId);
        return cluster.broker(brokerId).request(api, request);
      },
      close: () => undefined,
    }),
  };
  const { replicas, world } = cluster.broker(1);
  const lags = new GroupLags({ world, replicas, peers, nodeId: 1, cores: () => [groups.core] });
  const read = async (): Promise<readonly GroupLag[]> => new TimeSlicer(world).run(lags.read());
  const [group] = await read();
  expect(group).toMatchObject({ groupId: 'g', state: 'Empty', commits: 3 });
  expect(group?.partitions.map(({ partition, lag }) => [partition, lag])).toEqual([
    [0, 3],
    [1, 2],
    [2, 1],
  ]);
  expect(queriedBrokers).toEqual([2]);
  commitOffset(groups, { ...simple, partition: 0, offset: 3 });
  const [later] = await read();
  expect(later?.partitions[0]).toMatchObject({ lag: 0, lagMs: 0 });
  expect(later?.partitions[1]?.lagMs).toBeGreaterThan(0);
});
