import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { ListOffsets } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, onTestFinished, test } from 'vitest';
import { corruptFirstSegment } from '../testing/corruption.ts';
import { GroupEvents } from './group-events.ts';

test('rebalances of the last hour are reported even if the offset lookup by time fails', async () => {
  await using servers = await createCluster({ settings: { 'offsets.topic.num.partitions': 1 }, storage: 'disk' });
  await using writer = new Kafka(servers.bootstrap);
  await writer.producer().send('orders', { value: 'a' });
  for await (const message of writer.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true })) void message;

  const segment = join(servers.directory, 'node-1', '__consumer_offsets-0', `${'0'.repeat(20)}.log`);
  const sound = readFileSync(segment);
  corruptFirstSegment(servers, '__consumer_offsets-0');
  let responses = 0;
  await using kafka = new Kafka({
    brokers: servers.bootstrap,
    requestListener: {
      onCompleted: ({ api }) => {
        // Repair the segment after two ListOffsets responses, so that the lookup by time fails but the following fetch
        // succeeds.
        if (api.name === ListOffsets.name && ++responses === 2) writeFileSync(segment, sound, { flag: 'r+' });
      },
    },
  });
  const events = new GroupEvents(kafka);
  onTestFinished(() => events.close());
  await expect.poll(() => events.read().map(({ group }) => group), { timeout: 10_000 }).toContain('billing');
});
