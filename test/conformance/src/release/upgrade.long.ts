/**
 * Under load, upgrades from an earlier commit to this build while adding a bucket, rolls back, and upgrades again.
 * No acknowledged record may be lost, groups must resume from their offsets, and `doctor` of both builds must be right
 * in the mixed cluster. Share groups and transactions must then work on the records that both builds wrote.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Kafka } from '@tidelog/client';
import { repositoryRoot, tidelogSource } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { Checkout } from '../support/checkout.ts';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';
import { numbersBy, numbersIn, SteadyWriter } from '../support/steady-writer.ts';

/** The commit that added the first format fixture, and so froze the formats. */
const freezeQuery = ['log', '-1', '--format=%h', '--diff-filter=A', '--', 'packages/server/src/testdata/formats/1'];
const frozen = execFileSync('git', freezeQuery, { cwd: repositoryRoot, encoding: 'utf8' }).trim();
/** The last commit before the upgrade steps of CHANGELOG.md. */
const previous = '6179bb4c';
const starts = process.env['TIDELOG_UPGRADE_FROM']?.split(',') ?? [frozen, previous];
const partitions = 6;
const testMs = 3_600_000;
const firstSegment = '00000000000000000000.log';

/** Resumes consuming as a group member, and returns up to `wanted` records. */
async function consume(kafka: Kafka, wanted = Infinity): Promise<string[]> {
  const values: string[] = [];
  await using consumer = kafka.consumer({ group: 'audit', topics: ['orders'], stopAtEnd: true });
  for await (const { partition, value } of consumer) {
    // The record on which the loop breaks is not committed, so it is delivered again.
    if (values.length === wanted) break;
    values.push(`${partition}:${String(value)}`);
  }
  return values;
}

/** Consumes and accepts records as a member of a share group, until it has seen `wanted` distinct ones. */
async function consumeShared(kafka: Kafka, wanted: number): Promise<Set<string>> {
  await kafka.admin.alterConfig({ group: 'workers' }, { 'share.auto.offset.reset': 'earliest' });
  const values = new Set<string>();
  await using consumer = kafka.shareConsumer({ group: 'workers', topics: ['orders'] });
  for await (const message of consumer) {
    values.add(`${message.partition}:${String(message.value)}`);
    void message.accept();
    if (values.size === wanted) break;
  }
  return values;
}

/** Renames `node-down` in the old build, so that each build reports a cause that the other does not know. */
function renameCause(build: string): void {
  const folder = join(build, 'packages/operations/src/health/core');
  for (const path of readdirSync(folder).map((name) => join(folder, name)))
    writeFileSync(path, readFileSync(path, 'utf8').replaceAll("'node-down'", "'node-stopped'"));
}

/** Waits until `doctor` of each build reports the expected causes, apart from informational ones. */
async function expectDiagnosis(builds: readonly string[], bootstrap: string, expected: unknown): Promise<void> {
  for (const build of builds) {
    const main = join(build, 'packages/cli/src/main.ts');
    const args = ['--conditions=source', main, 'doctor', '--json', '--bootstrap-server', bootstrap];
    const causes = async (): Promise<string[]> => {
      const output = await runProgram({ program: process.execPath, args, mayFail: true });
      const { findings } = JSON.parse(output) as { findings: { cause: string; severity: string }[] };
      return findings.filter(({ severity }) => severity !== 'info').map(({ cause }) => cause);
    };
    await expect.poll(causes, { timeout: 120_000, interval: 5000 }).toEqual(expected);
  }
}

test.for(starts)('a rolling upgrade from %s and its rollback lose no records', { timeout: testMs }, async (from) => {
  using checkout = new Checkout(from);
  renameCause(checkout.path);
  using bucket = mkdtempDisposableSync(join(tmpdir(), 'tidelog-bucket-'));
  const settings = { 'min.insync.replicas': 2, 'admin.listeners': '', 'log.retention.check.interval.ms': 1000 };
  await using cluster = await startCluster({ brokers: 3, settings, runtime: tidelogSource(checkout.path) });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: { partitions, config: { 'segment.ms': 2000 } } });
  const load = new SteadyWriter({ kafka, topic: 'orders', partitions, pauseMs: 200 });
  await expect.poll(() => load.count, { timeout: testMs }).toBeGreaterThan(5000);
  const seen = await consume(kafka, 2000);
  const enableTiering = (): Promise<unknown> =>
    kafka.admin.alterConfig({ topic: 'orders' }, { 'remote.storage.enable': 'true', 'local.retention.ms': '1000' });
  const localFiles = (): string[] =>
    cluster.nodes.flatMap(({ dataDirectory }) =>
      Array.from({ length: partitions }, (_, partition) =>
        readdirSync(join(dataDirectory, `orders-${partition}`)),
      ).flat(),
    );

  const builds = [checkout.path, repositoryRoot];
  const rollTo = async (build: string, beforeStop?: () => Promise<void>): Promise<void> => {
    for (const node of cluster.nodes) {
      // While the second node restarts, the first and the third run different builds.
      const doctors = node === cluster.nodes[1] ? builds : [];
      await beforeStop?.();
      expect(await node.signal('SIGTERM')).toBe(0);
      await expectDiagnosis(doctors, cluster.bootstrap, expect.arrayContaining(['node-down', 'node-stopped']));
      node.runtime = tidelogSource(build);
      node.configure({ 'remote.storage.url': pathToFileURL(bucket.path).href });
      node.spawn();
      await node.ready();
      const before = load.count;
      await expect.poll(() => load.count, { timeout: testMs }).toBeGreaterThan(before + 2000);
      await expectDiagnosis(doctors, cluster.bootstrap, []);
    }
  };

  // Tiering must stay off while any node has no bucket.
  await rollTo(repositoryRoot, () => expect(enableTiering()).rejects.toMatchObject({ code: 'INVALID_CONFIG' }));
  await expect.poll(() => enableTiering().then(() => true), { timeout: 60_000, interval: 500 }).toBe(true);
  await expect.poll(localFiles, { timeout: 300_000, interval: 500 }).not.toContain(firstSegment);

  // The first records that the old version wrote are now only in the bucket.
  await rollTo(checkout.path);
  seen.push(...(await consume(kafka, 2000)));
  await rollTo(repositoryRoot);
  const count = await load.stop();
  expect(await numbersIn(kafka, 'orders', partitions)).toEqual(numbersBy(partitions, count));
  // The group resumes after its committed offsets, without duplicates or gaps.
  const all = seen.concat(await consume(kafka));
  expect(all).toHaveLength(count);
  expect(new Set(all).size).toBe(count);
  expect(await consumeShared(kafka, count)).toEqual(new Set(all));

  const producer = kafka.producer({ transactionalId: 'copier' });
  await kafka.admin.createTopics({ copies: { partitions } });
  const copier = kafka.consumer({ group: 'copier', topics: ['orders'], stopAtEnd: true });
  await copier.transform(producer, (batch, transaction) => {
    for (const { partition, value } of batch) void transaction.send('copies', { partition, value });
  });
  expect(await numbersIn(kafka, 'copies', partitions)).toEqual(numbersBy(partitions, count));
});
