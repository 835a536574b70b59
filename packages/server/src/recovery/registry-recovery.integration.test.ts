/** Follows docs/operate/troubleshooting-clients.md#corrupt-schema-registry for an only replica without a backup. */
import { replicationSettings } from '@tidelog/config';
import { Chunks, must, schemaRegistryTopic } from '@tidelog/base';
import { ConditionalAppend, ErrorCode, Fetch } from '@tidelog/protocol';
import { MemoryBucket } from '@tidelog/remote';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { BackedUpCluster, eventually } from '../testing/backed-up-cluster.ts';
import { register, send } from '../testing/registry-requests.ts';

// A truncated replica goes offline, and the others keep leading.
test.each([
  { fault: 'corrupt', lost: 'middle' },
  { fault: 'truncated', lost: 'last' },
  { fault: 'missing', lost: 'first' },
  { fault: 'missing', lost: 'middle' },
])(
  'the repair of a log whose $lost batch is $fault keeps the other schemas and reuses no ID',
  async ({ fault, lost }) => {
    const url = `http://127.0.0.1:${(await freePorts(1))[0]}`;
    const settings = { 'remote.storage.url': undefined, 'schema.registry.listeners': url };
    await using cluster = await BackedUpCluster.create(new MemoryBucket(), 1, settings);
    await cluster.start();
    const names = ['first', 'middle', 'last'];
    const replica = () => cluster.node().broker?.broker.replicas.get(schemaRegistryTopic, 0);
    const segments = new Map<string, string>();
    for (const name of names) {
      if (fault === 'missing') replica()?.log?.rollIfOld(-1);
      segments.set(name, String(fault === 'missing' ? (replica()?.nextOffset ?? 0) : 0).padStart(20, '0'));
      await register(url, name);
    }
    const { path } = must(replica()?.log);
    await cluster.stop(1);
    const disk = cluster.disk(1);
    const segment = `${path}/${segments.get(lost)}.log`;
    const bytes = Buffer.from(disk.readFile(segment));
    const at = bytes.indexOf(lost);
    if (fault === 'missing') disk.remove(segment);
    else disk.replaceFile(segment, fault === 'corrupt' ? bytes.fill(0, at, at + 1) : bytes.subarray(0, at));
    await cluster.start();
    await eventually(() =>
      cluster.lines.some((line) => JSON.stringify(line).match(/is corrupt|has lost the segment/)),
    ).toBe(true);
    if (fault === 'missing') {
      // Without an append, the registry cannot confirm a 404. It would return 503 only after its write timeout.
      await eventually(async () => (await send(url, 'GET /schemas/ids/3')).status).toBe(200);
      const condition = { topicId: must(replica()).topicId, expectedOffset: 9, lastEpoch: -1, schemaIdFloor: 0 };
      const request = { ...condition, timeoutMs: 1000, records: Chunks.of(Buffer.alloc(0)) };
      expect((await cluster.send(ConditionalAppend, request)).errorMessage).toContain('has lost a segment');
    }
    await cluster.acceptLoss(schemaRegistryTopic);

    const kept = names.filter((name) => name !== lost);
    await eventually(async () => (await send(url, 'GET /subjects')).body).toEqual(
      kept.map((name) => `${name}-value`).sort(),
    );
    expect(await register(url, 'next')).toBeGreaterThan(10_000);
    const id = names.indexOf(lost) + 1;
    await send(url, `PUT /mode/${lost}-value`, { body: '{"mode":"IMPORT"}' });
    expect(await register(url, lost, { id, version: 1 })).toBe(id);
  },
);

test('a new replica does not copy a log that has lost a segment', async () => {
  const [url = '', metricsUrl] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const common = { ...replicationSettings(1), 'remote.storage.url': undefined };
  const listeners = { 'schema.registry.listeners': url, 'http.listeners': metricsUrl };
  await using cluster = await BackedUpCluster.create(new MemoryBucket(), 2, { ...common, ...listeners });
  cluster.voters = [1];
  await cluster.start(1);
  const log = () => cluster.node().broker?.broker.replicas.get(schemaRegistryTopic, 0)?.log;
  for (const name of ['first', 'middle', 'last']) {
    log()?.rollIfOld(-1);
    await register(url, name);
  }
  const segment = `${log()?.path}/00000000000000000000.log`;
  await cluster.stop(1);
  cluster.disk(1).remove(segment);
  await cluster.start(1);
  await eventually(async () => (await send(url, 'GET /schemas/ids/3')).status).toBe(200);
  const metrics = await (await fetch(`${metricsUrl}/metrics`)).text();
  expect(/^tidelog_schema_registry_in_sync (.*)/m.exec(metrics)?.[1]).toBe('0');

  cluster.settings = common;
  await cluster.start(2);
  await cluster.kafka.admin.alterPartitionReassignments({ [schemaRegistryTopic]: { 0: [2, 1] } });
  const topicId = must(log()).topicId;
  const topics = [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }];
  const fetchAsFollower = async () =>
    (await cluster.send(Fetch, { replicaState: { replicaId: 2 }, maxWaitMs: 0, minBytes: 0, topics })).responses[0];
  await eventually(fetchAsFollower).toMatchObject({ partitions: [{ errorCode: ErrorCode.KAFKA_STORAGE_ERROR }] });
  expect(cluster.partition(schemaRegistryTopic)?.isr).toEqual([1]);
});
