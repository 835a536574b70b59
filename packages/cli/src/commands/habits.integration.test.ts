/** The conveniences that users of rpk and kcat expect: profiles, short options, units, tails and informative lists. */
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { Command } from 'commander';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { coordinatorsOf } from '../groups/describe-groups.ts';
import { withCommonOptions } from '../support/common-options.ts';
import { profileFile } from '../support/profiles.ts';
import { runCommand } from '../testing/formatted-nodes.ts';

const home = mkdtempSync(join(tmpdir(), 'tidelog-profiles-'));
let cluster: TestCluster;
let kafka: Kafka;

beforeAll(async () => {
  vi.stubEnv('XDG_CONFIG_HOME', home);
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
  const settings = { 'authorizer.class.name': authorizer, 'allow.everyone.if.no.acl.found': true };
  cluster = await createCluster({ settings: { ...settings, 'offsets.topic.num.partitions': 2 } });
  kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: { partitions: 2 } });
  await kafka.producer().send(
    'orders',
    ['a', 'b', 'c', 'd'].map((value, i) => ({ value, partition: i < 3 ? 0 : 1 })),
  );
});
afterAll(async () => {
  vi.unstubAllEnvs();
  process.exitCode = undefined;
  await kafka.close();
  await cluster.close();
  rmSync(home, { recursive: true });
});

async function printed(...args: readonly string[]): Promise<string> {
  const lines: string[] = [];
  using _log = vi.spyOn(console, 'log').mockImplementation((line: string) => void lines.push(line));
  using _error = vi.spyOn(console, 'error').mockImplementation((line: string) => void lines.push(line));
  using _write = vi.spyOn(process.stdout, 'write').mockImplementation((chunk, ...rest: unknown[]) => {
    lines.push(String(chunk));
    for (const done of rest) if (typeof done === 'function') done();
    return true;
  });
  await runCommand(...args);
  return lines.join('\n');
}

const run = (line: string): Promise<string> => printed(...line.split(' '), '--bootstrap-server', cluster.bootstrap);

test('a profile supplies the connection, but its credentials never go to another address', async () => {
  const shown = async (...args: string[]): Promise<unknown> => {
    const command = withCommonOptions(new Command()).action(() => undefined);
    await command.parseAsync(args, { from: 'user' });
    return JSON.parse(JSON.stringify(command.opts()));
  };
  const jaas = String.raw`sasl.jaas.config=PlainLoginModule required username="alice" password="hu\\sh";`;
  const sasl = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=PLAIN', jaas].flatMap((one) => ['--set', one]);
  await printed('profile', 'create', 'test', '--bootstrap-server', 'test:1');
  await printed('profile', 'create', 'prod', '--bootstrap-server', 'prod:1', ...sasl);
  expect(statSync(profileFile('prod')).mode & 0o077).toBe(0);
  expect(await printed('profile', 'describe')).toContain('sasl.jaas.config=(hidden)');
  expect(await printed('profile', 'list')).toMatch(/prod +\* +SASL_PLAINTEXT +prod:1/);
  expect(await shown()).toMatchObject({ bootstrapServer: 'prod:1', sasl: { password: String.raw`hu\sh` } });
  expect(await shown('--profile', 'test')).toMatchObject({ bootstrapServer: 'test:1' });
  expect(await shown('--bootstrap-server', 'other:1')).not.toHaveProperty('sasl');
  await expect(shown('--profile', '../test')).rejects.toThrow('invalid profile name');
  await printed('profile', 'delete', 'prod');
  expect(await shown()).toMatchObject({ bootstrapServer: 'localhost:9092' });
});

test('topics create accepts -p, -r and units, and topics list shows the partitions', async () => {
  await run('topics create short -p 3 -r 1 -c retention.ms=7d,segment.bytes=64MiB');
  await expect.poll(() => run('topics describe short')).toMatch(/retention.ms=604800000.*segment.bytes=67108864/);
  expect(await run('topics list')).toMatch(/short +3 +1 +ok/);
});

test('consume --from -N prints the last N records of each partition', async () => {
  const values = async (options: string): Promise<string[]> =>
    (await run(`consume orders --exit ${options}`)).split(/\s+/).filter(Boolean).toSorted();
  expect(await values('--from -2')).toEqual(['b', 'c', 'd']);
  expect(await values('--from -1 -p 0')).toEqual(['c']);
});

test('groups list shows the lag', async () => {
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 1, 1: 1 } });
  expect(await run('groups list')).toMatch(/billing +classic +Empty +2 +orders/i);
  expect(await run('groups list --names')).toBe('billing');
});

test('the coordinators of many groups are looked up with one request', async () => {
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 1 } });
  const sent: string[] = [];
  const requestListener = { onSent: ({ api }: { api: { name: string } }) => void sent.push(api.name) };
  await using observed = new Kafka({ brokers: cluster.bootstrap, requestListener });
  expect((await coordinatorsOf(observed, ['a', 'b', 'c'])).size).toBe(3);
  expect(sent).toEqual(['FindCoordinator']);
});

test('offsets prints the error of a partition instead of assuming that it has no leader', async () => {
  const acl = { resourceType: 'TOPIC', resourceName: 'orders', principal: 'User:other' } as const;
  const prototype = Object.getPrototypeOf(kafka.admin) as Kafka['admin'];
  // Revoke the permission after the command has read the topic's metadata.
  using _ = vi.spyOn(prototype, 'listOffsets').mockImplementationOnce(async function (this: Kafka['admin'], ...args) {
    await kafka.admin.createAcls([{ ...acl, operation: 'READ', permission: 'ALLOW' }]);
    await expect.poll(() => kafka.admin.listTopics()).not.toContain('orders');
    return await this.listOffsets(...args);
  });
  expect(await run('topics offsets orders:0')).toContain('TOPIC_AUTHORIZATION_FAILED');
});
