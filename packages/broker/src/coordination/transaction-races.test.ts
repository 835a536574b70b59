/** Changes a transaction or a leader while the transaction coordinator or the check for hanging transactions waits. */
import { must, transactionTopic } from '@tidelog/base';
import { delayNext } from '@tidelog/base/testing';
import { ErrorCode, ResolveTransactions } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { batchOf } from '../testing/records.ts';
import { VirtualBroker } from '../testing/virtual-broker.ts';

async function setUp() {
  const virtual = await VirtualBroker.start();
  const { transactions } = virtual.broker;
  const state = await virtual.createTopic(transactionTopic);
  const replica = await virtual.createTopic('t');
  const transactionalId = 'id';
  const client = { principal: 'User:a', host: '', clientId: '' };
  const { producerId, producerEpoch } = await transactions.init({
    transactionalId,
    timeoutMs: 600_000,
    producerId: -1,
    producerEpoch: -1,
    client,
  });
  const producer = { transactionalId, producerId, producerEpoch };
  let baseSequence = 0;
  /** Without `begin`, this leaves a hanging transaction. */
  const write = (id = producerId): Promise<void> => {
    const batch = { producerId: id, producerEpoch, baseSequence: baseSequence++ };
    const verificationGuard = must(replica.log).startVerification({ ...batch, supportsEpochBump: false });
    const records = batchOf(['x'], { ...batch, isTransactional: true });
    expect(
      replica.append(records, { acks: 1, origin: 'client', ...(verificationGuard && { verificationGuard }) }).kind,
    ).toBe('accepted');
    return virtual.settle();
  };
  const begin = async (): Promise<void> => {
    const topics = [{ name: 't', partitions: [0] }];
    expect(await transactions.addPartitions({ ...producer, topics, verifyOnly: false, clientVersion: 0 })).toBe(
      ErrorCode.NONE,
    );
    await write();
  };
  const commit = (): Promise<void> => {
    void transactions.end({ ...producer, isCommit: true, bumpsEpoch: false });
    return virtual.settle();
  };
  const checkTwice = (): Promise<void> => virtual.settle(10_000).then(() => virtual.settle(10_000));
  return { virtual, transactions, state, replica, write, begin, commit, checkTwice };
}

type Fixture = Awaited<ReturnType<typeof setUp>>;

test('a transaction that starts while the coordinator reports the previous one as ended is not hanging', async () => {
  const { virtual, transactions, replica, begin, commit, checkTwice } = await setUp();
  await begin();
  const resolve = transactions.resolve.bind(transactions);
  const arrived = Promise.withResolvers<void>();
  const responded = Promise.withResolvers<void>();
  const requests = vi
    .spyOn(transactions, 'resolve')
    .mockImplementationOnce((...args) =>
      arrived.promise.then(() => resolve(...args)).then((response) => responded.promise.then(() => response)),
    );
  await checkTwice();
  await commit();
  arrived.resolve();
  await virtual.settle();
  await begin();
  responded.resolve();
  await virtual.settle();
  expect([replica.lastStableOffset, replica.logEndOffset]).toEqual([2, 3]);
  expect(requests).toHaveBeenCalledOnce();
});

test.each<[string, number, (fixture: Fixture) => unknown]>([
  ['no change', 1, () => undefined],
  ['another record', 0, ({ write }) => write(99)],
  ['a new leader epoch', 0, ({ virtual, replica }) => virtual.elect(replica, 1)],
])('after %s during the search for its decision, a hanging transaction gets %d markers', async (_, markers, change) => {
  const fixture = await setUp();
  const { virtual, transactions, write, checkTwice } = fixture;
  await write(99);
  const endCheck = delayNext(transactions, 'resolve');
  await checkTwice();
  endCheck();
  const endSearch = delayNext(transactions, 'resolve');
  await virtual.settle();
  await change(fixture);
  const written = vi.spyOn(virtual.broker.markers, 'write');
  endSearch();
  await virtual.settle();
  expect(written).toHaveBeenCalledTimes(markers);
});

test.each(['deposed', 'disconnected'])(
  'a coordinator that is %s during a search reports no decision',
  async (change) => {
    const { virtual, transactions, state } = await setUp();
    const open = { producerId: 99, producerEpoch: 0, topic: 't', partition: 0, startedAt: -1, lastTimestamp: 0 };
    const input = {
      coordinatorPartitions: [0],
      lostPartitions: [],
      producerIds: [],
      transactions: [open],
      skipsDeleted: false,
    };
    const request = ResolveTransactions.request.decode(ResolveTransactions.request.encode(input, 0), 0);
    const resume = delayNext(state, 'read');
    let isClosed = false;
    const response = transactions.resolve(request, () => isClosed);
    await virtual.settle();
    if (change === 'deposed') await virtual.elect(state, 2);
    else isClosed = true;
    resume();
    await virtual.settle();
    expect((await response).errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  },
);

test('a hold is invalid if a commit has proceeded after its expiry', async () => {
  const { virtual, transactions, begin, commit } = await setUp();
  await begin();
  const release = transactions.holdCommits(100);
  await commit();
  await virtual.settle(100);
  expect(await release()).toBeUndefined();
});

test('releasing an earlier hold does not end the current one', async () => {
  const { transactions, replica, begin, commit } = await setUp();
  await begin();
  const release = transactions.holdCommits(1000);
  transactions.holdCommits(1000);
  await release();
  await commit();
  expect(replica.lastStableOffset).toBe(0);
});

test('a hold is invalid if the coordinator is deposed before its state is committed', async () => {
  const { virtual, transactions, state, begin, commit } = await setUp();
  await begin();
  await virtual.elect(state, 1, [1, 2]);
  await commit();
  const release = transactions.holdCommits(1000);
  await virtual.elect(state, 2);
  expect(await release()).toBeUndefined();
});

test('a deposed coordinator stops retrying its markers', async () => {
  const { virtual, state, replica, begin, commit } = await setUp();
  await begin();
  await virtual.elect(replica, -1, [1]);
  await commit();
  await virtual.elect(state, 2);
  await virtual.elect(replica, 1);
  await virtual.settle(100);
  expect(replica.logEndOffset).toBe(1);
});

test('the retry of a failed load does not unload the coordinator of a later leader epoch', async () => {
  const { virtual, transactions, state } = await setUp();
  const read = vi.spyOn(state, 'read').mockRejectedValueOnce(new Error('the read failed'));
  await virtual.elect(state, 1);
  await virtual.elect(state, 1);
  await virtual.settle(10_000);
  expect([transactions.serves(0), read.mock.calls.length]).toEqual([true, 2]);
});
