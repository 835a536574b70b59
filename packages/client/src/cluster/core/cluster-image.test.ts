import { expect, test } from 'vitest';
import { ClusterImage, type MetadataResponse } from './cluster-image.ts';

const brokers = [1, 2, 3].map((nodeId) => ({ nodeId, host: `h${nodeId}`, port: 9092, rack: null }));

interface Leader {
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

function answer(topics: Readonly<Record<string, readonly Leader[] | number>>, topicId = 'id'): MetadataResponse {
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

test('a broker that is behind does not send the client back to the former leader', () => {
  const image = new ClusterImage();
  image.update(answer({ t: [{ leaderId: 2, leaderEpoch: 5 }] }));
  image.update(answer({ t: [{ leaderId: 1, leaderEpoch: 4 }] }));
  expect(image.leaderOf('t', 0)).toMatchObject({ nodeId: 2, leaderEpoch: 5 });
  image.update(answer({ t: [{ leaderId: 3, leaderEpoch: 6 }] }));
  expect(image.leaderOf('t', 0)?.nodeId).toBe(3);
});

test('a topic that was deleted and made again starts afresh', () => {
  const image = new ClusterImage();
  image.update(
    answer({
      t: [
        { leaderId: 2, leaderEpoch: 5 },
        { leaderId: 2, leaderEpoch: 5 },
      ],
    }),
  );
  image.update(answer({ t: [{ leaderId: 1, leaderEpoch: 0 }] }, 'other'));
  expect(image.leaderOf('t', 0)).toMatchObject({ nodeId: 1, leaderEpoch: 0 });
  expect(image.topics.get('t')?.partitions).toHaveLength(1);
  expect(image.nameOf('id-t')).toBeUndefined();
  expect(image.nameOf('other-t')).toBe('t');
});

test('a leader that a response names counts when it is newer', () => {
  const image = new ClusterImage();
  image.update(answer({ t: [{ leaderId: 2, leaderEpoch: 5 }] }));
  expect(image.updateLeader('t', 0, { leaderId: 3, leaderEpoch: 5 })).toBe(false);
  expect(image.updateLeader('t', 0, { leaderId: 3, leaderEpoch: 6 })).toBe(true);
  expect(image.leaderOf('t', 0)?.nodeId).toBe(3);
});

test('a topic that is gone is forgotten; one without a leader for a moment is not', () => {
  const image = new ClusterImage();
  image.update(answer({ t: [{ leaderId: 2, leaderEpoch: 5 }], u: [{ leaderId: 2, leaderEpoch: 5 }] }));
  image.update(answer({ t: 5 }));
  expect(image.leaderOf('t', 0)?.nodeId).toBe(2);
  image.update(answer({ t: 3 }));
  expect(image.topics.has('t')).toBe(false);
  expect(image.errorOf('t')).toBe(3);
  image.update(answer({}), { complete: true });
  expect(image.topics.size).toBe(0);
});
