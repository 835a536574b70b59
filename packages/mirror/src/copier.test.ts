import { EndTxn, ErrorCode, Fetch, ListOffsets, Produce } from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { Copier } from './copier.ts';
import { scriptedMirror } from './testing/scripted-mirror.ts';

/** The source has the records a, b and c. */
async function setUp() {
  const mirror = await scriptedMirror();
  const { from, to, options, journal, partition } = mirror;
  from.append('orders-0', 'abc');
  const start = (): Copier => {
    const copier = new Copier(options, journal, () => [partition]);
    onTestFinished(() => copier.stop());
    return copier;
  };
  const copies = (): string[] => to.writes.filter((write) => write.startsWith('Produce orders'));
  const untilFailed = () => expect.poll(() => partition.problem, { interval: 1 }).toBeDefined();
  return { ...mirror, start, copies, untilFailed };
}

test('committed records are sent with acks=all, and only after the journal has their numbers', async () => {
  const { from, to, start } = await setUp();
  void to.delayNext(EndTxn);
  start();
  await to.untilWritten('Produce orders-0 a b c');
  expect(to.writes.slice(1)).toEqual(['EndTxn commit', 'Produce orders-0 a b c']);
  expect([from.requestsOf(Fetch)[0]?.isolationLevel, to.requestsOf(Produce).at(-1)?.acks]).toEqual([1, -1]);
});

test('a process that was replaced sends no record', async () => {
  const { to, start, copies, untilFailed } = await setUp();
  to.failNext(EndTxn, ErrorCode.PRODUCER_FENCED);
  start();
  await untilFailed();
  expect(copies()).toEqual([]);
});

test('a rejected batch is sent again, after the copy was located', async () => {
  const { to, start, copies } = await setUp();
  void to.delayNext(EndTxn, () => to.failNext(Produce, ErrorCode.NOT_ENOUGH_REPLICAS));
  start();
  await to.untilWritten('Produce orders-0 a b c');
  expect(copies()).toEqual(['Produce orders-0 a b c: NOT_ENOUGH_REPLICAS', 'Produce orders-0 a b c']);
  expect(to.requestsOf(ListOffsets).filter(({ topics }) => topics[0]?.name === 'orders')).toHaveLength(2);
});

test("no record is planned for a target that has another producer's records", async () => {
  const { to, partition, start, untilFailed } = await setUp();
  to.append('orders-0', 'x');
  const copier = start();
  await untilFailed();
  await copier.stop();
  expect(partition.checkpoint.planned).toBe(0);
});

test('a source that was truncated below the planned records and has grown again stops its partition', async () => {
  const { from, partition, start, copies, untilFailed } = await setUp();
  partition.plan({ ranges: [{ offset: 0, count: 3 }], last: { nextOffset: 3, partitionLeaderEpoch: 0 } }, 3);
  from.truncate('orders-0', 1);
  from.append('orders-0', 'xyz');
  await from.kafka.cluster.connect({ topics: ['orders'] });
  const copier = start();
  await untilFailed();
  await copier.stop();
  expect([partition.checkpoint.state, copies()]).toEqual(['truncated', []]);
});
