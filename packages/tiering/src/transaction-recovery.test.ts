import { Broker } from '@tidelog/broker';
import { batchOf, VirtualBroker } from '@tidelog/broker/testing';
import { must, transactionTopic, type MemoryDisk } from '@tidelog/base';
import { ConfigResourceType } from '@tidelog/config';
import { LeaderRecoveryState } from '@tidelog/metadata';
import { AddPartitionsToTxn, EndTxn, InitProducerId } from '@tidelog/protocol';
import { Manifests, MemoryBucket } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { addTiering } from './remote-log-manager.ts';

const retryMs = 60_000;
const topicConfig = { type: 'config', resourceType: ConfigResourceType.TOPIC, resourceName: 't' } as const;

function startTieredBroker(): Promise<VirtualBroker> {
  const bucket = new MemoryBucket();
  const storage = { bucket, manifests: new Manifests(bucket), ownership: { generation: undefined } };
  return VirtualBroker.start(undefined, (options) => {
    const broker = new Broker(options);
    addTiering(broker, { ...options, storage });
    return broker;
  });
}

/** A tiered partition without a leader has a record of an open transaction. */
async function setUp() {
  const virtual = await startTieredBroker();
  const state = await virtual.createTopic(transactionTopic);
  const replica = await virtual.createTopic('t');
  virtual.standalone.commit({ ...topicConfig, name: 'remote.storage.enable', value: 'true' });
  await virtual.createTopic('other');
  const log = must(replica.log);
  const id = { transactionalId: 'id', transactionTimeoutMs: 600_000 };
  const producer = { ...id, ...(await virtual.request(InitProducerId, id)) };
  const batch = { ...producer, baseSequence: 0, isTransactional: true };
  const verificationGuard = log.startVerification({ ...batch, supportsEpochBump: true });
  replica.append(batchOf(['x'], batch), { acks: 1, origin: 'client', verificationGuard });
  await virtual.elect(replica, -1, [1]);

  const add = (name: string) => {
    const topics = [{ name, partitions: [0] }];
    return virtual.request(AddPartitionsToTxn, { transactions: [{ ...producer, topics, verifyOnly: false }] });
  };
  /** Ends the transaction without a marker in this partition, as if that marker had been lost. */
  const end = async (committed: boolean): Promise<void> => {
    await add('other');
    await virtual.request(EndTxn, { ...producer, committed });
  };
  const electUncleanly = (): Promise<void> => {
    const election = { leader: 1, isr: [1], leaderRecoveryState: LeaderRecoveryState.RECOVERING };
    virtual.standalone.commit({ type: 'partitionChange', topicId: replica.topicId, partitionId: 0, ...election });
    return virtual.settle();
  };
  const outcome = (): string => {
    if (log.logEndOffset === 1) return 'open';
    return log.abortedTransactions({ from: 0, to: 1 }).length > 0 ? 'aborted' : 'committed';
  };
  return { virtual, state, replica, log, add, end, electUncleanly, outcome };
}

type Fixture = Awaited<ReturnType<typeof setUp>>;

test.each<[string, string, (fixture: Fixture) => unknown]>([
  ['its coordinator has committed it', 'committed', ({ end }) => end(true)],
  ['its coordinator has aborted it', 'aborted', ({ end }) => end(false)],
  ['its coordinator has no decision', 'aborted', () => undefined],
  ['it is ongoing', 'open', ({ add }) => add('t')],
])('if %s, a transaction is %s when an uncleanly elected replica begins to lead', async (_, expected, prepare) => {
  const fixture = await setUp();
  await prepare(fixture);
  await fixture.electUncleanly();
  expect([fixture.replica.role, fixture.outcome()]).toEqual(['leader', expected]);
});

test('a replica does not lead while a transaction coordinator is unavailable', async () => {
  const { virtual, state, replica, end, electUncleanly, outcome } = await setUp();
  await end(true);
  await virtual.elect(state, -1, [1]);
  await electUncleanly();
  expect(replica.role).not.toBe('leader');
  await virtual.elect(state, 1);
  await virtual.settle(retryMs);
  expect([replica.role, outcome()]).toEqual(['leader', 'committed']);
});

test('a replica does not lead if it cannot write a lost marker', async () => {
  const { virtual, replica, log, end, electUncleanly, outcome } = await setUp();
  await end(false);
  const disk = virtual.world.disk as MemoryDisk;
  disk.fault = (operation, path) => (operation === 'write' && path.startsWith(log.path) ? 'ENOSPC' : undefined);
  await electUncleanly();
  expect(replica.role).not.toBe('leader');
  disk.fault = undefined;
  await virtual.settle(retryMs);
  expect([replica.role, outcome()]).toEqual(['leader', 'aborted']);
});

async function electWithFailingSync({ virtual, log, electUncleanly }: Fixture): Promise<void> {
  const disk = virtual.world.disk as MemoryDisk;
  disk.fault = (operation, path) => {
    const opensFile = operation === 'open' || operation === 'syncDirectory';
    return opensFile && path.startsWith(log.path) && log.logEndOffset === 2 ? 'EMFILE' : undefined;
  };
  await electUncleanly();
  disk.fault = undefined;
}

function electAgainDuringSync({ virtual, electUncleanly }: Fixture): Promise<unknown> {
  return virtual.whileDiskHangs(async () => {
    await electUncleanly();
    await electUncleanly();
  });
}

test.each<[string, (fixture: Fixture) => Promise<unknown>]>([
  ['the sync succeeds', ({ electUncleanly }) => electUncleanly()],
  ['the first sync fails', electWithFailingSync],
  ['its leader epoch changes during the sync', electAgainDuringSync],
])('with flush.before.ack, a replica syncs a lost marker before it leads if %s', async (_, elect) => {
  const fixture = await setUp();
  const { virtual, log, end } = fixture;
  virtual.standalone.commit({ ...topicConfig, name: 'flush.before.ack', value: 'true' });
  await end(false);
  const syncedAtElection: number[] = [];
  virtual.broker.replicas.addLeadershipListener({
    onElected: ({ topic }) => void (topic === 't' && syncedAtElection.push(log.recoveryPoint)),
    onResigned: () => undefined,
  });
  await elect(fixture);
  await virtual.settle(retryMs);
  expect(syncedAtElection).toEqual([2]);
});

test('a replica writes no marker once another one has been elected', async () => {
  const { virtual, state, replica, end, electUncleanly, outcome } = await setUp();
  await end(true);
  await virtual.elect(state, -1, [1]);
  await electUncleanly();
  await virtual.elect(replica, 2);
  await virtual.elect(state, 1);
  await virtual.settle(retryMs);
  expect(outcome()).toBe('open');
});
