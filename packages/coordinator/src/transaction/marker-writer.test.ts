import { ErrorCode, WriteTxnMarkers } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ManualPeers } from '../testing/manual-peers.ts';
import { MemoryReplicas } from '../testing/memory-replicas.ts';
import type { Transaction } from './core/transaction.ts';
import { MarkerWriter } from './marker-writer.ts';
import type { PartitionMarkers } from './partition-markers.ts';

const retryMs = 25;

/** Starts to commit a transaction with one partition on each of `leaders`. The coordinator is broker 1. */
async function setUp(leaders: number[], clientVersion = 2) {
  const replicas = new MemoryReplicas();
  const { topicId } = replicas.createTopic('t', leaders);
  const peers = new ManualPeers();
  const local: ((error: ErrorCode) => void)[] = [];
  const write: PartitionMarkers['write'] = (_, partitions) =>
    partitions.map(() => new Promise((resolve) => void local.push(resolve)));
  const writer = new MarkerWriter({
    ...replicas.deps,
    peers,
    here: { nodeId: 1, markers: { write } },
    timeoutMs: 1000,
  });
  const job = { isCancelled: false, results: [] as object[] };
  const wait = () => replicas.time.advance(retryMs);
  const commit = (producerId: number, partitions = new Map([['t', [...leaders.keys()]]])) => {
    writer.write({
      transactionalId: 'payments',
      ending: { producerId, producerEpoch: 3, clientVersion } as Transaction,
      isCommit: true,
      partitions,
      coordinatorEpoch: 5,
      isCancelled: () => job.isCancelled,
      onWritten: (result) => void job.results.push(result),
    });
    return wait();
  };
  const respond = (partitionIndex: number, errorCode: ErrorCode) => {
    const topics = [{ name: 't', partitions: [{ partitionIndex, errorCode }] }];
    if (leaders[partitionIndex] === 1) local.shift()?.(errorCode);
    else peers.respond(WriteTxnMarkers, { markers: [{ producerId: 7, topics }] });
    return wait();
  };
  const moveTo = (leader: number) => replicas.apply({ type: 'partitionChange', topicId, partitionId: 0, leader });
  const inFlight = () => [...local.map(() => 1), ...peers.inFlight.map(({ brokerId }) => brokerId)];
  await commit(7);
  return { replicas, topicId, writer, peers, job, wait, commit, respond, moveTo, inFlight };
}

test('a transaction is complete only when every leader has written its marker', async () => {
  const { peers, job, respond, inFlight } = await setUp([1, 0, 2]);
  const marker = {
    producerId: 7,
    producerEpoch: 3,
    transactionResult: true,
    coordinatorEpoch: 5,
    transactionVersion: 2,
  };
  expect(inFlight()).toEqual([1, 0, 2]);
  expect(peers.inFlight[0]?.request).toEqual({
    markers: [{ ...marker, topics: [{ name: 't', partitionIndexes: [1] }] }],
  });
  for (const partition of [0, 1, 2]) {
    expect(job.results).toEqual([]);
    await respond(partition, ErrorCode.NONE);
  }
  expect([job.results, inFlight()]).toEqual([[{ isOutdated: false }], []]);
});

test.each([
  ['NOT_LEADER_OR_FOLLOWER', 'is retried at the current leader', [], [3]],
  ['REQUEST_TIMED_OUT', 'is retried at the current leader', [], [3]],
  ['INVALID_PRODUCER_EPOCH', 'ends the transaction as outdated', [{ isOutdated: true }], []],
  ['TRANSACTION_COORDINATOR_FENCED', 'is left to the next coordinator', [], []],
] as const)('a marker that fails with %s %s', async (error, _, results, retries) => {
  for (const leader of [1, 2]) {
    const { job, respond, moveTo, inFlight } = await setUp([leader]);
    moveTo(3);
    await respond(0, ErrorCode[error]);
    expect([job.results, inFlight()]).toEqual([results, retries]);
  }
});

test('a marker is retried if the response is lost or does not mention it', async () => {
  const { peers, job, wait, respond, inFlight } = await setUp([2]);
  peers.loseResponse();
  await wait();
  await respond(9, ErrorCode.NONE);
  expect([job.results, inFlight()]).toEqual([[], [2]]);
});

test('each marker in a request gets the result of its own producer, topic and partition', async () => {
  const { replicas, peers, wait, commit, respond } = await setUp([2]);
  replicas.createTopic('u', [2, 2]);
  const partitions = new Map(Object.entries({ u: [0, 1], t: [0] }));
  // These markers queue up behind the request in flight, and share the next one.
  await commit(8, partitions);
  await commit(9, partitions);
  await respond(0, ErrorCode.NONE);
  const written = (partitionIndex: number) => ({ partitionIndex, errorCode: ErrorCode.NONE });
  const topicsWith = (errorCode: ErrorCode) => [
    { name: 'u', partitions: [{ partitionIndex: 0, errorCode }, written(1)] },
    { name: 't', partitions: [written(0)] },
  ];
  peers.respond(WriteTxnMarkers, {
    markers: [
      { producerId: 8, topics: topicsWith(ErrorCode.REQUEST_TIMED_OUT) },
      { producerId: 9, topics: topicsWith(ErrorCode.NONE) },
    ],
  });
  await wait();
  expect(peers.inFlight).toMatchObject([
    { request: { markers: [{ producerId: 8, topics: [{ name: 'u', partitionIndexes: [0] }] }] } },
  ]);
});

test('a marker without a leader waits until its topic is deleted', async () => {
  const { replicas, topicId, job, wait, inFlight } = await setUp([-1]);
  expect([job.results, inFlight()]).toEqual([[], []]);
  replicas.apply({ type: 'removeTopic', topicId });
  await wait();
  expect(job.results).toHaveLength(1);
});

test.each(['NONE', 'REQUEST_TIMED_OUT'] as const)('a former coordinator does not continue after %s', async (error) => {
  const { job, respond, inFlight } = await setUp([1]);
  job.isCancelled = true;
  await respond(0, ErrorCode[error]);
  expect([job.results, inFlight()]).toEqual([[], []]);
});

test('a closed writer does not retry', async () => {
  const { writer, respond, inFlight } = await setUp([1]);
  writer.close();
  await respond(0, ErrorCode.REQUEST_TIMED_OUT);
  expect(inFlight()).toEqual([]);
});

test.each([
  [0, true],
  [2, false],
])(
  'a marker of transaction version %i stays in flight when its leader is fenced: %s',
  async (version, outlastsFencing) => {
    const { peers } = await setUp([2], version);
    expect(peers.inFlight).toMatchObject([{ options: { outlastsFencing } }]);
  },
);

test('the markers that are queued for an unregistered broker go to the next leader', async () => {
  const { writer, wait, commit, moveTo, inFlight } = await setUp([2]);
  await commit(8);
  moveTo(3);
  writer.onBrokerChanged(2);
  await wait();
  expect(inFlight()).toEqual([2, 3]);
});
