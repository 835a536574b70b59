import { TransactionVerifier } from '@tidelog/coordinator';
import { runSteps } from '@tidelog/base';
import { ErrorCode, Produce, readBatchHeader } from '@tidelog/protocol';
import { allowAll } from '@tidelog/security';
import { expect, onTestFinished, test, vi } from 'vitest';
import { until } from '../testing/client.ts';
import { batchOf } from '../testing/records.ts';
import { TestCluster } from '../testing/test-cluster.ts';
import { admitTransaction } from './produce-admission.ts';

test('a transactional batch is rejected if the broker became leader after skipping its verification', async () => {
  const cluster = await TestCluster.start({ brokers: 1 });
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
    const cluster = await TestCluster.start({ brokers: 1, authorizer: { ...allowAll, allowsAll: false, authorize } });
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
  const cluster = await TestCluster.start({ brokers: 1 });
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
