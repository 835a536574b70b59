/** Tests what a broker reports to the backup through `TailSource`. @tidelog/remote tests the other side. */
import { must } from '@tidelog/base';
import { VirtualBroker } from '@tidelog/broker/testing';
import { addHole } from '@tidelog/log/testing';
import { Manifests, MemoryBucket, type TailSource } from '@tidelog/remote';
import { expect, test, vi } from 'vitest';
import { NodeBroker } from '../node-broker.ts';
import { backUpBroker } from './backup.ts';

async function setUp() {
  const bucket = new MemoryBucket();
  const remote = { bucket, manifests: new Manifests(bucket), ownership: { generation: undefined } };
  const virtual = await VirtualBroker.start(undefined, (options) => new NodeBroker({ ...options, remote }));
  const broker = virtual.broker as NodeBroker;
  const addBroker = vi.fn<(source: TailSource) => void>();
  backUpBroker({ backup: { addBroker }, onStop: vi.fn() } as never, broker, vi.fn());
  const replica = await virtual.createTopic('t');
  await virtual.append(replica, 'a');
  return { virtual, broker, replica, source: must(addBroker.mock.lastCall)[0] };
}

test('only committed records are backed up, and a new leader does not claim to know all of them', async () => {
  const { virtual, replica, source } = await setUp();
  await virtual.elect(replica, 1, [1, 2]);
  await virtual.append(replica, 'b');
  expect(source.leaderOf(replica)).toMatchObject({ leaderEpoch: 1, upTo: 1, hasAllCommitted: true });
  await virtual.elect(replica, 1, [1, 2]);
  expect(source.leaderOf(replica)).toMatchObject({ leaderEpoch: 2, upTo: 1, hasAllCommitted: false });
});

test.for<[string, (fixture: Awaited<ReturnType<typeof setUp>>) => unknown]>([
  ['another broker leads', ({ virtual, replica }) => virtual.elect(replica, 2, [1, 2])],
  ['the broker may not serve', ({ replica }) => vi.spyOn(replica.core, 'mayServe').mockReturnValue(false)],
  ['its log has a hole', ({ replica }) => addHole(must(replica.log), { from: 0, to: 1 })],
  [
    'the bucket lacks the newest checkpoint',
    ({ broker }) => vi.spyOn(must(broker.tiering).audit, 'lacksCheckpoint', 'get').mockReturnValue(true),
  ],
])('a replica is not backed up while %s', async ([, change]) => {
  const fixture = await setUp();
  const { source, replica } = fixture;
  expect(source.leaderOf(replica) === undefined).toBe(false);
  await change(fixture);
  expect(source.leaderOf(replica) === undefined).toBe(true);
});

test.for([
  { jobsWereHeld: true, committing: [7], expected: [7] },
  { jobsWereHeld: false, committing: [7], expected: undefined },
  { jobsWereHeld: true, committing: undefined, expected: undefined },
])('a hold counts only if both transactions and jobs were held: %o', async ({ jobsWereHeld, committing, expected }) => {
  const { broker, source } = await setUp();
  vi.spyOn(broker.queues, 'holdAcknowledgements').mockReturnValue(() => jobsWereHeld);
  vi.spyOn(broker.transactions, 'holdCommits').mockReturnValue(() => Promise.resolve(committing));
  expect(await source.holdCommits(1000)()).toEqual(expected);
});

test('a new partition is reported once it has records, until its first leader change', async () => {
  const { virtual, replica, source } = await setUp();
  await virtual.createTopic('empty');
  expect(Array.from(source.firstEpochReplicas(), ({ topicId }) => topicId)).toEqual([replica.topicId]);
  await virtual.elect(replica, 1, [1]);
  expect([...source.firstEpochReplicas()]).toEqual([]);
});
