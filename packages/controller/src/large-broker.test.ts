/** Decisions about a broker with more partitions than fit in one batch. */
import { setImmediate } from 'node:timers/promises';
import { must, randomUuid, SeededRandom } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { changesPerBatch } from './core/decision.ts';
import { ShellHarness } from './testing/shell-harness.ts';

const count = 3 * changesPerBatch + 1;
const newIncarnation = randomUuid(new SeededRandom(99));
let harness: ShellHarness;
let oldEpoch: number;
let setupBatches: number;

const broker = () => must(harness.controller.image.cluster.broker(1));
const partitions = () => [...must(harness.controller.image.topics.get('t')).partitions.values()];
const led = () => partitions().filter(({ leader }) => leader === 1).length;
const eligible = () => partitions().filter(({ isr, elr }) => isr.includes(1) || elr.includes(1)).length;

/** Commits and runs the timers, and checks each committed state. */
async function advance(rounds = 20): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    harness.quorum.commit();
    if (broker().fenced) expect(led()).toBe(0);
    if (broker().fenced && broker().epoch !== oldEpoch) expect(eligible()).toBe(0);
    await setImmediate();
    harness.world.pass(2);
  }
}

async function completed<Response>(request: Promise<Response>): Promise<Response> {
  await advance();
  return await request;
}

function failOver(): void {
  harness.quorum.follow();
  harness.quorum.lead();
}

async function fence(): Promise<void> {
  harness.world.pass(1000);
  await advance();
  expect([broker().fenced, eligible()]).toEqual([true, count]);
}

beforeEach(async () => {
  harness = new ShellHarness({}, [], { nodeId: 11 });
  harness.quorum.lead();
  oldEpoch = await harness.bringUp(1);
  await completed(harness.createTopic('t', count));
  setupBatches = harness.quorum.batches.length;
  harness.disconnect(1);
});

afterEach(() => {
  const sizes = harness.quorum.batches.slice(setupBatches).map(({ records }) => records.length);
  expect(Math.max(...sizes)).toBeLessThanOrEqual(changesPerBatch + 1);
  expect(harness.fatal).toEqual([]);
});

test('a retried registration appends one batch per commit, and other brokers are served meanwhile', async () => {
  await fence();
  for (let attempt = 0; attempt < 3; attempt++) void harness.register(1, newIncarnation);
  await setImmediate();
  expect(harness.quorum.uncommittedBatches).toBe(1);
  const other = harness.register(2);
  harness.quorum.commit();
  expect(await other).toMatchObject({ errorCode: ErrorCode.NONE });
  expect(broker().epoch).toBe(oldEpoch);
});

const failovers = [true, false].flatMap((isFenced) => [0, 1, 2, 3, 4].map((commits) => ({ isFenced, commits })));

test.each(failovers)(
  'a crashed broker returns despite failovers between the batches: %j',
  async ({ isFenced, commits }) => {
    if (isFenced) await fence();
    const interrupted = harness.register(1, newIncarnation);
    await advance(commits);
    failOver();
    const { brokerEpoch = -1 } = await completed(harness.register(1, newIncarnation));
    expect(broker()).toMatchObject({ epoch: brokerEpoch, incarnationId: newIncarnation, fenced: true });
    expect(await interrupted).toBeOneOf([
      { errorCode: ErrorCode.NOT_CONTROLLER, brokerEpoch: -1 },
      { errorCode: ErrorCode.NONE, brokerEpoch },
    ]);

    void harness.heartbeat(1, brokerEpoch);
    await advance(commits);
    failOver();
    await completed(harness.heartbeat(1, brokerEpoch));
    expect(led()).toBe(count);
  },
);

test('an unfenced broker gets all its partitions without another heartbeat', async () => {
  await fence();
  await completed(harness.heartbeat(1, oldEpoch));
  expect(led()).toBe(count);
});

test('a live broker gets its partitions back after another process has begun to register with its ID', async () => {
  const duplicate = harness.register(1, newIncarnation);
  await completed(harness.heartbeat(1, oldEpoch));
  expect(await duplicate).toMatchObject({ errorCode: ErrorCode.DUPLICATE_BROKER_REGISTRATION });
  expect(led()).toBe(count);
});

test('one heartbeat takes all replicas of a failed log directory offline', async () => {
  await completed(harness.heartbeat(1, oldEpoch, [], [...broker().logDirs]));
  expect([led(), broker().logDirs]).toEqual([0, []]);
});

test.each(['slow fencing', 'unfencing'])('%s stops appending while the voters do not commit', async (change) => {
  if (change === 'unfencing') {
    await fence();
    void harness.heartbeat(1, oldEpoch);
  } else {
    harness.world.pass(499);
    harness.quorum.onAppend = () => harness.world.time.work(50);
  }
  for (let round = 0; round < 10; round++) {
    harness.world.pass(2);
    await setImmediate();
  }
  // The heartbeat has its own batch.
  expect(harness.quorum.uncommittedBatches).toBe(change === 'unfencing' ? 2 : 1);
});
