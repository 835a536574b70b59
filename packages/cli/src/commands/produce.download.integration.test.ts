import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { silentLogger } from '@tidelog/base';
import { anyRecordSize, Kafka } from '@tidelog/client';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { FormattedNodes } from '../testing/formatted-nodes.ts';
import { printed } from '../testing/orders-cluster.ts';

async function download(url: string): Promise<string[]> {
  const pages: string[] = [];
  let cursor: string | undefined;
  do {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(url, { method: 'POST', headers, body: JSON.stringify({ cursor }) });
    expect(response.status).toBe(200);
    const page = (await response.json()) as { lines: string; cursor?: string };
    pages.push(page.lines);
    cursor = page.cursor;
  } while (cursor !== undefined);
  return pages;
}

test("producing the console's download restores every record's bytes, partition, order and timestamp", async () => {
  const [port] = await freePorts(1);
  const origin = `http://127.0.0.1:${port}`;
  await using nodes = await FormattedNodes.create(1, { 'admin.listeners': origin });
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  await using kafka = new Kafka({ brokers: nodes.brokerAddress(1), logger: silentLogger });
  const topic = { partitions: 2, config: { 'cleanup.policy': 'compact' } };
  await kafka.admin.createTopics({ original: topic, restored: topic });
  const headers = [
    ['tag', 'a, b'],
    ['tag', null],
    ['', Buffer.from([0xff])],
  ] as const;
  const texts = ['10', '20', '30', '', null, '\ufeffa\r\nb\u2028', '{ "id": 9007199254740993 }'];
  const values = [
    ...texts,
    // Avro records with schema ID 1. Only the first is valid UTF-8.
    Buffer.from([0, 0, 0, 0, 1, 2, 97]),
    Buffer.from([0, 0, 0, 0, 1, 0x80, 1]),
    ...Array.from({ length: 5 }, () => randomBytes(900_000)),
  ];
  const keys = ['k', Buffer.from([0xfe]), ''];
  const records = values.map((value, n) => ({ key: keys[n % 3], value, headers, partition: n % 2, timestamp: n }));
  await kafka.producer(anyRecordSize).send('original', records);

  await expect.poll(async () => (await fetch(`${origin}/api/topics/original`)).status).toBe(200);
  const pages = await download(`${origin}/api/topics/original/export`);
  expect(pages.length).toBeGreaterThan(1);
  const file = join(nodes.directory, 'original.jsonl');
  writeFileSync(file, pages.join(''));
  const options = ['--keep-partition', '--json', '--file', file, '--bootstrap-server', nodes.brokerAddress(1)];
  await printed('produce', 'restored', ...options);

  const read = async (name: string) => {
    await using consumer = kafka.consumer({ topics: [name], stopAtEnd: true });
    return (await Array.fromAsync(consumer))
      .toSorted((a, b) => a.partition - b.partition)
      .map(({ partition, offset, timestamp, key, value, headers: stored }) => {
        return { partition, offset, timestamp, key, value: value?.toString('base64'), headers: [...stored] };
      });
  };
  const restored = await read('restored');
  expect(restored).toHaveLength(records.length);
  expect(restored).toEqual(await read('original'));
});
