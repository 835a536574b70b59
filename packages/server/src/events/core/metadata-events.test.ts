import { randomUuid, SeededRandom } from '@tidelog/base';
import {
  emptyMetadataImage,
  MetadataDelta,
  newPartition,
  type AnyMetadataRecord,
  type MetadataImage,
} from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { crashedBrokers, metadataEvents } from './metadata-events.ts';

const random = new SeededRandom(1);
const topicId = randomUuid(random);

function registered(brokerId: number): AnyMetadataRecord {
  const lists = { endPoints: [], features: [], logDirs: [], cordonedLogDirs: [], demotion: 0 as const };
  const state = { rack: null, fenced: false, inControlledShutdown: false };
  return { type: 'registerBroker', brokerId, brokerEpoch: 1, incarnationId: randomUuid(random), ...lists, ...state };
}

function partition(partitionId: number, replicas: readonly number[]): AnyMetadataRecord {
  return newPartition({ topicId, partitionId, replicas });
}

/** Applies records to an image, and returns the new image and the resulting events. */
function replay(image: MetadataImage, ...records: readonly AnyMetadataRecord[]) {
  const delta = new MetadataDelta(image);
  for (const record of records) delta.replay(record);
  const next = delta.apply({ offset: image.offset + 1, epoch: 1 });
  const change = { image: next, delta, time: 5000 };
  return { image: next, events: metadataEvents(change), crashed: crashedBrokers(change) };
}

const start = replay(
  emptyMetadataImage,
  ...[1, 2, 3].map(registered),
  { type: 'topic', name: 'orders', topicId },
  ...[0, 1, 2].map((index) => partition(index, [1, 2])),
);

const fence = (brokerId: number): AnyMetadataRecord => {
  return { type: 'brokerRegistrationChange', brokerId, brokerEpoch: 1, fenced: true };
};

test('unfenced brokers and a new topic produce events', () => {
  expect(start.events.map(({ message }) => message)).toEqual([
    'broker 1 is online',
    'broker 2 is online',
    'broker 3 is online',
    'topic orders was created with 3 partitions',
  ]);
  expect(start.events[0]).toMatchObject({ event: 'broker-online', nodeId: 1 });
});

test('a fenced broker produces a broker event, a leader event and an ISR event, each with a reason', () => {
  const changes = [0, 1, 2].map((partitionId): AnyMetadataRecord => {
    return { type: 'partitionChange', topicId, partitionId, isr: [2], leader: 2 };
  });
  const { events, image } = replay(start.image, fence(1), ...changes);
  expect(events.map(({ message, reason, event }) => [message, event, reason])).toEqual([
    ['broker 1 is down', 'broker-down', 'The controller fenced it.'],
    ['3 partitions of orders changed leader', 'leader-changed', 'Broker 1 is down.'],
    ['3 partitions of orders removed broker 1 from the ISR', 'isr-shrunk', 'Broker 1 is down.'],
  ]);
  expect(events[1]?.details).toEqual(['orders-0: 1 \u2192 2', 'orders-1: 1 \u2192 2', 'orders-2: 1 \u2192 2']);
  const lost = replay(image, fence(2), { type: 'partitionChange', topicId, partitionId: 0, leader: -1 });
  expect(lost.events[1]).toMatchObject({
    message: '1 partition of orders went offline',
    reason: expect.stringContaining('last leader was broker 2'),
  });
});

test('a configuration event shows the old and new values but hides sensitive ones', () => {
  const set = (resourceType: number, resourceName: string, name: string, value: string): AnyMetadataRecord => {
    return { type: 'config', resourceType, resourceName, name, value };
  };
  const changes = [set(2, 'orders', 'retention.ms', '1000'), set(4, '1', 'ssl.keystore.password', 'secret')];
  const { events } = replay(start.image, ...changes, set(4, '1', 'made.up', 'secret'));
  expect(events.map(({ message, details }) => [message, details])).toEqual([
    ['configuration of topic orders changed', ['retention.ms: not set \u2192 1000']],
    ['configuration of broker 1 changed', ['ssl.keystore.password (hidden)', 'made.up (hidden)']],
  ]);
  expect(JSON.stringify(events)).not.toContain('secret"');
});

test.each([
  [1, 'after a crash'],
  [2, 'out-of-sync replica'],
])('the unclean election of broker %i is one event, whose reason has "%s"', (leader, reason) => {
  const change = { type: 'partitionChange', topicId, partitionId: 0 } as const;
  const { image } = replay(start.image, { ...change, leader: -1, isr: [], lastKnownElr: [1] });
  const { events } = replay(image, { ...change, leader, isr: [leader], leaderRecoveryState: 1 });
  expect(events).toMatchObject([{ event: 'unclean-election', reason: expect.stringContaining(reason) }]);
});

test.each([
  ['a clean restart', 'leader-changed', [1]],
  ['a crash', 'unclean-election', []],
])('a recovering leader that returns after %s causes the event %s', (_, event, eligibleLeaderReplicas) => {
  const change = { type: 'partitionChange', topicId, partitionId: 0 } as const;
  const { image } = replay(start.image, {
    ...change,
    leader: -1,
    isr: [],
    eligibleLeaderReplicas,
    leaderRecoveryState: 1,
  });
  const { events } = replay(image, { ...change, leader: 1, isr: [1], eligibleLeaderReplicas: [] });
  expect(events).toMatchObject([{ event }]);
});

test('a crash is a new registration that follows no controlled shutdown', () => {
  const clean = (record: AnyMetadataRecord) => ({ ...record, inControlledShutdown: true });
  const fenced = replay(start.image, fence(1), clean(fence(2)));
  expect([...start.crashed, ...fenced.crashed]).toEqual([]);
  expect(replay(fenced.image, ...[1, 2, 3].map(registered)).crashed).toEqual([1, 3]);
  expect(replay(start.image, clean(registered(1))).crashed).toEqual([]);
});
