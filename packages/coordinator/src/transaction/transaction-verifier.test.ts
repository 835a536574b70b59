import { transactionTopic } from '@tidelog/base';
import { testSettings, type TestSettings } from '@tidelog/config/testing';
import { AddPartitionsToTxn, ErrorCode, errorName, Metadata } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { idOf } from '../testing/group-harness.ts';
import { ManualPeers } from '../testing/manual-peers.ts';
import { MemoryReplicas } from '../testing/memory-replicas.ts';
import type { Admission } from './transaction-coordinator.ts';
import { admissionError, TransactionVerifier } from './transaction-verifier.ts';

const { NONE, INVALID_TXN_STATE, UNKNOWN_TOPIC_ID } = ErrorCode;
const admission = {
  transactionalId: 'payments',
  producerId: 7,
  producerEpoch: 0,
  verifyOnly: true,
  topics: [{ name: 't', partitions: [0, 1] }],
};

/** The verifier runs on broker 1, whose own coordinator fences every producer. By default, it does not retry. */
function setUp(coordinatorId: number, overrides: TestSettings = {}) {
  const replicas = new MemoryReplicas();
  const { time } = replicas;
  replicas.createTopic(transactionTopic, [coordinatorId]);
  replicas.createTopic('t');
  const peers = new ManualPeers();
  const settings = testSettings({ 'add.partitions.to.txn.retry.backoff.max.ms': 0, ...overrides });
  const here = { nodeId: 1, coordinator: { admit: () => Promise.resolve(ErrorCode.PRODUCER_FENCED) } };
  const verifier = new TransactionVerifier({ ...replicas.deps, peers, settings, here });
  const results: string[] = [];
  const admit = (fields: Partial<Admission> = {}) => {
    void verifier.admit({ ...admission, ...fields }).then((error) => results.push(errorName(error)));
    return time.advance(0);
  };
  const describeTopics = (...errors: ErrorCode[]) => {
    peers.respond(Metadata, { topics: errors.map((errorCode) => ({ errorCode, name: 't', partitions: [] })) });
    return time.advance(0);
  };
  const respond = (errors: ErrorCode[], errorCode: ErrorCode = NONE) => {
    const resultsByPartition = errors.map((partitionErrorCode, partitionIndex) => ({
      partitionIndex,
      partitionErrorCode,
    }));
    const topicResults = [{ name: 't', resultsByPartition }];
    peers.respond(AddPartitionsToTxn, {
      errorCode,
      resultsByTransaction: [{ transactionalId: 'payments', topicResults }],
    });
    return time.advance(20);
  };
  return { replicas, peers, results, admit, describeTopics, respond };
}

test.each([
  { coordinatorId: 1, isEnabled: true, verifyOnly: true, expected: 'PRODUCER_FENCED' },
  { coordinatorId: 1, isEnabled: false, verifyOnly: false, expected: 'PRODUCER_FENCED' },
  { coordinatorId: 1, isEnabled: false, verifyOnly: true, expected: 'NONE' },
  { coordinatorId: -1, isEnabled: true, verifyOnly: true, expected: 'COORDINATOR_NOT_AVAILABLE' },
])(
  'only a disabled verification succeeds without the coordinator: %j',
  async ({ coordinatorId, isEnabled, verifyOnly, expected }) => {
    const { results, admit } = setUp(coordinatorId, { 'transaction.partition.verification.enable': isEnabled });
    await admit({ verifyOnly });
    expect(results).toEqual([expected]);
  },
);

test.each([
  ['NONE', [NONE, NONE], NONE],
  ['INVALID_TXN_STATE', [NONE, INVALID_TXN_STATE], NONE],
  ['CLUSTER_AUTHORIZATION_FAILED', [], ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
])('the result is the first error of the response or of any partition: %s', async (expected, errors, errorCode) => {
  const { results, admit, describeTopics, respond } = setUp(2);
  await admit();
  await describeTopics(NONE);
  await respond(errors, errorCode);
  expect(results).toEqual([expected]);
});

test('a lost response and a concurrent transaction are retried', async () => {
  const { replicas, peers, results, admit, describeTopics, respond } = setUp(2, {
    'add.partitions.to.txn.retry.backoff.max.ms': 100,
  });
  await admit();
  await describeTopics(NONE);
  peers.loseResponse();
  await replicas.time.advance(20);
  await respond([ErrorCode.CONCURRENT_TRANSACTIONS]);
  await respond([INVALID_TXN_STATE]);
  expect(results).toEqual(['INVALID_TXN_STATE']);
});

test('a recreated topic is not added until the coordinator knows its new ID', async () => {
  const { replicas, peers, results, admit, describeTopics, respond } = setUp(2);
  await admit();
  await describeTopics(NONE);
  await respond([NONE]);
  replicas.apply({ type: 'removeTopic', topicId: idOf('t') }, { type: 'topic', name: 't', topicId: idOf('new') });
  await admit();
  expect(peers.inFlight).toMatchObject([
    { request: { topics: [{ topicId: idOf('new') }], allowAutoTopicCreation: false } },
  ]);
  await describeTopics(NONE, UNKNOWN_TOPIC_ID);
  expect([results, peers.inFlight]).toEqual([['NONE', 'COORDINATOR_NOT_AVAILABLE'], []]);
});

test.each(['NONE', 'INVALID_TXN_STATE'] as const)(
  'a verification in parts waits for the last result, %s',
  async (error) => {
    const { peers, results, admit, describeTopics, respond } = setUp(2, { 'socket.request.max.elements': 16_000 });
    const partitions = Array.from({ length: 4000 }, (_, index) => index);
    await admit({ topics: [{ name: 't', partitions }] });
    await describeTopics(NONE);
    await respond([NONE]);
    expect(peers.inFlight[0]?.request).toEqual({
      transactions: [{ ...admission, topics: [{ name: 't', partitions: partitions.slice(2000) }] }],
    });
    await respond([ErrorCode[error]]);
    expect(results).toEqual([error]);
  },
);

test('a verification fails while those in flight use 8 MiB', async () => {
  const { peers, results, admit, describeTopics } = setUp(2);
  await admit({ topics: [{ name: 't', partitions: Array.from({ length: 131_072 }, () => 0) }] });
  await admit();
  expect(results).toEqual(['COORDINATOR_NOT_AVAILABLE']);
  await describeTopics(UNKNOWN_TOPIC_ID);
  await admit();
  expect(peers.inFlight).toHaveLength(1);
});

test.each([
  ['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH', true],
  ['TRANSACTION_ABORTABLE', 'TRANSACTION_ABORTABLE', true],
  ['TRANSACTION_ABORTABLE', 'INVALID_TXN_STATE', false],
  ['NOT_COORDINATOR', 'NOT_ENOUGH_REPLICAS', true],
  ['INVALID_TXN_STATE', 'INVALID_TXN_STATE', true],
] as const)('a producer receives %s as %s (knowsAbortable: %s)', (error, expected, knowsAbortable) => {
  expect(admissionError(ErrorCode[error], { knowsAbortable })).toBe(ErrorCode[expected]);
});
