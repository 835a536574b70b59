/** Interrupts a commit between its three durable writes: the prepare record, the markers and the complete record. */
import { must, transactionTopic } from '@tidelog/base';
import { testSettings } from '@tidelog/config/testing';
import { expiryClockAt } from '@tidelog/log';
import { AllocateProducerIds, ErrorCode, recordsOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ManualPeers } from '../testing/manual-peers.ts';
import { MemoryReplicas } from '../testing/memory-replicas.ts';
import { decodeTransaction } from './core/transaction-record-codec.ts';
import type { PartitionMarkers, TransactionMarker } from './partition-markers.ts';
import { ProducerIds } from './producer-ids.ts';
import { TransactionCoordinator } from './transaction-coordinator.ts';

const { NONE, NOT_ENOUGH_REPLICAS, COORDINATOR_NOT_AVAILABLE } = ErrorCode;
const producer = { transactionalId: 'id', producerId: 7, producerEpoch: 0 };
const topics = [{ name: 't', partitions: [0] }];

/** The producer has an open transaction in one partition. The test completes the writes of its markers. */
async function setUp() {
  const replicas = new MemoryReplicas();
  const log = replicas.createTopic(transactionTopic);
  replicas.createTopic('t');
  const peers = new ManualPeers();
  const markers: (TransactionMarker & { readonly complete: (error: ErrorCode) => void })[] = [];
  const write: PartitionMarkers['write'] = (marker) => [
    new Promise((complete) => void markers.push({ ...marker, complete })),
  ];
  const coordinator = new TransactionCoordinator({
    ...replicas.deps,
    peers,
    producerIds: new ProducerIds({ ...replicas.deps, controller: peers.to(0), nodeId: 1, brokerEpoch: () => 0 }),
    settings: testSettings(),
    here: { nodeId: 1, markers: { write } },
    expiryClock: () => expiryClockAt(0, undefined),
  });
  /** Waits until the result and the delayed records are written. */
  const settle = <T>(result?: T) => replicas.time.advance(20).then(() => result as Awaited<T>);
  const failOver = () => replicas.elect(log).then(settle);
  await failOver();
  void coordinator.init({ transactionalId: 'id', timeoutMs: 60_000, producerId: -1, producerEpoch: -1 });
  await settle();
  peers.respond(AllocateProducerIds, { errorCode: NONE, producerIdStart: producer.producerId, producerIdLen: 100 });
  await settle();
  await settle(coordinator.admit({ ...producer, topics, verifyOnly: false }));
  const commit = () => coordinator.end({ ...producer, isCommit: true, bumpsEpoch: true });
  /** Returns the status in the last record of the log, or undefined for a tombstone. */
  const storedStatus = (): string | undefined => {
    const records = log.batches.flatMap(({ bytes }) => [...recordsOf(bytes)]);
    return records.map(({ key, value }) => key && decodeTransaction(key, value)?.value).at(-1)?.status;
  };
  return { coordinator, log, markers, settle, failOver, commit, storedStatus };
}

test('a marker waits for the prepare record, and the complete record waits for the marker', async () => {
  const { log, markers, settle, commit, storedStatus } = await setUp();
  log.holds = true;
  void commit();
  await settle();
  expect([storedStatus(), markers]).toEqual(['PrepareCommit', []]);
  await settle(log.commitNext());
  expect(markers).toMatchObject([{ producerId: 7, producerEpoch: 1, transactionResult: true }]);
  expect(storedStatus()).toBe('PrepareCommit');
  await settle(markers[0]?.complete(NONE));
  expect(storedStatus()).toBe('CompleteCommit');
});

test('no marker is written if the prepare record is rejected', async () => {
  const { log, markers, settle, failOver, commit, storedStatus } = await setUp();
  log.appendErrors.push(NOT_ENOUGH_REPLICAS);
  expect(await settle(commit())).toMatchObject({ errorCode: COORDINATOR_NOT_AVAILABLE });
  await failOver();
  expect([storedStatus(), markers]).toEqual(['Ongoing', []]);
});

test('the next coordinator writes the marker again, in its own epoch, and waits for that one', async () => {
  const { markers, settle, failOver, commit, storedStatus } = await setUp();
  await settle(commit());
  await failOver();
  expect(markers).toMatchObject([{ coordinatorEpoch: 1 }, { coordinatorEpoch: 2, transactionResult: true }]);
  await settle(markers[0]?.complete(NONE));
  expect(storedStatus()).toBe('PrepareCommit');
  await settle(markers[1]?.complete(NONE));
  expect(storedStatus()).toBe('CompleteCommit');
});

test('a transactional ID is deleted if a partition has a later epoch than its marker', async () => {
  const { markers, settle, commit, storedStatus } = await setUp();
  await settle(commit());
  await settle(markers[0]?.complete(ErrorCode.INVALID_PRODUCER_EPOCH));
  expect(storedStatus()).toBeUndefined();
});

test('a partition that is missing from the metadata is not added, because it would get no marker', async () => {
  const { coordinator, settle } = await setUp();
  const admission = { ...producer, topics: [...topics, { name: 't', partitions: [0, 1] }], verifyOnly: false };
  expect(await settle(coordinator.admit(admission))).toBe(COORDINATOR_NOT_AVAILABLE);
});

test('a hold keeps a transaction from entering or leaving PrepareCommit', async () => {
  const { coordinator, markers, settle, commit, storedStatus } = await setUp();
  let release = coordinator.holdCommits(1000);
  void commit();
  await settle();
  expect(storedStatus()).toBe('Ongoing');
  expect(await settle(release())).toEqual([]);
  release = coordinator.holdCommits(1000);
  await settle(markers[0]?.complete(NONE));
  expect(storedStatus()).toBe('PrepareCommit');
  expect(await settle(release())).toEqual([producer.producerId]);
  expect(storedStatus()).toBe('CompleteCommit');
});

test("a hold reports nothing while an earlier coordinator's commit, which may be outdated, is unfinished", async () => {
  const { coordinator, settle, failOver, commit } = await setUp();
  await settle(commit());
  await failOver();
  expect(await settle(coordinator.holdCommits(1000)())).toBeUndefined();
});

test('a watch knows the start of a transaction only if it was unfinished from the beginning', async () => {
  const { coordinator, markers, settle, commit } = await setUp();
  const unfinished = coordinator.watchUnfinished();
  const { startedAt } = must(new Map(coordinator.unfinished()).get('id'));
  await settle(commit());
  expect(unfinished()).toEqual([{ producerId: 7, producerEpoch: 0, startedAt }]);
  await settle(markers[0]?.complete(NONE));
  expect(unfinished()).toEqual([{ producerId: 7, producerEpoch: -1, startedAt: -1 }]);
  await settle(coordinator.admit({ ...producer, producerEpoch: 1, topics, verifyOnly: false }));
  expect(unfinished()).toEqual([{ producerId: 7, producerEpoch: 1, startedAt: -1 }]);
});

test('a search finds the commit of an earlier transaction, and aborts the one that has lost records', async () => {
  const { coordinator, markers, settle, commit, storedStatus } = await setUp();
  await settle(commit());
  await settle(markers[0]?.complete(NONE));
  await settle(coordinator.admit({ ...producer, producerEpoch: 1, topics, verifyOnly: false }));
  const partition = { topic: 't', partition: 0 };
  const request = {
    coordinatorPartitions: [0],
    lostPartitions: [partition],
    producerIds: [],
    transactions: [0, 1].map((producerEpoch) => ({ ...partition, producerId: 7, producerEpoch, startedAt: -1 })),
    skipsDeleted: false,
  };
  const { decisions, activeProducerIds } = await settle(coordinator.resolve(request, () => false));
  expect(decisions).toEqual([
    { index: 0, isCommit: true },
    { index: 1, isCommit: false },
  ]);
  expect([activeProducerIds, storedStatus()]).toEqual([[7], 'PrepareAbort']);
});
