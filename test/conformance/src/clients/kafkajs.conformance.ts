/**
 * Runs the same tests on kafkajs and on @tidelog/kafkajs: the producer with every codec, the admin client, and a group
 * consumer with byte-exact verification. kafkajs has only gzip built in, so Tidelog's other codecs are registered as
 * plugins.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compress, decompress } from '@tidelog/protocol';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { clientOf, consume, kafkajsPackages, produce } from '../support/kafkajs-lines.ts';
import { writeLines } from '../support/records.ts';
import { scaled } from '../support/scale.ts';
import { pollOptions } from '../support/timeouts.ts';
import theirs, { type Admin, type Kafka as KafkaClient } from 'kafkajs';

const { CompressionCodecs, CompressionTypes: Compression, ConfigResourceTypes } = theirs;

const perCodec = scaled(2000, 20_000);
const outputMax = 64 * 1024 * 1024;
const plugins = { Snappy: 'snappy', LZ4: 'lz4', ZSTD: 'zstd' } as const;

for (const [name, codec] of Object.entries(plugins)) {
  CompressionCodecs[Compression[name as keyof typeof plugins]] = () => ({
    compress: (encoder: { buffer: Buffer }) => Promise.resolve(compress(codec, encoder.buffer)),
    decompress: (bytes: Buffer) => Promise.resolve(decompress(codec, bytes, outputMax)),
  });
}

describe.each(kafkajsPackages)('%s', (client, library) => {
  let kafka: KafkaClient;
  let directory: string;
  let admin: Admin;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'tidelog-kafkajs-'));
    kafka = clientOf(library, inject('bootstrap'));
    admin = kafka.admin();
    await admin.connect();
  });

  afterAll(async () => {
    await admin?.disconnect();
    rmSync(directory, { recursive: true, force: true });
  });

  const input = (name: string, lines: number): { path: string; digest: string } => {
    const path = join(directory, name);
    return { path, digest: writeLines(path, lines) };
  };

  test.each(['None', 'GZIP', 'Snappy', 'LZ4', 'ZSTD'] as const)(
    'records round-trip unchanged with compression %s',
    async (codec) => {
      const topic = `${client}-${codec}`;
      const { path, digest } = input(topic, perCodec);
      await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] });
      await produce(kafka, topic, path, Compression[codec]);
      expect(await admin.fetchTopicOffsets(topic)).toMatchObject([{ partition: 0, low: '0', high: String(perCodec) }]);
      expect(await consume(kafka, topic, `${topic}-group`, perCodec)).toBe(digest);
    },
  );

  test('the admin client manages topics, configs and offsets, and deletes records', async () => {
    const topic = `${client}-admin`;
    const configEntries = [{ name: 'retention.ms', value: '86400000' }];
    expect(await admin.createTopics({ topics: [{ topic, numPartitions: 3, configEntries }] })).toBe(true);
    expect(await admin.createTopics({ topics: [{ topic }] })).toBe(false);
    await expect.poll(() => admin.listTopics(), pollOptions).toContain(topic);
    await admin.createPartitions({ topicPartitions: [{ topic, count: 4 }] });
    const partitions = async (): Promise<number | undefined> =>
      (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0]?.partitions.length;
    await expect.poll(partitions, pollOptions).toBe(4);
    const { brokers, controller, clusterId } = await admin.describeCluster();
    const addresses = brokers.map(({ nodeId, host, port }) => ({ nodeId, address: `${host}:${port}` }));
    const expected = inject('bootstrap')
      .split(',')
      .map((address, i) => ({ nodeId: i + 1, address }));
    expect(addresses.toSorted((one, other) => one.nodeId - other.nodeId)).toEqual(expected);
    expect(controller).toBeOneOf([1, 2, 3]);
    expect(clusterId).toBe('conformance-cluster-01w');

    const resource = { type: ConfigResourceTypes.TOPIC, name: topic };
    const configOf = async (name: string): Promise<string | undefined> => {
      const { resources } = await admin.describeConfigs({
        includeSynonyms: true,
        resources: [{ ...resource, configNames: [name] }],
      });
      return resources[0]?.configEntries.find(({ configName }) => configName === name)?.configValue;
    };
    await expect.poll(() => configOf('retention.ms'), pollOptions).toBe('86400000');
    const entries = [{ name: 'max.message.bytes', value: '2000000' }];
    await admin.alterConfigs({ validateOnly: false, resources: [{ ...resource, configEntries: entries }] });
    await expect.poll(() => configOf('max.message.bytes'), pollOptions).toBe('2000000');
    // AlterConfigs replaces the whole configuration, so omitted keys revert to their defaults.
    await expect.poll(() => configOf('retention.ms'), pollOptions).toBe('604800000');

    const { path } = input(topic, 5000);
    await produce(kafka, topic, path, Compression.None);
    // Fetch the topic's offsets to add the topic to kafkajs's metadata cache. The next call looks up the leader only in
    // that cache.
    await admin.fetchTopicOffsets(topic);
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '4000' }] });
    const offsets = await admin.fetchTopicOffsets(topic);
    expect(offsets.find(({ partition }) => partition === 0)).toMatchObject({ low: '4000', high: '5000' });
    await admin.deleteTopics({ topics: [topic] });
    await expect.poll(() => admin.listTopics(), pollOptions).not.toContain(topic);
  });
});
