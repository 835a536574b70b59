import { expect, test } from 'vitest';
import { readPartition } from '../testing/read-all.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster();

test('a record that waits for its topic or for memory has the bytes that it was sent with', async () => {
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
