import { readFileSync } from 'node:fs';
import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { createCluster, freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';

const dashboard = new URL('../../../../deploy/grafana/dashboards/share-groups.json', import.meta.url);

test("an overdue queue and a share group's lag are exported, like every other metric of their dashboard", async () => {
  const [port] = await freePorts(1);
  const address = `http://127.0.0.1:${port}`;
  await using cluster = await createCluster({ settings: { 'http.listeners': address, 'health.stall.ms': 300 } });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  const scrape = async (): Promise<string> => await (await fetch(`${address}/metrics`)).text();
  const metrics = () => expect.poll(scrape, { timeout: 60_000 });
  const queue = kafka.queue<string>('emails');
  await queue.addBulk([{ value: 'a' }, { value: 'b' }]);
  await queue.setLimits({ rate: { max: 1, perMs: 3_600_000 } });
  queue.work(() => undefined);
  await metrics().toContain('tidelog_queue_jobs{queue="emails",state="waiting"} 1');
  await metrics().toContain('tidelog_queue_runs_total{queue="emails",outcome="completed"} 1');
  await cluster.clock.advance({ minutes: 6 });
  await metrics().toMatch(/tidelog_health_findings\{.*cause="queue-overdue".*\} 1/);
  await kafka.producer().send('images', [{ value: 'a' }, { value: 'b' }]);
  await kafka.admin.alterShareGroupOffsets('resizer', { images: 'earliest' });
  await metrics().toContain('tidelog_share_group_lag{group="resizer",topic="images"} 2');
  void kafka.shareConsumer({ group: 'resizer', topics: ['images'] }).run(() => undefined);
  await metrics().toContain('tidelog_share_group_lag{group="resizer",topic="images"} 0');
  await metrics().toContain('tidelog_share_group_members{group="resizer"} 1');
  const exported = new Set((await scrape()).match(/^\w+/gm));
  const names = readFileSync(dashboard, 'utf8').match(/\b(tidelog|kafka)_\w+(?=\{)/g) ?? [];
  expect(names.filter((name) => !exported.has(name))).toEqual([]);
});

test('a full queue is reported, although it uses only half of the limit', async () => {
  const [port] = await freePorts(1);
  const address = `http://127.0.0.1:${port}`;
  const settings = { 'http.listeners': address, 'health.stall.ms': 300, 'max.state.bytes': 'job_queues:2000000' };
  await using cluster = await createCluster({ settings });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  const jobs = Array.from({ length: 20_000 }, () => 1);
  await expect(kafka.queue('reminders').addBulk(jobs.map((value) => ({ value, delayMs: 86_400_000 })))).rejects.toThrow(
    'the queue is full',
  );
  const scrape = async (): Promise<string> => await (await fetch(`${address}/metrics`)).text();
  await expect.poll(scrape).toMatch(/tidelog_health_findings\{.*cause="limit-nearly-reached".*\} 1/);
});
