import { noMetrics, silentLogger } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { produce } from '../testing/client.ts';
import { TestCluster } from '../testing/test-cluster.ts';
import { GroupRetention } from './group-retention.ts';

const key = 'retention.waits.for.groups';
const waits = { type: 'config', resourceType: 2, resourceName: 'events', name: key, value: 'billing' } as const;
let cluster: TestCluster;

beforeEach(async () => {
  cluster = await TestCluster.start({ brokers: 1, log: { segmentBytes: 100, retentionBytes: 1 } });
  cluster.controller.createTopic({ name: '__consumer_offsets', topicId: 'OOOOOOOOOOOOOOOOOOOOOQ', replicas: [[1]] });
  await createAndFill('TTTTTTTTTTTTTTTTTTTTTQ');
});

afterEach(() => cluster.stop());

async function createAndFill(topicId: string): Promise<void> {
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1]] });
  for (let i = 0; i < 4; i++) await produce(cluster.broker(1), { topicId });
}

/** Runs retention and returns the log start offset. OffsetFetch returns offset 2 once `responseReady` resolves. */
async function startAfterRun(responseReady: Promise<void>): Promise<number | undefined> {
  const { store, replicas } = cluster.broker(1);
  const partitions = [{ partitionIndex: 0, committedOffset: 2, errorCode: ErrorCode.NONE }];
  const response = { groups: [{ errorCode: ErrorCode.NONE, topics: [{ name: 'events', partitions }] }] };
  await new GroupRetention({
    shareState: { callAll: () => Promise.resolve([]) },
    logger: silentLogger,
    metrics: noMetrics,
    store,
    replicas,
    peers: { to: () => ({ send: () => responseReady.then(() => response as never), close: () => undefined }) },
    settingsOf: ({ configs }, topic) =>
      configs.topic(topic).has(key) ? { groups: ['billing'], maxBytes: Infinity } : undefined,
  }).run();
  return replicas.get('events', 0)?.logStartOffset;
}

test('retention deletes only the records that the group has consumed', async () => {
  cluster.controller.commit(waits);
  expect(await startAfterRun(Promise.resolve())).toBe(2);
});

test('a retention run waits for a group that is added to the configuration during that run', async () => {
  const start = startAfterRun(Promise.resolve());
  cluster.controller.commit(waits);
  expect(await start).toBe(0);
});

test('the committed offset for a deleted topic does not apply to a recreated topic', async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  cluster.controller.commit(waits);
  const start = startAfterRun(promise);
  cluster.controller.commit({ type: 'removeTopic', topicId: 'TTTTTTTTTTTTTTTTTTTTTQ' });
  await createAndFill('UUUUUUUUUUUUUUUUUUUUUQ');
  cluster.controller.commit(waits);
  resolve();
  expect(await start).toBe(0);
});
