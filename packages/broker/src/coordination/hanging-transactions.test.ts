import { must, transactionTopic } from '@tidelog/base';
import { ConfigResourceType } from '@tidelog/config';
import { AddPartitionsToTxn, EndTxn, InitProducerId } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { batchOf } from '../testing/records.ts';
import { VirtualBroker } from '../testing/virtual-broker.ts';

const checkIntervalMs = 5000;

/** The partition has a record of an open transaction, but the coordinator does not list the partition. */
async function setUp() {
  const virtual = await VirtualBroker.start();
  const state = await virtual.createTopic(transactionTopic);
  const replica = await virtual.createTopic('t');
  await virtual.createTopic('other');
  const log = must(replica.log);
  const id = { transactionalId: 'id', transactionTimeoutMs: 600_000 };
  const producer = { ...id, ...(await virtual.request(InitProducerId, id)) };
  const batch = { ...producer, baseSequence: 0, isTransactional: true };
  const verificationGuard = log.startVerification({ ...batch, supportsEpochBump: true });
  replica.append(batchOf(['x'], batch), { acks: 1, origin: 'client', verificationGuard });
  const add = (name: string) => {
    const topics = [{ name, partitions: [0] }];
    return virtual.request(AddPartitionsToTxn, { transactions: [{ ...producer, topics, verifyOnly: false }] });
  };
  /** Ends the transaction without a marker in this partition, as if that marker had been lost. */
  const end = async (committed: boolean): Promise<void> => {
    await add('other');
    await virtual.request(EndTxn, { ...producer, committed });
  };
  const outcomeAfter = async (checks: number): Promise<string> => {
    for (let i = 0; i < checks; i++) await virtual.settle(checkIntervalMs);
    if (replica.lastStableOffset === 0) return 'open';
    return log.abortedTransactions({ from: 0, to: 1 }).length > 0 ? 'aborted' : 'committed';
  };
  return { virtual, state, add, end, outcomeAfter };
}

test.each<[string, string, (fixture: Awaited<ReturnType<typeof setUp>>) => unknown]>([
  ['its coordinator has committed it', 'committed', ({ end }) => end(true)],
  ['its coordinator has aborted it', 'aborted', ({ end }) => end(false)],
  ['its coordinator has no decision', 'aborted', () => undefined],
  ['it is ongoing', 'open', ({ add }) => add('t')],
  ['its coordinator is unavailable', 'open', ({ virtual, state }) => virtual.elect(state, -1, [1])],
  [
    'partitions are not verified',
    'open',
    ({ virtual }) => {
      const allBrokers = { resourceType: ConfigResourceType.BROKER, resourceName: '' };
      const name = 'transaction.partition.verification.enable';
      virtual.standalone.commit({ type: 'config', ...allBrokers, name, value: 'false' });
    },
  ],
])('if %s, a transaction without a marker is %s after two checks', async (_, outcome, prepare) => {
  const fixture = await setUp();
  await prepare(fixture);
  expect(await fixture.outcomeAfter(1)).toBe('open');
  expect(await fixture.outcomeAfter(1)).toBe(outcome);
});
