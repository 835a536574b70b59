/**
 * Small requests that are expensive to serve, such as names repeated thousands of times and batches that decompress to
 * 10,000 times their size. Any client can send them.
 */
import { Chunks } from '@tidelog/core';
import { buildBatch, DescribeConfigs, DescribeProducers, Metadata, Produce } from '@tidelog/protocol';
import { frameOf } from './requests.ts';

export interface Attack {
  readonly name: string;
  /** Builds the length-prefixed request frame for a topic. */
  readonly frame: (topic: string) => Buffer;
}

export const attacks: readonly Attack[] = [
  { name: '100 zstd bombs', frame: (name) => produceFrame(repeated(100, { name, records: bomb() })) },
  {
    name: 'DescribeConfigs, same broker 2,000 times',
    frame: () => {
      const resources = repeated(2000, { resourceType: 4, resourceName: '1', configurationKeys: null });
      const request = { resources, includeSynonyms: true, includeDocumentation: true };
      return frameOf(DescribeConfigs, 4, DescribeConfigs.request.encode(request, 4));
    },
  },
  {
    name: 'Metadata, same topic 15,000 times',
    frame: (name) => {
      const request = { topics: repeated(15_000, { name }), allowAutoTopicCreation: false };
      return frameOf(Metadata, 8, Metadata.request.encode(request, 8));
    },
  },
  {
    name: 'DescribeProducers, same partition 800 times',
    frame: (name) => {
      const topics = [{ name, partitionIndexes: repeated(800, 0) }];
      return frameOf(DescribeProducers, 0, DescribeProducers.request.encode({ topics }, 0));
    },
  },
  {
    name: 'Produce to 1,000 unknown topics',
    frame: () => produceFrame(Array.from({ length: 1000 }, (_, i) => ({ name: `no-such-${i}`, records: small }))),
  },
];

export const harmless: Attack = { name: 'no attack', frame: (name) => produceFrame([{ name, records: small }]) };

/** Builds a Produce request with batches from many producer IDs, so that DescribeProducers has a large response. */
export function idempotentProducers(topic: string, count: number): Buffer {
  const records = [{ key: null, value: null, timestamp: Date.now() }];
  const batches = Array.from({ length: count }, (_, i) => {
    return { name: topic, records: buildBatch({ records, producerId: 1e6 + i, producerEpoch: 0, baseSequence: 0 }) };
  });
  return produceFrame(batches);
}

const small = buildBatch({ records: [{ key: null, value: null, timestamp: Date.now() }] });

function repeated<T>(count: number, one: T): T[] {
  return Array.from({ length: count }, () => one);
}

/** Builds a valid batch with one 31 MiB record that compresses to about 1 KiB. */
function bomb(): Buffer {
  const value = Buffer.alloc(31 << 20);
  return buildBatch({ records: [{ key: null, value, timestamp: Date.now() }], codec: 'zstd' });
}

function produceFrame(batches: readonly { readonly name: string; readonly records: Buffer }[]): Buffer {
  const topicData = batches.map(({ name, records }) => {
    return { name, partitionData: [{ index: 0, records: Chunks.of(records) }] };
  });
  return frameOf(Produce, 9, Produce.request.encode({ acks: 1, timeoutMs: 30_000, topicData }, 9));
}
