/** Tests that requests for a thousand nonexistent topics create no metric series and do not flood the log. */
import { createNodeWorld, silentLogger, type Logger } from '@tidelog/base';
import { emptyMetadataImage } from '@tidelog/metadata';
import { ErrorCode, Fetch, Produce } from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { produce } from '../../testing/client.ts';
import { batchOf } from '../../testing/records.ts';
import { ScriptedCluster } from '../../testing/scripted-cluster.ts';
import { TopicCreation } from '../../topics/topic-creation.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
const names = Array.from({ length: 1000 }, (_, i) => `unknown-${i}`);
/** The last Produce and Fetch version that identifies topics by name. */
const byName = { version: 12 };

test('Produce and Fetch for unknown topics create no topic metrics and log no warnings', async () => {
  const lines: string[] = [];
  const keep: Logger['warn'] = (_, message) => lines.push(message);
  const cluster = await ScriptedCluster.start({ brokers: 1, logger: { ...silentLogger, warn: keep, error: keep } });
  onTestFinished(() => cluster.stop());
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1]] });
  const broker = cluster.broker(1);
  const read = (name: string): unknown => broker.metrics.read(`kafka_server_brokertopicmetrics_${name}_total`);
  // Scrape the metrics before sending the requests. Later scrapes remove stale per-topic series only if the set of
  // topics has changed, so any series created for an unknown topic will still be visible below.
  expect(read('totalproducerequests')).toEqual([[{}, 0]]);
  const topicData = names.map((name) => ({ name, partitionData: [{ index: 0, records: batchOf(['x']) }] }));
  const produced = await broker.request(Produce, { acks: 1, timeoutMs: 5000, topicData }, byName);
  const topics = names.map((topic) => ({
    topic,
    partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }],
  }));
  const fetched = await broker.request(Fetch, { maxWaitMs: 0, minBytes: 1, topics, forgottenTopicsData: [] }, byName);
  const unknown = names.map(() => ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  expect(produced.responses.map(({ partitionResponses }) => partitionResponses[0]?.errorCode)).toEqual(unknown);
  expect(fetched.responses.map(({ partitions }) => partitions[0]?.errorCode)).toEqual(unknown);
  await produce(broker, { topicId });
  expect(read('totalproducerequests')).toEqual([
    [{}, 1],
    [{ topic: 'events' }, 1],
  ]);
  expect(lines).toEqual([]);
});

test.each([
  ['rejects', 'failed to create topic: the controller rejected the request'],
  ['is unreachable', 'failed to create topic: the controller is unreachable'],
])('auto-creating many topics logs a single warning if the controller %s', async (how, warning) => {
  const lines: string[] = [];
  const topics = names.map((name) => ({ name, errorCode: ErrorCode.POLICY_VIOLATION }));
  const creation = new TopicCreation({
    // Freeze the clock, so that everything falls into one rate limit window even on a slow machine.
    world: { ...createNodeWorld(), clock: { monotonic: () => 0, wall: () => 0 } },
    logger: { ...silentLogger, warn: (_, message) => lines.push(message) },
    controller: {
      send: () => (how === 'rejects' ? Promise.resolve({ topics } as never) : Promise.reject(new Error('away'))),
    },
    image: () => emptyMetadataImage,
    waitMs: 60_000,
  });
  await Promise.all(
    names.map((name) => creation.ensure({ name, numPartitions: 1, replicationFactor: 1, configs: [] })),
  );
  expect(lines).toEqual([warning]);
});
