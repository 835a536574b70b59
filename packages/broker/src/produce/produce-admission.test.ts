import type { TransactionVerifier } from '@tidelog/coordinator';
import { ErrorCode, readBatchHeader } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { batchOf } from '../testing/records.ts';
import { TestCluster } from '../testing/test-cluster.ts';
import { admitTransaction } from './produce-admission.ts';

test('a transactional batch is rejected if the broker became leader after skipping its verification', async () => {
  const cluster = await TestCluster.start({ brokers: 1 });
  cluster.controller.createTopic({ name: 't', topicId: 'TTTTTTTTTTTTTTTTTTTTTQ', replicas: [[1]] });
  const records = batchOf(['a'], { producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true });
  let isHere = false;
  const admission = admitTransaction({
    verifier: {
      admit: () => Promise.reject(new Error('unexpected verification request')),
    } as unknown as TransactionVerifier,
    transactionalId: 'id',
    produced: [{ name: 't', topicId: '', batches: [{ index: 0, records, header: readBatchHeader(records) }] }],
    apiVersion: 12,
    nameOf: () => 't',
    replicaOf: () => (isHere ? cluster.broker(1).replicas.get('t', 0) : undefined),
  });
  expect(admission?.done).toBeUndefined();
  expect(admission?.of(records)).toBeUndefined();
  isHere = true;
  expect(admission?.of(records)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  await cluster.stop();
});
