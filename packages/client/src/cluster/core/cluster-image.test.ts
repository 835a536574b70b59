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
