import { newPartition, type AnyMetadataRecord } from '@tidelog/metadata';
import {
  AddPartitionsToTxn,
  EndTxn,
  ErrorCode,
  InitProducerId,
  OffsetFetch,
  Produce,
  TxnOffsetCommit,
  WriteTxnMarkers,
  type ResponseOf,
} from '@tidelog/protocol';
import { afterEach, expect, test } from 'vitest';
import { pause } from '../../testing/client.ts';
import { batchOf } from '../../testing/records.ts';
import { StandaloneBroker } from '../../testing/standalone-broker.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
let standalone: StandaloneBroker;

afterEach(() => standalone.stop());

function topic(name: string, id: string): AnyMetadataRecord[] {
  return [{ type: 'topic', name, topicId: id }, newPartition({ topicId: id, partitionId: 0, replicas: [1] })];
}

async function begin(transactionalId: string): Promise<ResponseOf<typeof InitProducerId>> {
  const begun = { transactionalId, transactionTimeoutMs: 60_000 };
  const send = async (): Promise<ResponseOf<typeof InitProducerId>> => await standalone.request(InitProducerId, begun);
  let producer = await send();
  // Retry until the transaction coordinator has loaded.
  for (; producer.errorCode !== ErrorCode.NONE; producer = await send()) await pause(1);
  return producer;
}

test('WriteTxnMarkers responds only after the transactional offsets are visible (KAFKA-17507)', async () => {
  standalone = await StandaloneBroker.start();
  standalone.commit(
    ...topic('t', topicId),
    ...topic('__consumer_offsets', 'OOOOOOOOOOOOOOOOOOOOOA'),
    ...topic('__transaction_state', 'SSSSSSSSSSSSSSSSSSSSSA'),
  );
  const transactionalId = 'id';
  const { producerId, producerEpoch } = await begin(transactionalId);
  const partitions = [{ partitionIndex: 0, committedOffset: 8, committedMetadata: '' }];
  const committed = await standalone.request(TxnOffsetCommit, {
    transactionalId,
    groupId: 'g',
    producerId,
    producerEpoch,
    topics: [{ topicId, partitions }],
  });
  expect(committed.topics[0]?.partitions).toMatchObject([{ errorCode: ErrorCode.NONE }]);
  const marker = { producerId, producerEpoch: producerEpoch + 1, transactionResult: true, coordinatorEpoch: 0 };
  const topics = [{ name: '__consumer_offsets', partitionIndexes: [0] }];
  await standalone.request(WriteTxnMarkers, { markers: [{ ...marker, topics, transactionVersion: 2 }] });
  const requested = { groupId: 'g', topics: [{ topicId, partitionIndexes: [0] }] };
  const { groups } = await standalone.request(OffsetFetch, { groups: [requested], requireStable: true });
  expect(groups[0]?.topics[0]?.partitions).toMatchObject([{ errorCode: ErrorCode.NONE, committedOffset: 8 }]);
});

test('a partition that the coordinator does not know yet cannot be added to a transaction', async () => {
  standalone = await StandaloneBroker.start();
  standalone.commit(...topic('__transaction_state', 'SSSSSSSSSSSSSSSSSSSSSA'));
  const { producerId, producerEpoch } = await begin('id');
  const transaction = { transactionalId: 'id', producerId, producerEpoch, verifyOnly: false };
  const add = async (): Promise<number | undefined> => {
    const requested = { ...transaction, topics: [{ name: 't', partitions: [0] }] };
    const { resultsByTransaction } = await standalone.request(AddPartitionsToTxn, { transactions: [requested] });
    return resultsByTransaction[0]?.topicResults[0]?.resultsByPartition[0]?.partitionErrorCode;
  };
  expect(await add()).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  standalone.commit(...topic('t', topicId));
  expect(await add()).toBe(ErrorCode.NONE);
});

test('a transaction that starts with the KIP-890 protocol can be ended with the older EndTxn v4', async () => {
  standalone = await StandaloneBroker.start();
  standalone.commit(
    ...topic('t', topicId),
    ...topic('__consumer_offsets', 'OOOOOOOOOOOOOOOOOOOOOA'),
    ...topic('__transaction_state', 'SSSSSSSSSSSSSSSSSSSSSA'),
  );
  const { producerId, producerEpoch } = await begin('id');
  const producer = { transactionalId: 'id', producerId, producerEpoch };
  const partitions = [{ partitionIndex: 0, committedOffset: 8, committedMetadata: '' }];
  await standalone.request(TxnOffsetCommit, { ...producer, groupId: 'g', topics: [{ topicId, partitions }] });
  const end = async (): Promise<number> =>
    (await standalone.request(EndTxn, { ...producer, committed: true }, { apiVersion: 4 })).errorCode;
  expect(await end()).toBe(ErrorCode.NONE);
  // A repeated EndTxn returns CONCURRENT_TRANSACTIONS until the markers are written.
  await expect.poll(end, { timeout: 10_000 }).toBe(ErrorCode.NONE);
});

test.for([
  { apiVersion: 11, error: 'NOT_ENOUGH_REPLICAS' },
  { apiVersion: 12, error: 'CONCURRENT_TRANSACTIONS' },
] as const)('Produce v$apiVersion returns $error while a marker is unwritten', async ({ apiVersion, error }) => {
  standalone = await StandaloneBroker.start();
  standalone.commit(
    ...topic('t', topicId),
    // Broker 2 does not exist, so this partition never receives its marker.
    newPartition({ topicId, partitionId: 1, replicas: [2] }),
    ...topic('__transaction_state', 'SSSSSSSSSSSSSSSSSSSSSA'),
  );
  const { producerId, producerEpoch } = await begin('id');
  const producer = { transactionalId: 'id', producerId, producerEpoch };
  const transactions = [{ ...producer, verifyOnly: false, topics: [{ name: 't', partitions: [1] }] }];
  await standalone.request(AddPartitionsToTxn, { transactions });
  const next = await standalone.request(EndTxn, { ...producer, committed: true });
  const records = batchOf(['a'], {
    producerId,
    producerEpoch: next.producerEpoch,
    baseSequence: 0,
    isTransactional: true,
  });
  const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }];
  const request = { transactionalId: 'id', acks: -1, timeoutMs: 5000, topicData };
  const { responses } = await standalone.request(Produce, request, { apiVersion });
  expect(responses[0]?.partitionResponses[0]?.errorCode).toBe(ErrorCode[error]);
});
