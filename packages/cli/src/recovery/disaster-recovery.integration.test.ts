/** Runs the procedures of docs/operate/disaster-recovery.md, and the growth procedure of docs/operate/operations.md. */
import { readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createNodeWorld, NodeRandom, randomUuid } from '@tidelog/base';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { clusterId, RecoveryCluster } from '../testing/recovery-cluster.ts';

vi.setConfig({ testTimeout: 60_000 });
let printed: string[] = [];
beforeEach(() => {
  printed = [];
  vi.spyOn(console, 'log').mockImplementation((line: string) => void printed.push(line));
});
afterEach(() => void vi.restoreAllMocks());

const poll = { timeout: 40_000 };
const partitions = [0, 1, 2];
/** Every broker leads one partition, and node 1 is the last replica of the other two. */
const assignment = '1:2:3,2:3:1,3:2:1';

/** Starts three nodes with the topic `orders`, which has the record `a` in each partition. */
async function startCluster(quorum: 'static' | 'dynamic'): Promise<RecoveryCluster> {
  const cluster = await RecoveryCluster.create(quorum);
  if (quorum === 'dynamic') {
    const voters = [1, 2, 3].map((id) => `${id}@${cluster.controllerAddress(id)}:${randomUuid(new NodeRandom())}`);
    for (const id of [1, 2, 3]) await format(cluster, id, '--initial-controllers', voters.join(','));
  }
  await cluster.start(1, 2, 3);
  await createTopic(cluster, 'orders', assignment);
  await produce(cluster, 'a');
  return cluster;
}

async function format(cluster: RecoveryCluster, id: number, ...flags: readonly string[]): Promise<void> {
  await cluster.run('storage', 'format', '-t', clusterId, '-c', cluster.configFile(id), ...flags);
}

async function createTopic(cluster: RecoveryCluster, topic: string, replicas: string): Promise<void> {
  const server = ['--bootstrap-server', cluster.brokerAddress(1)];
  await cluster.run('topics', 'create', topic, '--replica-assignment', replicas, ...server);
}

async function recover(cluster: RecoveryCluster, id: number, ...flags: readonly string[]): Promise<void> {
  await cluster.run('cluster', 'quorum', 'recover', '-c', cluster.configFile(id), ...flags);
}

async function produce(cluster: RecoveryCluster, value: string, topic = 'orders'): Promise<void> {
  await using kafka = cluster.client(1);
  const producer = kafka.producer();
  await Promise.all(partitions.map((partition) => producer.send(topic, { partition, value })));
}

/** Writes one more record, then checks that each partition has exactly the expected records and that one. */
async function expectRecords(cluster: RecoveryCluster, expected: string, topic = 'orders'): Promise<void> {
  await produce(cluster, '.', topic);
  await using kafka = cluster.client(1);
  const found = partitions.map(() => '');
  for await (const { partition, value } of kafka.consumer({ topics: [topic], stopAtEnd: true })) {
    found[partition] += String(value);
  }
  expect(found).toEqual(partitions.map(() => `${expected}.`));
}

async function untilInSync(cluster: RecoveryCluster, size = 3): Promise<void> {
  await using kafka = cluster.client(1);
  const isrSizes = async (): Promise<number[] | undefined> =>
    (await kafka.admin.describeTopics(['orders']))['orders']?.partitions.map(
      ({ inSyncReplicas }) => inSyncReplicas.length,
    );
  await expect.poll(isrSizes, poll).toEqual([size, size, size]);
}

function filesOf(directory: string): Record<string, string> {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map((path) => [path, readFileSync(path, 'base64')]));
}

test('a static quorum grows from one node to three, even if the new nodes start first', async () => {
  await using cluster = await RecoveryCluster.create('static');
  cluster.voters = [1];
  await cluster.start(1);
  await createTopic(cluster, 'orders', '1,1,1');
  await produce(cluster, 'a');
  await cluster.stop(1);
  cluster.voters = [1, 2, 3];
  await cluster.start(2, 3, 1);
  await expectRecords(cluster, 'a');
});

test('one lost disk: the node restarts empty and replicates everything again', async () => {
  await using cluster = await startCluster('static');
  await cluster.loseDisks(3);
  await cluster.start(3);
  await untilInSync(cluster);
  await expectRecords(cluster, 'a');
});

test('a last leader that has lost partition files does not truncate the other replicas', async () => {
  await using cluster = await RecoveryCluster.create('static');
  cluster.voters = [1];
  await cluster.start(1);
  cluster.settings = { 'process.roles': 'broker', listeners: `PLAINTEXT://${cluster.brokerAddress(2)}` };
  await cluster.start(2);
  const brokerOnly = cluster.settings;
  const server = ['--bootstrap-server', cluster.brokerAddress(1)];
  const config = ['--config', 'min.insync.replicas=1,unclean.leader.election.enable=true'];
  await cluster.run('topics', 'create', 'orders', '--replica-assignment', '1:2,1:2,1:2', ...config, ...server);
  await produce(cluster, 'a');
  await cluster.stop(2);
  await cluster.stop(1);
  rmSync(join(cluster.logDir(1), 'orders-0'), { recursive: true });
  rmSync(join(cluster.logDir(1), 'orders-1', 'partition.metadata'));
  rmSync(join(cluster.logDir(1), 'orders-2', '00000000000000000000.log'));

  cluster.settings = {};
  await cluster.start(1);
  cluster.settings = brokerOnly;
  await cluster.start(2);
  await untilInSync(cluster, 2);
  await cluster.stop(2);
  await expectRecords(cluster, 'a');
});

test('a lost broker that is not a voter counts as lost in a recovery', async () => {
  await using cluster = await RecoveryCluster.create('static');
  cluster.voters = [1];
  await cluster.start(1);
  cluster.settings = { 'process.roles': 'broker', listeners: `PLAINTEXT://${cluster.brokerAddress(2)}` };
  await cluster.start(2);
  await createTopic(cluster, 'orders', '2');
  cluster.kill(1, 2);
  cluster.settings = {};
  await expect(recover(cluster, 1, '--lost-brokers', '7')).rejects.toThrow('node 7 is not a registered broker');
  await expect(recover(cluster, 1, '--lost-brokers', '1')).rejects.toThrow('both a kept voter and lost');
  await recover(cluster, 1, '--lost-brokers', '2');
  expect(printed).toContain('Partitions without a surviving replica: orders-0');
});

test('a lost majority of a static quorum is recovered from the surviving node', async () => {
  await using cluster = await startCluster('static');
  cluster.kill(1);
  await cluster.loseDisks(2, 3);
  // Nodes started by @tidelog/testing do not take the file lock that a real broker process holds.
  const { disk } = createNodeWorld();
  disk.lock(join(cluster.logDir(1), '.lock'));
  await expect(recover(cluster, 1)).rejects.toThrow('the node must be stopped');
  disk.unlock(join(cluster.logDir(1), '.lock'));
  await expect(recover(cluster, 2)).rejects.toThrow('is not formatted');
  const before = filesOf(cluster.logDir(1));
  await recover(cluster, 1, '--dry-run');
  expect(printed).toContain('Lost voters, whose replicas leave every ISR: 2, 3');
  expect(filesOf(cluster.logDir(1))).toEqual(before);

  await recover(cluster, 1);
  await cluster.start(1, 2, 3);
  await untilInSync(cluster);
  await expectRecords(cluster, 'a');
});

test('a lost majority of a dynamic quorum is recovered, and a former voter with newer metadata stops', async () => {
  await using cluster = await startCluster('dynamic');
  const restoreOlderState = cluster.snapshot(1);
  await createTopic(cluster, 'newer', '2');
  await produce(cluster, 'b', 'orders');
  await using kafka = cluster.client(2);
  await kafka.producer().send('newer', { value: 'only on node 2' });
  cluster.kill(2);
  await restoreOlderState();
  await cluster.loseDisks(3);

  await recover(cluster, 1);
  await format(cluster, 3, '--no-initial-controllers');
  await cluster.start(1, 3);
  const addController = (id: number): Promise<void> => {
    const voter = ['--controller-id', String(id), '--controller-directory-id', cluster.directoryId(id)];
    const endpoint = ['--endpoint', `CONTROLLER://${cluster.controllerAddress(id)}`];
    return cluster.run(
      'cluster',
      'quorum',
      'add-controller',
      ...voter,
      ...endpoint,
      '--bootstrap-server',
      cluster.brokerAddress(1),
    );
  };
  await addController(3);
  await expectRecords(cluster, 'a');

  const metadataDir = join(cluster.logDir(2), '__cluster_metadata-0');
  const segment = join(metadataDir, '00000000000000000000.log');
  const before = readFileSync(segment);
  await expect(cluster.start(2)).rejects.toThrow('conflicts with the log of the quorum leader');
  expect(readFileSync(segment).equals(before)).toBe(true);
  renameSync(metadataDir, join(cluster.directory, 'conflicting-metadata'));
  await cluster.start(2);
  await addController(2);
  await untilInSync(cluster);
  await cluster.run('storage', 'strays', '-c', cluster.configFile(2));
  expect(printed.at(-1)).toMatch(/newer-0\..*-stray/);
});

test('volume snapshots from different times are restored to the most recent one', async () => {
  await using cluster = await startCluster('static');
  const restores = [cluster.snapshot(2), cluster.snapshot(3)];
  await createTopic(cluster, 'newer', assignment);
  await produce(cluster, 'b', 'newer');
  await produce(cluster, 'b');
  restores.push(cluster.snapshot(1));
  await produce(cluster, 'after the snapshots');
  await Promise.all(restores.map((restore) => restore()));

  await recover(cluster, 1, '--restored');
  await cluster.start(1, 2);
  await cluster.start(3);
  await untilInSync(cluster);
  await expectRecords(cluster, 'ab');
  await expectRecords(cluster, 'b', 'newer');
});

test.each(['static', 'dynamic'] as const)('all addresses of a %s quorum change', async (quorum) => {
  await using cluster = await startCluster(quorum);
  cluster.kill(1, 2, 3);
  await cluster.changeAddresses();
  if (quorum === 'static') await cluster.start(1, 2, 3);
  else {
    printed = [];
    for (const id of [1, 2, 3]) await recover(cluster, id, '--dry-run', '--json');
    const logs = printed.map((text) => JSON.parse(text) as { nodeId: number; lastEpoch: number; endOffset: number });
    const ids = logs
      .toSorted((a, b) => b.lastEpoch - a.lastEpoch || b.endOffset - a.endOffset)
      .map((log) => log.nodeId);
    const voters = [1, 2, 3].map((id) => `${id}@${cluster.controllerAddress(id)}`).join(',');
    await recover(cluster, ids[0] ?? 1, '--voters', voters);
    await cluster.start(...ids);
  }
  await untilInSync(cluster);
  await expectRecords(cluster, 'a');
});

test('after all metadata is lost, stray directories are adopted with their offsets and transactions', async () => {
  await using cluster = await RecoveryCluster.create('static');
  cluster.voters = [1];
  cluster.settings = {
    'transaction.state.log.num.partitions': 1,
    'transaction.state.log.replication.factor': 1,
    'transaction.state.log.min.isr': 1,
  };
  await cluster.start(1);
  await createTopic(cluster, 'orders', '1,1,1');
  await produce(cluster, 'a');
  await cluster.stop(1);
  await cluster.start(1);
  await produce(cluster, 'b');
  const restore = await withOpenTransaction(cluster, () => cluster.snapshot(1));
  await restore();
  renameSync(join(cluster.logDir(1), '__cluster_metadata-0'), join(cluster.directory, 'lost-metadata'));
  await cluster.start(1);
  const strays = (): string[] =>
    readdirSync(cluster.logDir(1))
      .filter((name) => /^orders-.*-stray$/.test(name))
      .map((name) => join(cluster.logDir(1), name));
  await expect.poll(() => strays().length, poll).toBe(3);
  const adopt = (...flags: string[]): Promise<void> =>
    cluster.run('storage', 'adopt', '-c', cluster.configFile(1), ...flags, ...strays());
  await createTopic(cluster, 'orders', '1,1,1');
  await cluster.stop(1);

  await expect(adopt('--topic', 'unknown')).rejects.toThrow('must exist and have broker 1 as its only replica');
  const before = strays().map(filesOf);
  await adopt();
  expect(printed.at(-3)).toContain('orders-0: adopted offsets 0 to 3; aborted 1 open transaction');
  expect(strays().map(filesOf)).toEqual(before);
  await expect(adopt()).rejects.toThrow('already has records');
  await cluster.start(1);
  // The new producer is given the first producer's ID again and starts at the same sequence number, so its record could
  // be mistaken for a duplicate.
  await expectRecords(cluster, 'ab');
});

/** Calls `action` while a transaction with a record in `orders-0` is open. */
async function withOpenTransaction<T>(cluster: RecoveryCluster, action: () => T): Promise<T> {
  await using kafka = cluster.client(1);
  return await kafka.producer({ transactionalId: 'open' }).transaction(async (transaction) => {
    await transaction.send('orders', { partition: 0, value: 'uncommitted' });
    return action();
  });
}
