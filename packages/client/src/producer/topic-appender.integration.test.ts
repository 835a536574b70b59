import { silentLogger } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Kafka } from '../index.ts';
import { readPartition } from '../testing/read-all.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster();

test('a record waiting for metadata or buffer space is unaffected by reuse of its buffers', async () => {
  const { kafka } = shared;
  const producer = kafka.producer({ maxBufferedBytes: 1 });
  const bytes = Buffer.alloc(1);
  const headers: [string, Buffer][] = [['', bytes]];
  const send = (letter: string): Promise<unknown> => {
    headers[0]?.splice(0, 1, letter);
    return producer.send('reused', { key: bytes.fill(letter), value: bytes, headers, partition: 0 });
  };
  await Promise.all(['a', 'b'].map(send));
  await Promise.all(['c', 'd', 'e'].map(send));
  const records = await readPartition(kafka.cluster, 'reused', 0);
  const texts = records.map(({ key, value, headers: [one] }) => [key, value, one?.key, one?.value].join(''));
  expect(texts).toEqual(['aaaa', 'bbbb', 'cccc', 'dddd', 'eeee']);
});

test("each record's wait for buffer space counts toward its own delivery timeout from the start", async () => {
  await using servers = await createCluster();
  await using kafka = new Kafka({ brokers: servers.bootstrap, logger: silentLogger, world: createLoopWorld() });
  await kafka.admin.createTopics({ crowded: { partitions: 1 } });
  await kafka.cluster.topicMetadata('crowded');
  servers.kill(1);
  const producer = kafka.producer({ maxBufferedBytes: 1, deliveryTimeoutMs: 100 });
  const sent = Array.from({ length: 10 }, () => producer.send('crowded', { value: 'x' }).catch((one: unknown) => one));
  const ends = await Promise.all(sent);
  // Expect at least 8 of the 10 sends to time out waiting for buffer space. One record is already in the buffer, and
  // one more may enter it just as the timeout expires.
  const rejected = ends.filter((end) => /within 100 ms.*maxBufferedBytes/.test(String(end)));
  expect(rejected.length).toBeGreaterThanOrEqual(8);
  expect(ends).toMatchObject(sent.map(() => ({ code: 'TIMED_OUT' })));
  await producer.ready();
});
