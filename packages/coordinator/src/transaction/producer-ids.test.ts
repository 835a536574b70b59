import { AllocateProducerIds, ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ManualPeers } from '../testing/manual-peers.ts';
import { MemoryReplicas } from '../testing/memory-replicas.ts';
import { ProducerIds } from './producer-ids.ts';

function setUp() {
  const { deps, time } = new MemoryReplicas();
  const peers = new ManualPeers();
  const ids = new ProducerIds({ ...deps, controller: peers.to(0), nodeId: 1, brokerEpoch: () => 1 });
  const allocate = (producerIdStart: number, errorCode: ErrorCode = ErrorCode.NONE): Promise<void> => {
    peers.respond(AllocateProducerIds, { errorCode, producerIdStart, producerIdLen: 10 });
    return time.advance(50);
  };
  const take = (length: number) => Array.from({ length }, () => ids.take());
  return { peers, ids, allocate, take };
}

test('the next block is prefetched once, and no ID outside of a block is issued', async () => {
  const { peers, allocate, take } = setUp();
  expect(take(2)).toEqual([undefined, undefined]);
  await allocate(0);
  expect([take(8), peers.inFlight]).toEqual([[0, 1, 2, 3, 4, 5, 6, 7], []]);
  take(1);
  await allocate(50);
  expect([take(2), peers.inFlight]).toEqual([[9, 50], []]);
});

test.each([
  ['an overlapping block (KAFKA-20031)', 9, ErrorCode.NONE],
  ['a response with an error', 50, ErrorCode.STALE_BROKER_EPOCH],
])('no ID is issued from %s', async (_, start, errorCode) => {
  const { ids, allocate, take } = setUp();
  take(1);
  await allocate(0);
  take(10);
  const issued: unknown[] = [];
  void ids.generate(60_000).then((id) => issued.push(id));
  await allocate(start, errorCode);
  await allocate(10);
  expect(issued).toEqual([10]);
  expect(await ids.generate(60_000)).toBe(11);
});
