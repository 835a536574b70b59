/** Running clients of five libraries must resume while one of three nodes is dead or isolated. */
import { join } from 'node:path';
import { Kafka, type NewTopic } from '@tidelog/client';
import { replicationSettings } from '@tidelog/config';
import { silentLogger } from '@tidelog/base';
import { ProcessCluster, toolPath } from '@tidelog/harness';
import { expect, onTestFailed, test } from 'vitest';
import { nodeIds } from '../chaos/links.ts';
import { ProxyLinks } from '../chaos/proxy-links.ts';
import { BackgroundProcess } from '../support/background-process.ts';
import { JavaProgram } from '../support/java-program.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';
import { pollOptions, waitTimeoutMs } from '../support/timeouts.ts';

const programs = join(import.meta.dirname, '../programs');
const partitions = 3;
/** Covers a group's session timeout, but not the metadata refresh after five minutes that could rescue a client. */
const resumesWithin = { timeout: 120_000, interval: 200 };
const options = { ...requireTools('kafka-streams', 'librdkafka', 'go'), timeout: 1_800_000 };

const settings = {
  ...replicationSettings(3),
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.num.partitions': 3,
};

test('the clients resume when two of three nodes return', options, async () => {
  await using cluster = await startCluster({ brokers: 3, settings });
  using resources = new DisposableStack();
  const stalledSince = await startClients(resources, cluster, { partitions });

  for (const dead of cluster.nodes) {
    // No node may see another one die, so that the dead one is still unfenced in the metadata.
    await Promise.all(cluster.nodes.map((node) => node.signal('SIGSTOP')));
    await Promise.all(cluster.nodes.map((node) => node.signal('SIGKILL')));
    const killedAt = Date.now();
    for (const node of cluster.nodes) if (node !== dead) node.spawn();
    await expect.poll(() => stalledSince(killedAt), resumesWithin).toEqual([]);
    console.log(`all clients resumed without node ${dead.nodeId} after ${Date.now() - killedAt} ms`);
    dead.spawn();
    await dead.ready();
  }
});

test('the clients leave an isolated broker that led all of their partitions and coordinators', options, async () => {
  await using links = await ProxyLinks.create();
  await using cluster = await ProcessCluster.prepare({ brokers: nodeIds.map((id) => links.addressOf(id)), settings });
  for (const node of cluster.nodes) node.configure(links.settingsOf(node.nodeId));
  await cluster.startAll();
  using resources = new DisposableStack();
  const assignment = Array.from({ length: partitions }, () => [1, 2, 3]);
  await using kafka = new Kafka({ brokers: cluster.bootstrap, timeoutMs: waitTimeoutMs, logger: silentLogger });
  const internal = { assignment, config: { 'cleanup.policy': 'compact' } };
  await kafka.admin.createTopics({ __consumer_offsets: internal, __transaction_state: internal });
  const stalledSince = await startClients(resources, cluster, { assignment });

  for (const other of [2, 3]) {
    links.block(1, other);
    links.block(other, 1);
  }
  const isolatedAt = Date.now();
  await expect.poll(() => stalledSince(isolatedAt), resumesWithin).toEqual([]);
  console.log(`all clients left the isolated broker after ${Date.now() - isolatedAt} ms`);
  links.heal();
});

/**
 * Starts Java, librdkafka, kafkajs, franz-go and Tidelog clients, each with its own topic, and waits until they work.
 * Returns a function that names the clients without a round trip since a given time.
 */
async function startClients(
  resources: DisposableStack,
  { bootstrap }: ProcessCluster,
  topic: NewTopic,
): Promise<(time: number) => string[]> {
  const java = resources.use(new JavaProgram('RoundTrip'));
  const transactional = resources.use(new JavaProgram('TransactionalRoundTrip'));
  const goProgram = join(java.directory, 'round-trip');
  await runProgram({ program: 'go', args: ['build', '-o', goProgram], cwd: join(programs, 'round-trip-go') });
  const commands = {
    java: java.command('classic'),
    'java-kip-848': java.command('consumer'),
    'java-transactional': transactional.command(),
    librdkafka: ['python3', join(programs, 'round-trip.py')],
    kafkajs: [process.execPath, join(programs, 'kafkajs-round-trip.ts')],
    'franz-go': [goProgram],
    tidelog: [process.execPath, '--conditions=source', join(programs, 'round-trip.ts')],
  };
  await using kafka = new Kafka({ brokers: bootstrap, timeoutMs: waitTimeoutMs, logger: silentLogger });
  await kafka.admin.createTopics(Object.fromEntries(Object.keys(commands).map((name) => [name, topic])));
  const environment = { PYTHONPATH: toolPath('librdkafka') };
  const clients = Object.entries(commands).map(([name, [program = '', ...args]]) => {
    const client = new BackgroundProcess({ program, args: [...args, bootstrap, name], environment });
    onTestFailed(() => console.error(`${name}:\n${client.output.slice(-3000)}`));
    return { name, client: resources.use(client) };
  });
  const stalledSince = (time: number): string[] =>
    clients.filter(({ client }) => !hasRoundTripsSince(client, time)).map(({ name }) => name);
  await expect.poll(() => stalledSince(0), pollOptions).toEqual([]);
  return stalledSince;
}

/** Returns true if the client has received a record from each partition that it produced after `time`. */
function hasRoundTripsSince({ output }: BackgroundProcess, time: number): boolean {
  const recent = output.matchAll(/^received (\d+) (\d+)$/gm).filter(([, , sentAt]) => Number(sentAt) > time);
  return new Set(recent.map(([, partition]) => partition)).size === partitions;
}
