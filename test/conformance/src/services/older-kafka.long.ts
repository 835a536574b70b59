/** Runs the CLI's commands against the Kafka releases from which most teams migrate. */
import { writeFileSync } from 'node:fs';
import { replicationSettings } from '@tidelog/config';
import { apacheKafka, ProcessCluster, tidelogCommand, toolPath, type NodeProcess } from '@tidelog/harness';
import { expect, test } from 'vitest';
import { BackgroundProcess } from '../support/background-process.ts';
import { Operator } from '../support/operator.ts';
import { requireTools } from '../support/requirements.ts';
import { startCluster } from '../support/start-cluster.ts';

type Release = 'kafka-2.8' | 'kafka-3.6';

const works = /^exit 0\n/;
const prints = (text: string): RegExp => new RegExp(`^exit 0\n.*${text}`, 's');
const needsUpgrade = /^exit 1\n.*(upgrade the broker|Kafka 4)/is;
const needsTidelog = /^exit 1\n.*Tidelog/s;

/** Each command in order, with its outcome on Kafka 3.6, and on Kafka 2.8 if that differs. */
const commands: readonly (readonly [string, RegExp, RegExp?])[] = [
  ['doctor', /^exit 2\n.*only Tidelog brokers/s],
  ['debug api-versions', prints('Produce')],
  ['cluster id', works],
  ['cluster describe', prints('127.0.0.1')],
  ['cluster unregister --id 9', /^exit 1\n.*BROKER_ID_NOT_REGISTERED/, needsUpgrade],
  ['cluster unregister-controller --id 9', needsUpgrade],
  ['brokers list', prints('127.0.0.1')],
  ['topics create events', works],
  ['topics alter events --partitions 2', works],
  ['topics alter events --replication-factor 1', needsTidelog],
  ['topics list', prints('orders')],
  ['topics describe', prints('orders')],
  ['topics describe orders', prints('REPLICAS')],
  ['topics describe missing', /^exit 1\n.*does not exist/],
  ['backup restore-topic orders --as copy', needsTidelog],
  ['configs alter --topic events --add-config retention.ms=1h', works],
  ['configs describe --topic events --all', prints('retention.ms')],
  ['configs describe --broker 1 --all', prints('log.dirs')],
  ['configs describe --entity-type topics', works],
  ['configs describe --group billing', needsUpgrade],
  ['consume orders --group billing --exit', prints('100')],
  ['consume orders --share-group workers --max-messages 1', needsUpgrade],
  ['topics offsets orders', prints('100')],
  ['topics offsets orders --time max-timestamp', works, needsUpgrade],
  ['groups list', prints('billing')],
  ['groups list --type classic', prints('billing')],
  ['groups describe billing', prints('orders +0 +100')],
  ['groups describe billing --members', works],
  ['groups reset-offsets audit --topic orders --topic events --to-earliest --execute', works],
  ['groups delete-offsets audit --topic events', works],
  ['groups delete audit', works],
  ['groups list --type share', works],
  ['groups describe workers --type share', needsUpgrade],
  ['groups delete workers --type share', needsUpgrade],
  ['groups reset-offsets workers --topic orders --to-earliest --execute --type share', needsUpgrade],
  ['groups delete-offsets workers --topic orders --type share', needsUpgrade],
  ['queues list', needsTidelog],
  ['queues describe orders', needsTidelog],
  ['queues add emails --value 1', needsTidelog],
  ['queues delete orders', needsTidelog],
  ['schemas list --schema-registry http://127.0.0.1:4', /^exit 1\n.*Schema registry request/],
  ['transactions list', works, needsUpgrade],
  ['transactions describe missing', /^exit 1\n.*missing/, needsUpgrade],
  ['transactions force-terminate missing', /^exit 1\n.*missing/, needsUpgrade],
  ['transactions describe-producers orders --partition 0', works],
  ['transactions find-hanging orders', works],
  ['transactions abort orders --partition 0 --start-offset 0', /^exit 1\n.*open transaction/],
  ['debug top --frames 1', /^exit 0\n(?!.*ListQueues).*orders/s],
  ['debug perf produce events --num-records 10', works],
  ['debug perf consume events --num-records 10', works],
  ['debug perf latency events --num-records 10', works],
  ['topics delete-records events --before end', works],
  ['disks list', prints('data')],
  ['disks move events --broker 1 --to DATA --throttle 1000000', works],
  ['disks empty DATA --broker 1 --dry-run', needsUpgrade],
  ['balancer status', needsTidelog],
  ['balancer pause', needsTidelog],
  ['balancer resume', needsTidelog],
  ['cluster grow', needsTidelog],
  ['balancer rebalance', needsTidelog],
  ['balancer drain 1 --dry-run', needsTidelog],
  ['brokers can-stop 1', works, needsUpgrade],
  ['brokers can-remove 1', /^exit 1\n.*replica/s, needsUpgrade],
  ['cluster quorum describe', works, needsUpgrade],
  ['cluster quorum remove-controller --controller-id 9 --controller-directory-id AAAAAAAAAAAAAAAAAAAAAQ', needsUpgrade],
  ['reassign generate --broker-list 1 --topic orders', prints('replicas')],
  ['reassign execute --reassignment-json-file plan.json', works],
  ['reassign verify --reassignment-json-file plan.json', works],
  ['reassign list', works],
  ['balancer cancel', works],
  ['topics leader-election --election-type preferred --all-topic-partitions', works],
  ['topics accept-loss orders:0 --dry-run', needsTidelog, needsUpgrade],
  ['cluster features describe', works],
  ['cluster features upgrade --feature metadata.version=14 --dry-run', works, needsUpgrade],
  ['backup status', needsTidelog],
  ['backup promote', needsTidelog],
  ['security users set alice --password secret', works],
  ['security users list', works],
  ['security tokens list', /^exit 1\n.*DELEGATION_TOKEN/s],
  ['security tokens create', /^exit 1\n.*DELEGATION_TOKEN/s],
  ['security acls create --topic orders --allow-principal User:alice --producer', works],
  ['security acls list', works],
  ['security acls delete --topic orders --force', works],
  ['security quotas set --user alice --add-config producer_byte_rate=1000', works],
  ['security quotas list', works],
  ['security quotas delete --user alice', works],
  ['security users delete alice', works],
  ['topics delete events', works],
];

/** Starts one broker: Kafka 2.8 with ZooKeeper, or Kafka 3.6 in KRaft mode. */
async function startBroker(release: Release, stack: AsyncDisposableStack): Promise<ProcessCluster> {
  const flags = ['-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', toolPath(release)];
  const settings = {
    ...replicationSettings(1),
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  const cluster = stack.use(await ProcessCluster.prepare({ brokers: 1, runtime: apacheKafka(flags), settings }));
  const node = cluster.node(1);
  // Unlike the harness's cluster ID, this one is a UUID, which older releases require.
  if (release === 'kafka-3.6') await node.format('--cluster-id', 'older-kafka-cluster-0w');
  else stack.use(startZooKeeper(node, flags));
  await cluster.startAll();
  return cluster;
}

/** Starts ZooKeeper on the node's controller port, and configures the node to use it. */
function startZooKeeper(node: NodeProcess, flags: readonly string[]): BackgroundProcess {
  const main = ['-Dzookeeper.admin.enableServer=false', 'org.apache.zookeeper.server.ZooKeeperServerMain'];
  const args = [...flags, ...main, String(node.controllerPort), 'zookeeper'];
  node.configure({
    'process.roles': undefined,
    'controller.quorum.voters': undefined,
    'controller.listener.names': undefined,
    'broker.id': 1,
    listeners: `PLAINTEXT://${node.bootstrap}`,
    'zookeeper.connect': `${node.host}:${node.controllerPort}`,
    'zookeeper.connection.timeout.ms': 300_000,
    'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer',
  });
  return new BackgroundProcess({ program: 'java', args, cwd: node.directory });
}

for (const release of ['kafka-2.8', 'kafka-3.6'] as const) {
  test(`on ${release}, each command works or names the broker that it needs`, requireTools(release), async () => {
    await using stack = new AsyncDisposableStack();
    const old = await startBroker(release, stack);
    using operator = new Operator(old.bootstrap, { DATA: old.node(1).dataDirectory });
    await operator.waitFor('tidelog topics create orders --if-not-exists');
    await operator.produceNumbers('orders', 100);
    const plan = { version: 1, partitions: [{ topic: 'orders', partition: 0, replicas: [1] }] };
    writeFileSync(operator.path('plan.json'), JSON.stringify(plan));
    for (const [command, onNewer, onOlder = onNewer] of commands) {
      const outcome = await operator.run(`tidelog ${command} &> output && echo exit 0 || echo exit $?; cat output`);
      expect.soft(outcome, command).toMatch(release === 'kafka-2.8' ? onOlder : onNewer);
    }

    await using target = await startCluster({ brokers: 1, settings: replicationSettings(1) });
    const route = `--from ${old.bootstrap} --to ${target.bootstrap}`;
    using _mirror = new BackgroundProcess(tidelogCommand('mirror', ...route.split(' ')));
    using migrated = new Operator(target.bootstrap);
    await migrated.waitFor('tidelog topics offsets orders', '100');
    for (const step of ['status', 'verify', 'cutover']) await operator.run(`tidelog mirror ${step} ${route}`);
    await migrated.expectNumbers('orders', 100);
    expect(await migrated.run('tidelog groups describe billing')).toMatch(/orders +0 +100 +100/);
  });
}
