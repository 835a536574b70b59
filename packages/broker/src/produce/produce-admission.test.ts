import { TransactionVerifier } from '@tidelog/coordinator';
import { must, runSteps, transactionTopic } from '@tidelog/base';
import {
  AddPartitionsToTxn,
  EndTxn,
  ErrorCode,
  errorName,
  InitProducerId,
  Produce,
  readBatchHeader,
} from '@tidelog/protocol';
import { allowAll } from '@tidelog/security';
import { expect, onTestFinished, test, vi } from 'vitest';
import { until } from '../testing/client.ts';
import { batchOf } from '../testing/records.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';
import { VirtualBroker } from '../testing/virtual-broker.ts';
import { admitTransaction } from './produce-admission.ts';

/** The producer has the ID 0 and the epoch 1. It has not added a partition to its transaction. */
async function startProducer() {
  const virtual = await VirtualBroker.start();
  await virtual.createTopic(transactionTopic);
  const replicas = [await virtual.createTopic('a'), await virtual.createTopic('b')];
  const id = { transactionalId: 'id', transactionTimeoutMs: 60_000 };
  await virtual.request(InitProducerId, id);
  await virtual.request(InitProducerId, id);
  const producer = { ...id, producerId: 0, producerEpoch: 1 };
  /** Sends one batch for each header, each to another topic. */
  const produce = async (version: number, headers: readonly object[]): Promise<string[]> => {
    const topicData = headers.map((header, at) => {
      const records = batchOf(['x'], { ...producer, baseSequence: 0, isTransactional: true, ...header });
      return { name: must(replicas[at]).topic, partitionData: [{ index: 0, records }] };
    });
    const { responses } = await virtual.request(Produce, { ...id, acks: -1, timeoutMs: 1000, topicData }, version);
    return responses.map(({ partitionResponses }) => errorName(must(partitionResponses[0]).errorCode));
  };
  return { virtual, replicas, producer, produce };
}

test('from Produce v12, the leader adds each partition to the transaction, so that it gets a marker', async () => {
  const { virtual, replicas, producer, produce } = await startProducer();
  expect(await produce(12, [{}, {}])).toEqual(['NONE', 'NONE']);
  await virtual.request(EndTxn, { ...producer, committed: true });
  expect(replicas.map(({ lastStableOffset }) => lastStableOffset)).toEqual([2, 2]);
});

test.each([
  [10, 'a partition outside the transaction', 'INVALID_TXN_STATE', [{}]],
  [11, 'a partition outside the transaction', 'TRANSACTION_ABORTABLE', [{}]],
  [12, 'a fenced epoch', 'INVALID_PRODUCER_EPOCH', [{ producerEpoch: 0 }]],
  [12, 'a fenced epoch before the current one', 'INVALID_PRODUCER_ID_MAPPING', [{ producerEpoch: 0 }, {}]],
  [12, "another producer's ID before its own", 'INVALID_PRODUCER_ID_MAPPING', [{ producerId: 5 }, {}]],
])('Produce v%i with %s fails with %s', async (version, _, error, headers) => {
  const { replicas, produce } = await startProducer();
  expect(await produce(version, headers)).toEqual(headers.map(() => error));
  expect(replicas.map(({ logEndOffset }) => logEndOffset)).toEqual([0, 0]);
});

test("an older client's second batch does not overtake a first one that it must split", async () => {
  const { virtual, producer } = await startProducer();
  const { transactionalId, producerId, producerEpoch } = producer;
  const topics = [{ name: 'a', partitions: [0] }];
  await virtual.request(AddPartitionsToTxn, { transactions: [{ ...producer, verifyOnly: false, topics }] });
  const produce = async (baseSequence: number, values: string[]): Promise<string> => {
    const records = batchOf(values, { producerId, producerEpoch, baseSequence, isTransactional: true });
    const topicData = [{ name: 'a', partitionData: [{ index: 0, records }] }];
    const { responses } = await virtual.request(Produce, { transactionalId, acks: -1, timeoutMs: 1000, topicData }, 11);
    return errorName(must(responses[0]?.partitionResponses[0]).errorCode);
  };
  expect(await produce(0, ['x'.repeat(600_000), 'x'.repeat(600_000)])).toBe('MESSAGE_TOO_LARGE');
  expect(await produce(2, ['c'])).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
  expect([await produce(0, ['a']), await produce(1, ['b']), await produce(2, ['c'])]).toEqual(['NONE', 'NONE', 'NONE']);
});

test('a transactional batch is rejected if the broker became leader after skipping its verification', async () => {
  const cluster = await ScriptedCluster.start({ brokers: 1 });
  cluster.controller.createTopic({ name: 't', topicId: 'TTTTTTTTTTTTTTTTTTTTTQ', replicas: [[1]] });
  const records = batchOf(['a'], { producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true });
  let isHere = false;
  const steps = admitTransaction({
    verifier: {
      admit: () => Promise.reject(new Error('unexpected verification request')),
    } as unknown as TransactionVerifier,
    transactionalId: 'id',
    produced: [{ name: 't', topicId: '', batches: [{ index: 0, records, header: readBatchHeader(records) }] }],
    apiVersion: 12,
    nameOf: () => 't',
    replicaOf: () => (isHere ? cluster.broker(1).replicas.get('t', 0) : undefined),
  });
  const admission = runSteps(steps);
  expect(admission?.done).toBeUndefined();
  expect(admission?.of(records)).toBeUndefined();
  isHere = true;
  expect(admission?.of(records)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  await cluster.stop();
});

test.each([null, 'id'])(
  'Produce yields between topics without partitions (transactional ID %s)',
  async (transactionalId) => {
    const authorize = vi.fn<() => boolean>(() => true);
    const cluster = await ScriptedCluster.start({
      brokers: 1,
      authorizer: { ...allowAll, allowsAll: false, authorize },
    });
    onTestFinished(() => cluster.stop());
    await until(() => cluster.isSettled, 'the broker to apply the metadata');
    const broker = cluster.broker(1);
    const topicData = Array.from({ length: 10 }, (_, i) => ({ name: `t${i}`, partitionData: [] }));
    // Make every step use up its time slice.
    let now = broker.world.clock.monotonic();
    const slowClock = vi.spyOn(broker.world.clock, 'monotonic').mockImplementation(() => (now += 5));
    const pending = broker.request(Produce, { transactionalId, acks: 1, timeoutMs: 1000, topicData }, { version: 9 });
    slowClock.mockRestore();
    expect(authorize.mock.calls.length).toBeLessThan(topicData.length);
    await pending;
    expect(authorize.mock.calls.length).toBeGreaterThanOrEqual(topicData.length);
  },
);

test('Produce stops waiting for the transaction coordinator when its connection closes', async () => {
  const cluster = await ScriptedCluster.start({ brokers: 1 });
  onTestFinished(() => cluster.stop());
  cluster.controller.createTopic({ name: 't', topicId: 'TTTTTTTTTTTTTTTTTTTTTQ', replicas: [[1]] });
  const admit = vi.spyOn(TransactionVerifier.prototype, 'admit').mockReturnValue(new Promise(() => undefined));
  onTestFinished(() => admit.mockRestore());
  const records = batchOf(['a'], { producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true });
  const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }];
  const closed = new AbortController();
  const request = { transactionalId: 'id', acks: -1, timeoutMs: 1000, topicData };
  const pending = cluster.broker(1).request(Produce, request, { version: 9, closed: closed.signal });
  await until(() => admit.mock.calls.length > 0, 'the verification to start');
  closed.abort();
  await pending;
  expect(cluster.broker(1).replicas.get('t', 0)?.logEndOffset).toBe(0);
});
