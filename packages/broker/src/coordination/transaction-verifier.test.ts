import { testSettings } from '@tidelog/config/testing';
import { TransactionVerifier } from '@tidelog/coordinator';
import { createLoopWorld } from '@tidelog/base/testing';
import { newPartition, type AnyMetadataRecord } from '@tidelog/metadata';
import type { PeerConnection } from '@tidelog/net';
import { errorName, InitProducerId } from '@tidelog/protocol';
import { allowAll, type Authorizer } from '@tidelog/security';
import { afterEach, expect, test } from 'vitest';
import { pause } from '../testing/client.ts';
import { StandaloneBroker } from '../testing/standalone-broker.ts';
import { TestController } from '../testing/test-controller.ts';

const world = createLoopWorld();
const transactionalId = 'id';
const maxElements = 1000;
const oldId = 'TTTTTTTTTTTTTTTTTTTTTA';
const state = topic('__transaction_state', 'SSSSSSSSSSSSSSSSSSSSSA', 1);
const created = topic('t', oldId, 2);
const deleted = { type: 'removeTopic', topicId: oldId } as const;
const createdAgain = topic('t', 'TTTTTTTTTTTTTTTTTTTTTQ', 2);
let coordinator: StandaloneBroker;

afterEach(() => coordinator.stop());

function topic(name: string, topicId: string, leader: number): AnyMetadataRecord[] {
  return [{ type: 'topic', name, topicId }, newPartition({ topicId, partitionId: 0, replicas: [leader] })];
}

/** Starts broker 1 as the coordinator and broker 2 as the leader of `t`. Each has its own metadata image. */
async function start(authorizer: Authorizer = allowAll) {
  coordinator = await StandaloneBroker.start(world, authorizer);
  const leader = new TestController();
  for (const broker of [coordinator, leader]) broker.commit(...state, ...created);
  const init = () => coordinator.request(InitProducerId, { transactionalId, transactionTimeoutMs: 60_000 });
  let producer = await init();
  for (; producer.errorCode !== 0; producer = await init()) await pause(1);
  const sentApis: string[] = [];
  const send: PeerConnection['send'] = (api, request) => {
    sentApis.push(api.name);
    // A listener closes the connection if this throws.
    api.request.decodePrefix(api.request.encode(request, api.versions.max), api.versions.max, 0, { maxElements });
    return coordinator.request(api, request);
  };
  const verifier = new TransactionVerifier({
    world,
    peers: { to: () => ({ send, close: () => undefined }) },
    image: () => leader.image,
    here: {
      nodeId: 2,
      coordinator: { admit: () => Promise.reject(new Error('unexpected call to the local coordinator')) },
    },
    settings: testSettings({
      'add.partitions.to.txn.retry.backoff.max.ms': 0,
      'socket.request.max.elements': maxElements,
    }),
  });
  const { producerId, producerEpoch } = producer;
  const admission = { transactionalId, producerId, producerEpoch, topics: [{ name: 't', partitions: [0] }] };
  const admit = async (verifyOnly = false, topics = admission.topics) =>
    errorName(await verifier.admit({ ...admission, topics, verifyOnly }));
  return { leader, sentApis, admit };
}

test.each([
  { client: 'a newer', verifyOnly: false },
  { client: 'an older', verifyOnly: true },
])('$client client must retry until the coordinator knows of a recreated topic', async ({ verifyOnly }) => {
  const { leader, admit } = await start();
  expect(await admit()).toBe('NONE');
  leader.commit(deleted, ...createdAgain);
  // The request must fail with a retriable error. If the coordinator added the partition now, it would remove the
  // partition again on applying the old topic's deletion, and so would never write a transaction marker to it.
  expect(await admit(verifyOnly)).toBe('COORDINATOR_NOT_AVAILABLE');
  coordinator.commit(deleted);
  expect(await admit(verifyOnly)).toBe('COORDINATOR_NOT_AVAILABLE');
  coordinator.commit(...createdAgain);
  expect(await admit(verifyOnly)).toBe('NONE');
});

test('the leader checks the topic ID with the coordinator only once', async () => {
  const { sentApis, admit } = await start();
  expect([await admit(), await admit()]).toEqual(['NONE', 'NONE']);
  expect(sentApis).toEqual(['Metadata', 'AddPartitionsToTxn', 'AddPartitionsToTxn']);
});

test('verification works even if the leader lacks DESCRIBE permission on the topic', async () => {
  const authorize: Authorizer['authorize'] = (_context, _operation, { type }) => type !== 'TOPIC';
  const { leader, admit } = await start({ ...allowAll, allowsAll: false, authorize });
  expect(await admit()).toBe('NONE');
  leader.commit(deleted, ...createdAgain);
  expect(await admit()).toBe('COORDINATOR_NOT_AVAILABLE');
});

test('the verification of a Produce request at the element limit stays below that limit', async () => {
  const { admit } = await start();
  const topics = Array.from({ length: maxElements / 2 }, () => ({ name: 't', partitions: [0] }));
  expect(await admit(false, topics)).toBe('NONE');
  expect(await admit(true, [...topics, { name: 't', partitions: [1] }])).not.toBe('NONE');
});

test('verifications above the limit for those in flight fail with a retriable error', async () => {
  const { admit } = await start();
  const topics = [{ name: 't', partitions: Array.from({ length: 100 }, () => 0) }];
  const errors = await Promise.all(Array.from({ length: 1100 }, () => admit(true, topics)));
  expect(errors[0]).not.toBe('COORDINATOR_NOT_AVAILABLE');
  expect(errors.at(-1)).toBe('COORDINATOR_NOT_AVAILABLE');
  expect(await admit()).toBe('NONE');
  expect(await Promise.all([admit(true, topics), admit(true, topics)])).toEqual(['NONE', 'NONE']);
});
