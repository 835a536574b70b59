import type { Kafka } from '@tidelog/client';
import { expect, test } from 'vitest';
import { planMirror } from './dry-run.ts';
import { forceCutOver } from './standby.ts';
import { eventually, letters, lines, TestMirror } from './testing/test-mirror.ts';

const hour = '3600000';
const week = '604800000';
const year = '31536000000';
const adoptHour = /^orders: retention.ms .*"tidelog configs alter --topic orders --add-config retention.ms=3600000"/;

async function valueOf({ admin }: Kafka, key: string): Promise<unknown> {
  const settings = await admin.describeConfig({ topic: 'orders' });
  return settings[key]?.value;
}

async function alter({ admin }: Kafka, changes: Record<string, string | null>): Promise<void> {
  await admin.alterConfig({ topic: 'orders' }, changes);
}

test.concurrent('a copy keeps its longer retention, and each command shows how to adopt the shorter one', async () => {
  await using mirror = await TestMirror.copied({ config: { 'retention.ms': hour } });
  await alter(mirror.target, { 'retention.ms': year });
  await alter(mirror.source, { 'delete.retention.ms': '1000' });
  mirror.start();
  await eventually(() =>
    expect(mirror.infos).toContain('orders: changed delete.retention.ms on the target from 86400000 to 1000'),
  );
  await mirror.caughtUp();
  const findings = { problems: [], warnings: lines(adoptHour) };
  expect(await planMirror(mirror.options)).toMatchObject(findings);
  expect(await mirror.status()).toMatchObject(findings);
  expect(await mirror.verify()).toMatchObject(findings);
  expect(await mirror.cutOver()).toEqual(findings);
  expect(await valueOf(mirror.target, 'retention.ms')).toBe(year);
  expect(mirror.infos).toContain('orders: changed max.message.bytes on the target from 8388608 to 1048588');

  await alter(mirror.target, { 'retention.ms': hour });
  expect(await mirror.status()).toMatchObject({ warnings: [] });
});

test.concurrent.each([
  { copy: 'a new copy', config: undefined },
  { copy: 'a topic that was created in advance', config: {} },
  { copy: 'a copy with an override of a week', config: { 'retention.ms': week } },
])('$copy keeps the old records that the source keeps by their arrival', async ({ config }) => {
  const records = letters('abc').map((record) => ({ ...record, timestamp: Date.now() - 2 * Number(week) }));
  await using mirror = await TestMirror.create({ records });
  if (config !== undefined) await mirror.to.createTopics({ orders: { config } });
  await mirror.copy();
  await mirror.to.clock.advance({ hours: 1 });
  expect(await mirror.verify()).toMatchObject({ records: 3, problems: [], warnings: [] });
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: [] });
  await mirror.to.clock.advance({ days: 6 });
  expect(await mirror.to.records('orders')).toHaveLength(3);
  await mirror.to.clock.advance({ days: 1 });
  expect(await mirror.to.records('orders')).toEqual([]);
});

test.concurrent('a promotion keeps a retention that was raised after the mirror had stopped', async () => {
  await using mirror = await TestMirror.copied({ config: { 'retention.ms': hour } });
  await alter(mirror.target, { 'retention.ms': year });
  expect(await forceCutOver(mirror.options)).toEqual({
    problems: [],
    warnings: expect.arrayContaining(lines(adoptHour)),
  });
  expect(await valueOf(mirror.target, 'retention.ms')).toBe(year);
});

test.concurrent('a rollback keeps the retention that the old topic inherits from its broker', async () => {
  await using mirror = await TestMirror.copied();
  await mirror.cutOver();
  mirror.reverse();
  await alter(mirror.source, { 'retention.ms': hour });
  await mirror.copy();
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: lines(adoptHour) });
  expect(await valueOf(mirror.target, 'retention.ms')).toBe('604800000');
});

test.concurrent('a topic that was created in advance keeps its overrides, but not its defaults', async () => {
  await using mirror = await TestMirror.create({ config: { 'retention.ms': hour, 'cleanup.policy': 'compact' } });
  await mirror.to.createTopics({ orders: { config: { 'retention.ms': year } } });
  expect(await planMirror(mirror.options)).toMatchObject({ problems: [], warnings: lines(adoptHour) });
  await mirror.copy();
  expect(await valueOf(mirror.target, 'retention.ms')).toBe(year);
  expect(await valueOf(mirror.target, 'cleanup.policy')).toBe('compact');
});

test.concurrent('an override that the source removes can raise the retention, but not lower it', async () => {
  const config = { 'retention.ms': -1, 'retention.waits.for.groups': 'billing', 'retention.waits.max.bytes': 1000 };
  await using mirror = await TestMirror.copied({ config });
  await alter(mirror.source, Object.fromEntries(Object.keys(config).map((key) => [key, null])));
  const warnings = lines(/retention.ms=604800000"/, /retention.waits.for.groups="/);
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings });
  const values = await Promise.all(Object.keys(config).map((key) => valueOf(mirror.target, key)));
  expect(values).toEqual(['-1', 'billing', '10737418240']);
});

test.concurrent.each([
  { wanted: 'compact', own: 'delete', kept: '' },
  { wanted: 'compact,delete', own: 'compact', kept: 'compact' },
])('a copy with the policy $own does not get $wanted', async ({ wanted, own, kept }) => {
  await using mirror = await TestMirror.create();
  // The copy begins with a gap, which a topic that is only compacted cannot delete.
  await mirror.source.admin.deleteRecords({ orders: { 0: 1 } });
  await alter(mirror.source, { 'cleanup.policy': own });
  await mirror.copy();
  await alter(mirror.source, { 'cleanup.policy': wanted });
  const warnings = expect.arrayContaining(lines(new RegExp(`cleanup.policy=${wanted}"`)));
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings });
  expect(await valueOf(mirror.target, 'cleanup.policy')).toBe(kept);
  expect(await mirror.verify()).toMatchObject({ records: 2, problems: [] });
});

test.concurrent("the source's retention does not explain a record that a copy with a longer one lacks", async () => {
  await using mirror = await TestMirror.copied({ config: { 'retention.ms': hour } });
  await alter(mirror.target, { 'retention.ms': year });
  await mirror.target.admin.deleteRecords({ orders: { 0: 1 } });
  mirror.skip(Number(hour));
  expect(await mirror.verify()).toMatchObject({ problems: lines(/offset 0 is missing on the target/) });
});

test.concurrent.each([
  { policy: 'compact', advice: /--before 2" on the target. That command needs cleanup.policy=compact,delete/ },
  { policy: 'delete', advice: /--before 2" on the target$/ },
])('a $policy copy keeps the records that a now compacted source has deleted', async ({ policy, advice }) => {
  await using mirror = await TestMirror.copied({ config: { 'cleanup.policy': policy } });
  await alter(mirror.source, { 'cleanup.policy': 'compact,delete' });
  await mirror.source.admin.deleteRecords({ orders: { 0: 2 } });
  await alter(mirror.source, { 'cleanup.policy': 'compact' });
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: expect.arrayContaining(lines(advice)) });
  expect(await mirror.verify()).toMatchObject({ records: 1, problems: [] });
});

test.concurrent('the cutover does not report the leading gap of a compacted copy as records', async () => {
  await using mirror = await TestMirror.create();
  await mirror.source.admin.deleteRecords({ orders: { 0: 2 } });
  await alter(mirror.source, { 'cleanup.policy': 'compact' });
  await mirror.copy();
  expect(await mirror.cutOver()).toEqual({ problems: [], warnings: [] });
});

test.concurrent('the running mirror warns once that it withholds compaction', async () => {
  await using mirror = await TestMirror.copied();
  await alter(mirror.source, { 'cleanup.policy': 'compact' });
  mirror.start();
  // Each change takes another pass.
  for (const value of ['1000', '2000', '3000']) {
    await alter(mirror.source, { 'delete.retention.ms': value });
    await eventually(async () => expect(await valueOf(mirror.target, 'delete.retention.ms')).toBe(value));
  }
  expect(mirror.warnings).toEqual(lines(/^orders: cleanup.policy is empty .* erased keys remain on the copy/));
});

test.concurrent('verify does not advise deleting a copy whose source alone has compacted', async () => {
  await using mirror = await TestMirror.copied({ records: letters('aab'), config: { 'retention.ms': -1 } });
  const deadline = { 'max.compaction.lag.ms': '86400000' };
  await alter(mirror.target, { 'cleanup.policy': '', ...deadline });
  await alter(mirror.source, { 'cleanup.policy': 'compact', ...deadline });
  await mirror.from.clock.advance({ days: 2 });
  await eventually(async () => expect(await mirror.verify()).toMatchObject({ records: 2, problems: [] }));
  await alter(mirror.source, { 'cleanup.policy': 'delete' });
  expect(await mirror.verify()).toMatchObject({ records: 2, problems: lines(/target offset 0 .* keep the copy$/) });
});
