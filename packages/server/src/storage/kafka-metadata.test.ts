import { MemoryDisk } from '@tidelog/base';
import { buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { hasKafkaMetadata } from './kafka-metadata.ts';

/** A FeatureLevelRecord in Kafka's metadata record framing, as `kafka-storage format` writes it. */
const featureLevel = Buffer.concat([
  Buffer.from([1, 12, 0, 17]),
  Buffer.from('metadata.version'),
  Buffer.from([0, 33, 0]),
]);
const byJava = '#\n#Thu Dec 24 04:42:48 UTC 2026\nnode.id=1\nversion=1\n';

function directory(identity: string, value: Buffer): MemoryDisk {
  const disk = new MemoryDisk();
  disk.makeDirectory('/data/__cluster_metadata-0');
  disk.replaceFile('/data/meta.properties', Buffer.from(identity));
  const records = [{ key: null, value, timestamp: 0 }];
  disk.replaceFile('/data/__cluster_metadata-0/00000000000000000000.log', buildBatch({ records }));
  return disk;
}

test("distinguishes Apache Kafka's metadata log from Tidelog's", () => {
  expect(hasKafkaMetadata(directory(byJava, featureLevel), '/data')).toBe(true);
  expect(hasKafkaMetadata(directory(byJava, Buffer.from([0x62, 0])), '/data')).toBe(false);
  expect(hasKafkaMetadata(new MemoryDisk(), '/data')).toBe(false);
});
