import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ClusterImage, type MetadataResponse } from './cluster-image.ts';

const brokers = [1, 2, 3].map((nodeId) => ({ nodeId, host: `h${nodeId}`, port: 9092, rack: null }));

interface Leader {
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

function response(topics: Readonly<Record<string, readonly Leader[] | number>>, topicId = 'id'): MetadataResponse {
  return {
    clusterId: 'c',
    controllerId: 1,
    brokers,
    topics: Object.entries(topics).map(([name, leaders]) => ({
      name,
      topicId: `${topicId}-${name}`,
      isInternal: false,
      errorCode: typeof leaders === 'number' ? leaders : 0,
      partitions: (typeof leaders === 'number' ? [] : leaders).map((leader, partitionIndex) => {
        return { partitionIndex, ...leader, replicaNodes: [1, 2, 3], isrNodes: [1], offlineReplicas: [] };
      }),
    })),
  };
}

test('the client ignores metadata with an older leader epoch', () => {
  const image = new ClusterImage();
  image.update(response({ t: [{ leaderId: 2, leaderEpoch: 5 }] }));
  image.update(response({ t: [{ leaderId: 1, leaderEpoch: 4 }] }));
  expect(image.leaderOf('t', 0)).toMatchObject({ nodeId: 2, leaderEpoch: 5 });
  image.update(response({ t: [{ leaderId: 3, leaderEpoch: 6 }] }));
  expect(image.leaderOf('t', 0)?.nodeId).toBe(3);
});

test('resets leader epochs and partitions when a topic is recreated with a new ID', () => {
  const image = new ClusterImage();
  image.update(
    response({
      t: [
        { leaderId: 2, leaderEpoch: 5 },
        { leaderId: 2, leaderEpoch: 5 },
      ],
    }),
  );
  image.update(response({ t: [{ leaderId: 1, leaderEpoch: 0 }] }, 'other'));
  expect(image.leaderOf('t', 0)).toMatchObject({ nodeId: 1, leaderEpoch: 0 });
  expect(image.topics.get('t')?.partitions).toHaveLength(1);
  expect(image.nameOf('id-t')).toBeUndefined();
  expect(image.nameOf('other-t')).toBe('t');
});

test('accepts a leader hint only if its leader epoch is newer', () => {
  const image = new ClusterImage();
  image.update(response({ t: [{ leaderId: 2, leaderEpoch: 5 }] }));
  expect(image.updateLeader('t', 0, { leaderId: 3, leaderEpoch: 5 })).toBe(false);
  expect(image.updateLeader('t', 0, { leaderId: 3, leaderEpoch: 6 })).toBe(true);
  expect(image.leaderOf('t', 0)?.nodeId).toBe(3);
});

test('removes a deleted topic but keeps one that is temporarily without a leader', () => {
  const image = new ClusterImage();
  image.update(response({ t: [{ leaderId: 2, leaderEpoch: 5 }], u: [{ leaderId: 2, leaderEpoch: 5 }] }));
  image.update(response({ t: 5 }));
  expect(image.leaderOf('t', 0)?.nodeId).toBe(2);
  image.update(response({ t: 3 }));
  expect(image.topics.has('t')).toBe(false);
  expect(image.errorOf('t')).toBe(3);
  image.update(response({}), { complete: true });
  expect(image.topics.size).toBe(0);
});

const leader = { leaderId: 2, leaderEpoch: 5 };

function imageOf(metadata: MetadataResponse): ClusterImage {
  const image = new ClusterImage();
  image.update(metadata);
  return image;
}

test.each([
  [-1, 1],
  [0, 2],
  [5, 1],
])('after epoch 5, metadata that names broker 1 in epoch %i leaves broker %i as the leader', (leaderEpoch, nodeId) => {
  const image = imageOf(response({ t: [leader] }));
  image.update(response({ t: [{ leaderId: 1, leaderEpoch }] }));
  expect(image.leaderOf('t', 0)?.nodeId).toBe(nodeId);
});

test('partitions are indexed by number, and stale metadata removes none', () => {
  const metadata = response({ t: [leader, leader, leader] });
  const topics = metadata.topics.map((topic) => ({ ...topic, partitions: topic.partitions.toReversed() }));
  const image = imageOf({ ...metadata, topics });
  image.update(response({ t: [leader] }));
  expect(image.topics.get('t')?.partitions.map(({ partition }) => partition)).toEqual([0, 1, 2]);
});

test.each([
  ['t', 1],
  ['other', 0],
])('the unknown partition %s-%i has no leader, even after a hint', (topic, partition) => {
  const image = imageOf(response({ t: [leader] }));
  expect([image.updateLeader(topic, partition, leader), image.leaderOf(topic, partition)]).toEqual([false, undefined]);
});

test('a leader is known only with its address', () => {
  const image = imageOf(response({ t: [leader] }));
  image.clearBrokers();
  expect(image.leaderOf('t', 0)).toBeUndefined();
  image.addBrokers(brokers);
  image.update({ ...response({}), brokers: [], clusterId: null });
  expect([image.leaderOf('t', 0)?.host, image.brokers.size, image.clusterId, image.controllerId]).toEqual([
    'h2',
    3,
    'c',
    1,
  ]);
});

test('an address has an identity only if its host, its port and the cluster ID are known', () => {
  const image = imageOf({ ...response({}), clusterId: null });
  expect(image.identityAt('h2', 9092)).toBeUndefined();
  image.update(response({}));
  expect([image.identityAt('h2', 9092), image.identityAt('h2', 1)]).toEqual([{ clusterId: 'c', nodeId: 2 }, undefined]);
});

test('a topic is forgotten with its ID and its error once it is unused or unlisted', () => {
  const error = ErrorCode.LEADER_NOT_AVAILABLE;
  const image = imageOf(response({ kept: error, unlisted: [leader], unused: error }));
  image.update(response({ kept: [leader] }), { complete: true });
  image.retain((topic) => topic === 'kept');
  expect([...image.topics.keys()]).toEqual(['kept']);
  expect([image.nameOf('id-unlisted'), image.errorOf('unused'), image.errorOf('kept')]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});
