import { readFileSync } from 'node:fs';
import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/core';
import { createCluster, freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';

const dashboard = new URL('../../../../deploy/grafana/dashboards/share-groups.json', import.meta.url);

test("a queue's lag and workers are exported, and so is every other metric of its dashboard", async () => {
  const [port] = await freePorts(1);
  const address = `http://127.0.0.1:${port}`;
  await using cluster = await createCluster({ settings: { 'http.listeners': address, 'health.stall.ms': 300 } });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  const scrape = async (): Promise<string> => await (await fetch(`${address}/metrics`)).text();
  const metrics = () => expect.poll(scrape, { timeout: 60_000 });
  const queue = kafka.queue<string>('emails');
  await queue.add(['a', 'b']);
  await metrics().toContain('tidelog_share_group_lag{group="emails",topic="emails"} 2');
  await using _ = queue.work(() => undefined);
  await metrics().toContain('tidelog_share_group_lag{group="emails",topic="emails"} 0');
  await metrics().toContain('tidelog_share_group_members{group="emails"} 1');
  const text = await scrape();
  const names = readFileSync(dashboard, 'utf8').match(/\b(tidelog|kafka)_\w+(?=\{)/g) ?? [];
  expect(names.filter((name) => !text.includes(`\n${name}{`))).toEqual([]);
});
