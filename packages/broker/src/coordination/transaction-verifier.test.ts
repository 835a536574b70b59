import { TransactionVerifier } from '@tidelog/coordinator';
import { createNodeWorld } from '@tidelog/core';
import { newPartition, type AnyMetadataRecord } from '@tidelog/metadata';
import type { PeerConnection } from '@tidelog/net';
import { errorName, InitProducerId } from '@tidelog/protocol';
import { allowAll, type Authorizer } from '@tidelog/security';
import { afterEach, expect, test } from 'vitest';
import { pause } from '../testing/client.ts';
import { LoneBroker } from '../testing/lone-broker.ts';
import { TestController } from '../testing/test-controller.ts';

const world = createNodeWorld();
const transactionalId = 'id';
const oldId = 'TTTTTTTTTTTTTTTTTTTTTA';
const state = topic('__transaction_state', 'SSSSSSSSSSSSSSSSSSSSSA', 1);
const created = topic('t', oldId, 2);
const deleted = { type: 'removeTopic', topicId: oldId } as const;
const createdAgain = topic('t', 'TTTTTTTTTTTTTTTTTTTTTQ', 2);
let coordinator: LoneBroker;

afterEach(() => coordinator.stop());

function topic(name: string, topicId: string, leader: number): AnyMetadataRecord[] {
  return [{ type: 'topic', name, topicId }, newPartition({ topicId, partitionId: 0, replicas: [leader] })];
}

/** Broker 1 coordinates and broker 2 leads `t`. Each reads the metadata by itself, and both have read `created`. */
async function start(authorizer: Authorizer = allowAll) {
  coordinator = await LoneBroker.start(world, authorizer);
  const leader = new TestController();
  for (const broker of [coordinator, leader]) broker.commit(...state, ...created);
  const init = () => coordinator.request(InitProducerId, { transactionalId, transactionTimeoutMs: 60_000 });
  let producer = await init();
  for (; producer.errorCode !== 0; producer = await init()) await pause(1);
  const asked: string[] = [];
  const send: PeerConnection['send'] = (api, request) => {
    asked.push(api.name);
    return coordinator.request(api, request);
  };
  const gate = new TransactionVerifier({
    world,
    peers: { open: () => ({ send, close: () => undefined }) },
    image: () => leader.image,
    here: { nodeId: 2, coordinator: { admit: () => Promise.reject(new Error('coordinated elsewhere')) } },
    verifies: () => true,
    timeoutMs: 1000,
    retryMs: 0,
    retryMaxMs: 0,
  });
  const { producerId, producerEpoch } = producer;
  const admission = { transactionalId, producerId, producerEpoch, topics: [{ name: 't', partitions: [0] }] };
  const admit = async (verifyOnly = false) => errorName(await gate.admit({ ...admission, verifyOnly }));
  return { leader, asked, admit };
}

test.each([
  { client: 'a newer', verifyOnly: false },
  { client: 'an older', verifyOnly: true },
])('$client client waits until the coordinator has heard that a topic was created again', async ({ verifyOnly }) => {
  const { leader, admit } = await start();
  expect(await admit()).toBe('NONE');
  leader.commit(deleted, ...createdAgain);
  // The coordinator would take the deletion, which it has yet to read, for the end of this topic, and write no marker.
  expect(await admit(verifyOnly)).toBe('COORDINATOR_NOT_AVAILABLE');
  coordinator.commit(deleted);
  expect(await admit(verifyOnly)).toBe('COORDINATOR_NOT_AVAILABLE');
  coordinator.commit(...createdAgain);
  expect(await admit(verifyOnly)).toBe('NONE');
});

test('a coordinator is asked about a topic once', async () => {
  const { asked, admit } = await start();
  expect([await admit(), await admit()]).toEqual(['NONE', 'NONE']);
  expect(asked).toEqual(['Metadata', 'AddPartitionsToTxn', 'AddPartitionsToTxn']);
});

test('a leader need not be allowed to describe the topic', async () => {
  const authorize: Authorizer['authorize'] = (_context, _operation, { type }) => type !== 'TOPIC';
  const { leader, admit } = await start({ ...allowAll, allowsAll: false, authorize });
  expect(await admit()).toBe('NONE');
  leader.commit(deleted, ...createdAgain);
  expect(await admit()).toBe('COORDINATOR_NOT_AVAILABLE');
});
