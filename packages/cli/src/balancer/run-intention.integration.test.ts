/** Tests how the commands follow a stored intention, and what `doctor` and the status commands say meanwhile. */
import { Kafka } from '@tidelog/client';
import { must } from '@tidelog/base';
import { alterBalancer, describeBalancer, diagnose, readReport } from '@tidelog/operations';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { examine } from '../doctor/examine.ts';
import { runCommand } from '../testing/formatted-nodes.ts';

vi.setConfig({ testTimeout: 180_000 });

let printed: string[] = [];
let notices: string[] = [];
beforeEach(() => {
  notices = [];
  vi.spyOn(console, 'log').mockImplementation((line: string) => void printed.push(line));
  vi.spyOn(console, 'error').mockImplementation((line: string) => void notices.push(line));
});
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
});

const eventually = <T>(read: () => T | Promise<T>) => expect.poll(read, { timeout: 90_000, interval: 200 });

/** Runs a command, and returns what was printed since the previous command ended. */
async function run({ bootstrap }: TestCluster, line: string): Promise<string> {
  await runCommand(...line.split(' '), '--bootstrap-server', bootstrap);
  const output = printed.join('\n');
  printed = [];
  return output;
}

async function balancerFindings({ bootstrap }: TestCluster): Promise<string[]> {
  const findings = diagnose(await examine({ bootstrapServer: bootstrap, timeout: '30000' }));
  return findings
    .filter(({ cause }) => /^balancer|^drained/.test(cause))
    .map(({ severity, cause, problem, remedy }) => `${severity} ${cause}: ${problem} ${remedy}`);
}

async function setMode({ admin }: Kafka, mode: string): Promise<void> {
  await admin.incrementalAlterConfigs([{ resource: { broker: null }, configs: { 'balancer.mode': mode } }]);
}

async function setRate({ admin }: Kafka, bytesPerSecond: number): Promise<void> {
  const configs = { 'balancer.throttled.rate': bytesPerSecond };
  await admin.incrementalAlterConfigs([{ resource: { broker: null }, configs }]);
}

async function partitionsOf({ admin }: Kafka, topic = 'orders') {
  return must((await admin.describeTopics([topic]))[topic]).partitions;
}

/** Creates a partition on broker 3 that needs many fetches, and a throttle of one byte per second that holds it. */
async function createLargePartition(cluster: TestCluster, kafka: Kafka): Promise<void> {
  await setRate(kafka, 1);
  await kafka.admin.createTopics({ orders: { assignment: [[3]] } });
  for (let i = 0; i < 20; i++) await cluster.produce('orders', [{ value: Buffer.alloc(500_000, i) }]);
}

const isMoving = async ({ admin }: Kafka): Promise<boolean> => 'orders' in (await admin.listPartitionReassignments());

test('an interrupted drain continues, and the status commands and doctor show it until it ends', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await using kafka = new Kafka(cluster.bootstrap);
  await createLargePartition(cluster, kafka);
  expect(await balancerFindings(cluster)).toEqual([]);
  await eventually(() => run(cluster, 'balancer status')).toContain('No replicas need to move.');

  const others = process.listeners('SIGINT');
  const draining = run(cluster, 'balancer drain 3');
  await eventually(() => isMoving(kafka)).toBe(true);
  must(process.listeners('SIGINT').find((listener) => !others.includes(listener)))('SIGINT');
  expect(await draining).toContain('The request remains, and the controller continues');
  expect(process.exitCode).toBe(1);

  await eventually(() => run(cluster, 'reassign list')).toMatch(/orders-0 .* drain/);
  await eventually(() => run(cluster, 'balancer status')).toMatch(/Requested: drain broker 3.*drain +1 +1 +1 /s);
  await eventually(() => balancerFindings(cluster)).toContainEqual(
    expect.stringMatching(/^info .*\(drain\): 1 partition/),
  );

  expect(await run(cluster, 'balancer drain 3 --no-wait')).toContain('has stored the request');
  expect(process.exitCode).toBe(undefined);
  await setRate(kafka, 1e9);
  await eventually(() => balancerFindings(cluster)).toEqual([
    expect.stringMatching(/^info drained-broker: .*unregister --id 3.*cancel --drain 3.*balancer rebalance/),
  ]);
});

test('a command follows its request across a controller failover', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await using kafka = new Kafka(cluster.bootstrap);
  await createLargePartition(cluster, kafka);
  const altering = run(cluster, 'topics alter orders -r 3 --json');
  await eventually(() => isMoving(kafka)).toBe(true);
  const controller = must(cluster.controllerId);
  cluster.kill(controller);
  await cluster.restart(controller);
  await setRate(kafka, 1e9);
  expect(JSON.parse(await altering)).toEqual({ state: 'completed', moved: 1, left: 0, reasons: [] });
  await eventually(() => partitionsOf(kafka)).toMatchObject([{ inSyncReplicas: { length: 3 } }]);
});

test('a drain reports that its cordon was removed', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await using kafka = new Kafka(cluster.bootstrap);
  await createLargePartition(cluster, kafka);
  const draining = run(cluster, 'balancer drain 3');
  await eventually(() => isMoving(kafka)).toBe(true);
  await kafka.admin.incrementalAlterConfigs([{ resource: { broker: 3 }, configs: { 'cordoned.log.dirs': null } }]);
  expect(await draining).toBe('The request was canceled after 0 partitions had been reassigned.');
  expect(process.exitCode).toBe(1);
});

test('resume returns to the static mode or to --mode, and keeps the mode of a running balancer', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  expect(await run(cluster, 'balancer pause')).toContain('resume --mode requested');
  expect(await run(cluster, 'balancer status')).toContain('Mode: paused');
  expect(await run(cluster, 'balancer resume')).toContain('balancer.mode=requested');
  await run(cluster, 'balancer pause');
  expect(await run(cluster, 'balancer resume --mode auto')).toContain('balancer.mode=auto');
  expect(await run(cluster, 'balancer resume')).toContain('balancer.mode=auto');
});

test('resume fails if the static mode is paused', async () => {
  await using cluster = await createCluster({ settings: { 'balancer.mode': 'paused' } });
  await expect(run(cluster, 'balancer resume')).rejects.toThrow('specify --mode');
});

test('cancel --drain ends one drain and keeps the other', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: { assignment: [[2], [3]] } });
  await run(cluster, 'balancer pause');
  await run(cluster, 'balancer drain 2 3 --no-wait');
  await run(cluster, 'balancer cancel --drain 3');
  await eventually(() => describeBalancer(kafka.cluster)).toMatchObject({ drainingBrokers: [2] });
});

test('a drain that waits does not count its partitions as moved', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: { assignment: [[3], [3]] } });
  await setMode(kafka, 'paused');
  const outcome: unknown = JSON.parse(await run(cluster, 'balancer drain 3 --stall-timeout 0 --json'));
  expect(outcome).toMatchObject({ state: 'blocked', moved: 0, left: 2 });
});

test('the health reports omit paused moves, so that they do not count as stuck', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await using kafka = new Kafka(cluster.bootstrap);
  await createLargePartition(cluster, kafka);
  await alterBalancer(kafka.cluster, { drainBrokers: [3] });
  const reported = async () => (await readReport(kafka.cluster)).report?.reassignments;
  await eventually(reported).toHaveLength(1);
  await setMode(kafka, 'paused');
  await eventually(reported).toEqual([]);
  expect(await isMoving(kafka)).toBe(true);
});

test('a rebalance reports its cancellation, and balancer cancel names the request', async () => {
  await using cluster = await createCluster({ brokers: 2 });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: { assignment: [[1], [1], [1], [1]] } });
  await setMode(kafka, 'paused');
  const rebalancing = run(cluster, 'balancer rebalance');
  await eventually(() => describeBalancer(kafka.cluster)).toMatchObject({ isRebalanceRequested: true });
  await eventually(() => balancerFindings(cluster)).toEqual([expect.stringMatching(/^info balancer-paused/)]);
  const output = (await Promise.all([run(cluster, 'balancer cancel'), rebalancing])).join('\n');
  expect(output).toContain('Canceled the request to rebalance the brokers.');
  expect(output).toContain('The request was canceled');
});

test('a wait that needs an operator fails the command, and the request completes after the repair', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: { assignment: [[3]] } });
  await cluster.stop(3);
  expect(await run(cluster, 'balancer drain 3 --dry-run')).toMatch(/drain \[no-leader\]: .* orders-0/);
  expect(await run(cluster, 'balancer drain 3 --stall-timeout 0')).toMatch(/\[no-leader\].*The request remains/s);
  expect(process.exitCode).toBe(1);
  await eventually(() => balancerFindings(cluster)).toEqual([
    expect.stringMatching(/^warning balancer-blocked: .*orders-0/),
  ]);
  await cluster.restart(3);
  await eventually(() => describeBalancer(kafka.cluster)).toMatchObject({ drainingBrokers: [], drainedBrokers: [3] });
});

test('doctor prints the drain command for a host with several brokers that stays down', async () => {
  const settings = { 'balancer.mode': 'auto', 'replace.lost.replicas.after.ms': 1 };
  await using cluster = await createCluster({ brokers: 5 });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: { assignment: [[1, 4, 5]] } });
  await cluster.stop(4);
  await cluster.stop(5);
  await kafka.admin.incrementalAlterConfigs([{ resource: { broker: null }, configs: settings }]);
  await eventually(() => balancerFindings(cluster)).toContainEqual(
    expect.stringMatching(/^warning balancer-blocked: .*"tidelog balancer drain 4 5"/),
  );
});

test('cluster grow replicates every topic, spreads the leaders and raises min.insync.replicas', async () => {
  const settings = { 'min.insync.replicas': 1, 'offsets.topic.replication.factor': 1 };
  await using cluster = await createCluster({ brokers: 3, settings });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ orders: { assignment: [[1], [1], [1]] } });
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: 'earliest' });
  const remedies = async () => diagnose(await examine({ bootstrapServer: cluster.bootstrap, timeout: '30000' }));
  await eventually(async () => (await remedies()).map(({ remedy }) => remedy).join()).toContain('tidelog cluster grow');
  await expect(run(cluster, 'cluster grow -r 4')).rejects.toThrow('4');
  expect(await run(cluster, 'cluster grow')).toContain('All topics now have at least 3 replicas');
  await eventually(async () => new Set((await partitionsOf(kafka)).map(({ leaderId }) => leaderId)).size).toBe(3);
  for (const topic of ['orders', '__consumer_offsets']) {
    await eventually(async () => (await partitionsOf(kafka, topic)).every((one) => one.replicas.length === 3)).toBe(
      true,
    );
    await eventually(() => kafka.admin.describeConfig({ topic })).toMatchObject({
      'min.insync.replicas': { value: '2' },
    });
  }
});

test.for([
  [1, 'Warning: orders will acknowledge writes with 1 replica despite min.insync.replicas=2.'],
  [2, 'Warning: orders will have no spare replica with min.insync.replicas=2, so a restart blocks its writes.'],
] as const)('lowering the replication factor to %i warns about min.insync.replicas', async ([factor, warning]) => {
  await using cluster = await createCluster({ brokers: 3 });
  await cluster.createTopics({ orders: { replicationFactor: 3, config: { 'min.insync.replicas': 2 } } });
  expect(await run(cluster, `topics alter orders -r ${factor} --dry-run`)).toMatch(/orders-0 .* replication-factor/);
  expect(notices).toContain(warning);
});
