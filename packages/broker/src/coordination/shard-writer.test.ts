import { ShardWriter, Timeline, type Decision } from '@tidelog/coordinator';
import { Deadlines, must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';

const decision: Decision = {
  records: [{ key: Buffer.from('k'), value: Buffer.from('v') }],
  producer: undefined,
  waiters: [],
  from: 0,
  to: 0,
  mayWait: false,
};

test('records that may be delayed are written with the next regular write or when their delay expires', async () => {
  const cluster = await ScriptedCluster.start({ brokers: 1 });
  cluster.controller.createTopic({ name: 't', topicId: 'TTTTTTTTTTTTTTTTTTTTTQ', replicas: [[1]] });
  await expect.poll(() => cluster.isSettled).toBe(true);
  const { world, replicas } = cluster.broker(1);
  const replica = replicas.get('t', 0);
  if (replica === undefined) throw new Error('the replica does not exist');
  const waits: (() => void)[] = [];
  const timers = {
    endOfTurn: (callback: () => void) => world.timers.endOfTurn(callback),
    after: (_: number, callback: () => void) => {
      waits.push(callback);
      return { cancel: () => undefined };
    },
  };
  const writer = new ShardWriter({
    world: { ...world, timers },
    deadlines: new Deadlines(world),
    replica,
    leaderEpoch: replica.leaderEpoch,
    timeline: new Timeline(),
    codec: 'none',
    commitTimeoutMs: 1000,
    onReverted: () => undefined,
    onLost: () => undefined,
  });
  const committed = (): Promise<void> => {
    return new Promise((resolve) =>
      writer.add({ ...decision, waiters: [{ ignoresTimeout: true, settle: () => resolve() }] }),
    );
  };
  writer.add({ ...decision, mayWait: true });
  writer.add({ ...decision, mayWait: true });
  await new Promise<void>((resolve) => timers.endOfTurn(resolve));
  expect([replica.logEndOffset, waits.length]).toEqual([0, 1]);
  await committed();
  const read = await replica.read({ offset: 0, maxBytes: 1e6, minOneBatch: true, upTo: 'logEnd' });
  // Byte 57 of the batch header holds the record count of the first batch.
  expect(read.kind === 'data' && read.records.contiguous(57, 4).readInt32BE(0)).toBe(3);
  waits[0]?.();
  writer.add({ ...decision, mayWait: true });
  waits[1]?.();
  await committed();
  expect(replica.logEndOffset).toBe(5);
  expect(waits).toHaveLength(2);
  await cluster.stop();
});

test('a write that spans several batches is acknowledged only when the last one is committed', async () => {
  const settings = { 'replica.fetch.max.bytes': 1 };
  const cluster = await ScriptedCluster.start({ brokers: 2, log: { maxMessageBytes: 300 }, settings });
  cluster.controller.createTopic({ name: 't', topicId: 'TTTTTTTTTTTTTTTTTTTTTQ', replicas: [[1, 2]] });
  await expect.poll(() => cluster.isSettled).toBe(true);
  const { world, replicas } = cluster.broker(1);
  const replica = must(replicas.get('t', 0));
  const writer = new ShardWriter({
    world,
    deadlines: replicas.deadlines,
    replica,
    leaderEpoch: replica.leaderEpoch,
    timeline: new Timeline(),
    codec: 'none',
    commitTimeoutMs: 60_000,
    onReverted: () => undefined,
    onLost: () => undefined,
  });
  const records = Array.from({ length: 3 }, () => ({ key: Buffer.from('k'), value: Buffer.alloc(150) }));
  const highWatermark = await new Promise<number>((resolve) => {
    const waiter = { ignoresTimeout: true, settle: () => resolve(replica.highWatermark) };
    writer.add({ ...decision, records, waiters: [waiter] });
  });
  expect(highWatermark).toBe(3);
  await cluster.stop();
});
