import { offsetsTopic } from '@tidelog/base';
import { Demotion, newPartition, type AnyMetadataRecord } from '@tidelog/metadata';
import type { PeerPurpose, PeerSendOptions } from '@tidelog/net';
import { Metadata } from '@tidelog/protocol';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { until } from './testing/client.ts';
import { ShareBroker } from './testing/share-broker.ts';
import { acknowledgement } from './testing/share-member.ts';
import { TestController } from './testing/test-controller.ts';
import { UnresponsivePeers } from './testing/unresponsive-peers.ts';

const fenced = { type: 'brokerRegistrationChange', brokerId: 2, brokerEpoch: 10, fenced: true } as const;

function registration({ brokerId = 2, brokerEpoch = 10, host = 'old' } = {}): AnyMetadataRecord {
  return {
    type: 'registerBroker',
    brokerId,
    brokerEpoch,
    incarnationId: 'AAAAAAAAAAAAAAAAAAAAAA',
    endPoints: [{ name: 'PLAINTEXT', host, port: 9092, securityProtocol: 0 }],
    features: [],
    rack: null,
    fenced: false,
    inControlledShutdown: false,
    logDirs: [],
    cordonedLogDirs: [],
    demotion: 0,
  };
}

function setUp() {
  const controller = new TestController();
  const peers = new UnresponsivePeers();
  controller.commit(registration());
  controller.addPublisher(peers);
  /** Resolves with the error when the request fails. */
  const send = (purpose: PeerPurpose = 'lag', options: PeerSendOptions = {}): Promise<unknown> =>
    peers.to(2, purpose).send(Metadata, { topics: [] }, options).catch(String);
  return { controller, peers, send };
}

test('the callers with one purpose share a connection, and another purpose has its own', () => {
  const { peers, send } = setUp();
  for (const purpose of ['lag', 'lag', 'retention'] as const) void send(purpose);
  expect(peers.events).toEqual(['connect old', 'Metadata', 'Metadata', 'connect old', 'Metadata']);
});

test.each<[string, AnyMetadataRecord]>([
  ['is fenced', fenced],
  ['is unregistered', { type: 'unregisterBroker', brokerId: 2, brokerEpoch: 10 }],
  ['registers again', registration({ brokerEpoch: 11 })],
])('the requests in flight fail when the broker %s', async (_, record) => {
  const { controller, send } = setUp();
  const failures = [send('lag'), send('replication')];
  controller.commit(record);
  for (const failure of failures) expect(await failure).toContain('closed');
});

test('the requests in flight fail when a demoted broker loses a leadership, unless they outlast fencing', async () => {
  const { controller, peers, send } = setUp();
  const partition = { topicId: 'TTTTTTTTTTTTTTTTTTTTTA', partitionId: 0 };
  controller.commit({ type: 'topic', name: 't', ...partition }, newPartition({ ...partition, replicas: [2, 3] }));
  controller.commit({ type: 'brokerRegistrationChange', brokerId: 2, brokerEpoch: 10, demotion: Demotion.UNREACHABLE });
  const failure = send('transactions');
  void send('transaction-markers', { outlastsFencing: true });
  controller.commit({ type: 'partitionChange', ...partition, leader: 3 });
  expect(peers.events.filter((event) => event === 'close')).toHaveLength(1);
  expect(await failure).toContain('closed');
});

test('a change of another broker, or the start of a controlled shutdown, keeps the connection', () => {
  const { controller, peers, send } = setUp();
  void send();
  controller.commit(registration({ brokerId: 3 }));
  controller.commit({ type: 'brokerRegistrationChange', brokerId: 2, brokerEpoch: 10, inControlledShutdown: true });
  expect(peers.events).toEqual(['connect old', 'Metadata']);
});

test('a request that outlasts fencing fails only when the broker moves to another address', async () => {
  const { controller, peers, send } = setUp();
  const failure = send('transaction-markers', { outlastsFencing: true });
  controller.commit(fenced);
  controller.commit(registration({ brokerEpoch: 11 }));
  expect(peers.events.splice(0)).toEqual(['connect old', 'Metadata', 'ApiVersions', 'ApiVersions']);
  controller.commit(registration({ brokerEpoch: 12, host: 'new' }));
  expect(await failure).toContain('closed');
  void send('transaction-markers');
  expect(peers.events).toEqual(['close', 'connect new', 'Metadata']);
});

test('closing fails the requests in flight and opens no further connection', async () => {
  const { peers, send } = setUp();
  const failure = send();
  peers.close();
  expect([await failure, await send()]).toEqual([
    expect.stringContaining('closed'),
    expect.stringContaining('shutting down'),
  ]);
  expect(peers.events).toEqual(['connect old', 'Metadata', 'close']);
});

describe('when a crashed broker is fenced', () => {
  const topicId = 'TTTTTTTTTTTTTTTTTTTTTA';
  let broker: ShareBroker;
  beforeEach(async () => void (broker = await ShareBroker.start()));
  afterEach(() => broker.stop());

  function createOnCrashedBroker(name: string): void {
    const partition = newPartition({ topicId, partitionId: 0, replicas: [2] });
    broker.standalone.commit(registration(), { type: 'topic', name, topicId }, partition);
  }

  async function fenceDuring(api: string): Promise<void> {
    await until(() => broker.standalone.peers.events.includes(api), api);
    broker.standalone.commit(fenced);
  }

  test('the lag computation stops waiting for its end offsets', async () => {
    createOnCrashedBroker('events');
    const ends = broker.standalone.broker.shareState.offsets.endOffsets([{ topic: 'events', partition: 0 }]);
    await fenceDuring('ListOffsets');
    expect(await ends).toEqual(new Map());
  });

  test('retention stops waiting for the coordinator', async () => {
    createOnCrashedBroker(offsetsTopic);
    await broker.createTopic('events', { configs: { 'retention.waits.for.groups': 'billing' } });
    const cleaned = broker.standalone.broker.cleanLogs();
    await fenceDuring('ShareGroupDescribe');
    await expect(cleaned).resolves.toBeUndefined();
  });

  test('the dead-letter writer stops waiting for its response', async () => {
    createOnCrashedBroker('dlq.jobs');
    broker.configure('TOPIC', 'dlq.jobs', { 'errors.deadletterqueue.group.enable': true });
    const queue = await broker.createQueue({ group: { 'errors.deadletterqueue.topic.name': 'dlq.jobs' } });
    await queue.add(1);
    const member = queue.member('a');
    await member.fetch({ maxRecords: 1 });
    await member.acknowledge(acknowledgement('REJECT', 0, 0));
    await fenceDuring('Produce');
    await until(() => queue.stats?.deadLetterError !== undefined, 'the failure');
    expect(queue.stats).toMatchObject({
      archiving: 1,
      deadLetterError: expect.stringContaining('broker 2 is unreachable'),
    });
  });
});
