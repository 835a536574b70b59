/**
 * Follows docs/start/migrating-from-kafka.md from Apache Kafka to Tidelog and back. Both clusters require TLS and
 * SCRAM, and the mirror has exactly the permissions in the guide's table. Each test continues from the previous one.
 */
import { createHash } from 'node:crypto';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, type NewAcl } from '@tidelog/client';
import { replicationSettings } from '@tidelog/config';
import { getOrCreate, must, testCa, testNode } from '@tidelog/base';
import {
  apacheKafka,
  ProcessCluster,
  repositoryRoot,
  tidelogCheckout,
  tidelogCommand,
  type Runtime,
} from '@tidelog/harness';
import { afterAll, beforeEach, describe, expect, onTestFailed, test } from 'vitest';
import { BackgroundProcess } from '../support/background-process.ts';
import { codeBlocks } from '../support/documented-commands.ts';
import { java } from '../support/java.ts';
import { requireTools } from '../support/requirements.ts';
import { scramConsumers } from '../support/scram-consumers.ts';
import { OrderSink, VisitsApplication } from '../support/shop-applications.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

type Side = 'old' | 'new';
type Direction = readonly [source: Side, target: Side];

const page = 'docs/start/migrating-from-kafka.md';
const forward: Direction = ['old', 'new'];
const back: Direction = ['new', 'old'];
const topics = {
  'shop.orders': { partitions: 3, config: { 'retention.ms': '-1' } },
  'shop.profiles': {
    partitions: 1,
    config: { 'cleanup.policy': 'compact', 'message.timestamp.type': 'LogAppendTime' },
  },
  'shop.images': { partitions: 1, config: { 'max.message.bytes': '4000000', 'retention.ms': '-1' } },
};
const shop = { resourceName: 'shop.', patternType: 'PREFIXED' } as const;
const poll = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: waitTimeoutMs, interval: 1000 });

const resources = new AsyncDisposableStack();
const orders: string[] = [];
const consumed = new Map<string, string[]>();
const sink = new OrderSink();
let visits: VisitsApplication;
let directory: string;
let sides: Record<Side, { readonly bootstrap: string; readonly kafka: Kafka }>;

describe('the migration guide', { ...requireTools('kafka', 'kafka-streams', 'librdkafka'), timeout: 1_200_000 }, () => {
  beforeEach(({ task, skip }) =>
    skip(
      must(task.suite).tasks.some(({ result }) => result?.state === 'fail'),
      'an earlier step failed',
    ),
  );
  afterAll(() => resources.disposeAsync());

  test('connects to both clusters', async () => {
    directory = resources.use(mkdtempDisposableSync(join(tmpdir(), 'tidelog-mirror-'))).path;
    writeFileSync(join(directory, 'ca.pem'), testCa);
    sides = { old: await startSide('old', apacheKafka(java().args)), new: await startSide('new', tidelogCheckout()) };
    await follow('1. Connect');
    await writeHistory(sides.old.kafka);
    await consume('old', 250);
  });

  test('Kafka Streams and a sink with its own offsets run on Kafka', async () => {
    const module = 'org.apache.kafka.common.security.plain.PlainLoginModule';
    visits = resources.use(
      new VisitsApplication({
        'security.protocol': 'SASL_SSL',
        'ssl.truststore.type': 'PEM',
        'ssl.truststore.location': join(directory, 'ca.pem'),
        'sasl.mechanism': 'PLAIN',
        'sasl.jaas.config': `${module} required username="admin" password="secret";`,
      }),
    );
    await visits.prepare(sides.old);
    await visits.runAndCheck(sides.old);
    await sink.read(sides.old, { leaving: 20 });
  });

  test('the dry run names each permission that a migration lacks', () => checkPermissions(forward));

  test('migrates from Kafka to Tidelog', async () => {
    const output = await migrate(forward, '3. Start the mirror');
    // Only the mirror's own user on the source is missing on the target.
    expect(output.match(/^Warning: .*/gm)?.filter((line) => !line.includes('has moved'))).toEqual([
      expect.stringMatching(/^Warning: User:old: cannot authenticate/),
    ]);
    expect(await offsetsOn(sides.new.kafka)).toEqual(await offsetsOn(sides.old.kafka));
    await writeOrders(sides.new.kafka);
    await sides.new.kafka.admin.createTopics({
      'shop.refunds': { partitions: 1, config: { 'flush.before.ack': true } },
    });
    await sides.new.kafka.producer().send('shop.refunds', { value: 'refund' });
    await consume('new', 750);
  });

  test('Kafka Streams and the sink continue on Tidelog with their stored offsets', async () => {
    await visits.runAndCheck(sides.new);
    await sink.read(sides.new, { leaving: 20 });
    expect(new Set(sink.rows).size).toBe(orders.length - 3 * 20);
    expect(sink.rows).toHaveLength(orders.length - 3 * 20);
  });

  test('the dry run names each permission that a rollback lacks', () => checkPermissions(back));

  test('migrates back to Kafka', async () => {
    await sink.exportOffsets(sides.new, 'shop.sink');
    const output = await migrate(back, 'Rollback');
    const changed = /^Warning: (.*): the offsets differ/m.exec(output)?.[1];
    expect(changed).toMatch(/^shop.orders, shop.plans, shop.reports, \S+changelog, \S+repartition$/);
  });

  test('Kafka Streams and the sink continue on Kafka after the steps for changed offsets', async () => {
    visits.deleteStateDirectories();
    await visits.runAndCheck(sides.old);
    await sink.importOffsets(sides.old, 'shop.sink');
    await sink.read(sides.old);
    expect(sink.rows.toSorted()).toEqual(orders.toSorted());
  });

  test('Java, librdkafka and kafkajs consumers have each received every record once', () => {
    expect([...consumed.keys()]).toEqual(['java', 'librdkafka', 'kafkajs']);
    for (const [client, values] of consumed) expect(values.toSorted(), client).toEqual(orders.toSorted());
  });

  test('the cleanup removes the journal and the group', async () => {
    await grant('new', [{ resourceType: 'TOPIC', resourceName: '_tidelog_mirror_default', operation: 'DELETE' }]);
    await grant('old', [{ resourceType: 'GROUP', resourceName: 'tidelog-mirror-default', operation: 'DELETE' }]);
    await follow('7. Clean up');
    await poll(async () => (await sides.new.kafka.admin.listTopics()).join()).not.toContain('mirror');
    expect(JSON.stringify(await sides.old.kafka.admin.listGroups())).not.toContain('mirror');
  });
});

/** The mirror has another user on each side, so that `--acls` does not add to its permissions. */
async function startSide(side: Side, runtime: Runtime) {
  const modules = 'org.apache.kafka.common.security';
  const admin = 'username="admin" password="secret" user_admin="secret"';
  const settings = {
    ...replicationSettings(1),
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
    'initial.broker.registration.timeout.ms': waitTimeoutMs,
    'log.retention.hours': side === 'old' ? 1000 : 1,
    'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': join(directory, 'node.pem'),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': join(directory, 'ca.pem'),
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config': `${modules}.plain.PlainLoginModule required ${admin};`,
    'listener.name.plaintext.scram-sha-512.sasl.jaas.config': `${modules}.scram.ScramLoginModule required;`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:ANONYMOUS',
  };
  writeFileSync(join(directory, 'node.pem'), `${testNode.key}\n${testNode.cert}`);
  const { bootstrap } = resources.use(await ProcessCluster.start({ brokers: 1, runtime, settings }));
  const sasl = { mechanism: 'PLAIN', username: 'admin', password: 'secret' } as const;
  const kafka = resources.use(new Kafka({ brokers: bootstrap, tls: { ca: testCa }, sasl }));
  await kafka.admin.alterUserScramCredentials({ [side]: { password: 'mirror-secret' }, shop: { password: 'secret' } });
  await poll(() => kafka.admin.describeUserScramCredentials()).toHaveLength(2);
  const [properties] = codeBlocks(page, '1. Connect', 'properties');
  writeFileSync(join(directory, `${side}.properties`), properties.replace('username=mirror', `username=${side}`));
  return { bootstrap, kafka };
}

/** Starts one command of the guide. */
function start(line: string, [source, target] = forward): BackgroundProcess {
  const command = line
    .replace('--from old --to new', `--from ${source} --to ${target}`)
    .replace(/(old|new):9092/, (_, side: Side) => sides[side].bootstrap);
  const run = tidelogCommand(...command.trim().split(' ').slice(1));
  return resources.use(new BackgroundProcess({ ...run, cwd: directory, environment: { XDG_CONFIG_HOME: directory } }));
}

/** Runs the commands of a section, and returns their output. */
async function follow(heading: string, direction = forward): Promise<string> {
  let output = '';
  for (const line of codeBlocks(page, heading)[0].trim().split('\n')) {
    const command = start(line, direction);
    expect(await command.exited, `${line}\n${command.output}`).toBe(0);
    output += command.output;
  }
  return output;
}

/** Parses the guide's table of permissions. */
function documentedPermissions(direction: Direction) {
  const table = must(/^\| Resource .*\n.*\n((?:\|.*\n)+)/m.exec(readFileSync(join(repositoryRoot, page), 'utf8'))?.[1]);
  return table
    .trim()
    .split('\n')
    .flatMap((row) => {
      const [, label = '', ...cells] = row.split('|');
      const resourceType = must(/topic|group|cluster|transactional ID/i.exec(label))[0]
        .replace(' ', '_')
        .toUpperCase();
      const resource = label.includes('Copied') ? shop : { resourceName: label.split('`')[1] ?? 'kafka-cluster' };
      return direction.flatMap((side, column) => {
        // Only Tidelog keeps offsets.
        const cell =
          side === 'new' ? must(cells[column]) : must(cells[column]).replace('`Delete` if it keeps offsets', '');
        if (cell.includes('rollback') && direction === forward) return [];
        return (cell.match(/[A-Z]\w+/g) ?? []).map((name) => {
          const operation = name.replace(/\B[A-Z]/, '_$&').toUpperCase();
          return { side, acl: { ...resource, resourceType, operation } as Omit<NewAcl, 'principal'> };
        });
      });
    });
}

/** Replaces the mirror's permissions on one side. */
async function grant(side: Side, acls: readonly Omit<NewAcl, 'principal'>[]): Promise<void> {
  const { admin } = sides[side].kafka;
  const principal = `User:${side}`;
  const current = () => expect.poll(() => admin.describeAcls({ principal }), { timeout: waitTimeoutMs });
  await admin.deleteAcls({ principal });
  await current().toHaveLength(0);
  await admin.createAcls(acls.map((acl) => ({ ...acl, principal })));
  await current().toHaveLength(acls.length);
}

/** Omits one permission at a time, and finally grants them all. */
async function checkPermissions(direction: Direction): Promise<void> {
  const all = documentedPermissions(direction);
  const grantExcept = async (omitted?: (typeof all)[number]): Promise<void> => {
    for (const side of direction)
      await grant(
        side,
        all.filter((one) => one.side === side && one !== omitted).map(({ acl }) => acl),
      );
  };
  for (const omitted of all) {
    await grantExcept(omitted);
    const dryRun = start(codeBlocks(page, '2. Do a dry run')[0], direction);
    const { side, acl } = omitted;
    const exitCode = await dryRun.exited;
    const expected = expectedProblem(side === direction[0] ? 'source' : 'target', acl);
    expect.soft(dryRun.output).toMatch(new RegExp(expected, 'm'));
    expect.soft(exitCode, expected).toBe(1);
  }
  await grantExcept();
  expect(await follow('2. Do a dry run', direction)).toContain('Groups: shop.java, shop.kafkajs, shop.librdkafka');
}

function expectedProblem(role: string, { resourceType, resourceName, operation }: Omit<NewAcl, 'principal'>): string {
  const name = resourceType === 'CLUSTER' ? 'cluster' : resourceName;
  // The source hides a topic from a user without this permission.
  if (role === 'source' && resourceType === 'TOPIC' && operation === 'READ')
    return name === shop.resourceName ? 'no topic matches.*ACLs' : 'rollback needs Read';
  if (operation === 'CREATE') return `${name}.*Cannot create.*TOPIC_AUTHORIZATION_FAILED`;
  if (resourceType === 'GROUP' && operation === 'DESCRIBE') return `${name}.*GROUP_AUTHORIZATION_FAILED`;
  return `${name}.*missing permission on the ${role}: ${operation}$`;
}

/** Returns the output of `verify` and `cutover`. */
async function migrate(direction: Direction, heading: string): Promise<string> {
  const source = sides[direction[0]].kafka;
  const target = sides[direction[1]].kafka;
  const [command] = codeBlocks(page, heading);
  const killed = start(command, direction);
  onTestFailed(() => console.log(killed.output));
  await poll(async () => killed.output).toMatch(/Copying [1-9]/);
  await writeOrders(source);
  killed.kill('SIGKILL');
  using mirror = start(command, direction);
  onTestFailed(() => console.log(mirror.output));
  await poll(async () => mirror.output).toMatch(/Copying [1-9]/);
  await poll(() => follow('5. Move the consumers', direction)).toMatch(/STATE\s+(shop\.\w+ +ready\s+){4,}(?!\s|shop)/);
  await consume(direction[1], direction === forward ? 450 : orders.length - must(consumed.get('java')).length);
  expect(await follow('5. Move the consumers', direction)).toMatch(/(shop\.\w+ +moved.*){3}/s);
  const output = await follow('6. Verify and cut over', direction);
  expect(output).toContain('The cutover is complete');
  expect(await mirror.exited).toBe(3);
  expect(killed.output + mirror.output).not.toContain('WARN');
  for (const topic of (await source.admin.listTopics()).filter((name) => name.startsWith('shop.'))) {
    expect(await settingsOf(target, topic)).toEqual(await settingsOf(source, topic));
    // Streams purges this topic, and a rollback to Kafka copies no deletions.
    if (direction === back && topic.endsWith('-repartition')) continue;
    expect(await recordsOf(target, topic)).toEqual(await recordsOf(source, topic));
  }
  return output;
}

/** Writes deleted records, a tombstone, and an old record that exceeds the default size limit. */
async function writeHistory(kafka: Kafka): Promise<void> {
  await kafka.admin.createTopics(topics);
  const read = { ...shop, principal: 'User:shop', operation: 'READ' } as const;
  await kafka.admin.createAcls([
    { ...read, resourceType: 'TOPIC' },
    { ...read, resourceType: 'GROUP' },
  ]);
  await using producer = kafka.producer({ maxRequestBytes: 4_000_000 });
  await producer.send(
    'shop.orders',
    Array.from({ length: 100 }, () => ({ value: 'deleted', partition: 0 })),
  );
  await kafka.admin.deleteRecords({ 'shop.orders': { 0: 100 } });
  await producer.send('shop.profiles', [
    { key: 'ada', value: 'admin', headers: { origin: 'import' } },
    { key: 'bob', value: null },
  ]);
  const incompressible = createHash('shake256', { outputLength: 2_000_000 }).digest();
  await producer.send('shop.images', { value: incompressible, timestamp: Date.UTC(2020, 0) });
  await writeOrders(kafka);
}

/** Commits 600 records between aborted ones, so that their offsets have gaps. */
async function writeOrders(kafka: Kafka): Promise<void> {
  await using producer = kafka.producer({ transactionalId: 'checkout', compression: 'gzip' });
  for (let round = 0; round < 3; round++) {
    const aborted = producer.transaction(async (transaction) => {
      await transaction.send('shop.orders', { value: 'aborted', partition: round });
      throw new Error('declined');
    });
    await expect(aborted).rejects.toThrow('declined');
    const records = Array.from({ length: 200 }, (_, i) => ({ value: `order ${orders.length + i}`, partition: i % 3 }));
    await producer.transaction((transaction) => transaction.send('shop.orders', records));
    orders.push(...records.map(({ value }) => value));
  }
}

/** Lets each group read its next records. On Tidelog, their user has only the ACLs that the mirror has copied. */
async function consume(side: Side, count: number): Promise<void> {
  const credentials = { caFile: join(directory, 'ca.pem'), username: 'shop', password: 'secret' };
  for (const [client, read] of Object.entries(scramConsumers)) {
    const options = { ...credentials, bootstrap: sides[side].bootstrap, group: `shop.${client}`, topic: 'shop.orders' };
    getOrCreate(consumed, client, () => []).push(...(await read(options, count)));
  }
}

/** Returns everything about each record that a migration preserves. */
async function recordsOf(kafka: Kafka, topic: string): Promise<string[]> {
  await using consumer = kafka.consumer({ topics: [topic], stopAtEnd: true });
  return (await Array.fromAsync(consumer))
    .sort((a, b) => a.partition - b.partition)
    .map(({ partition, timestamp, key, value, headers }) =>
      JSON.stringify([partition, timestamp, key, value?.toString('base64'), [...headers]]),
    );
}

/** Returns the start and end offsets of the shop's partitions, and the offset of each record. */
async function offsetsOn(kafka: Kafka): Promise<unknown> {
  const names = (await kafka.admin.listTopics()).filter((name) => name.startsWith('shop.'));
  const list = (spec: 'earliest' | 'latest') =>
    kafka.admin.listOffsets(Object.fromEntries(names.map((name) => [name, spec])));
  await using consumer = kafka.consumer({ topics: names, stopAtEnd: true });
  const records = await Array.fromAsync(consumer, ({ topic, partition, offset }) => `${topic}-${partition}@${offset}`);
  return { starts: await list('earliest'), ends: await list('latest'), records: records.sort() };
}

async function settingsOf({ admin }: Kafka, topic: string): Promise<unknown[]> {
  const settings = await admin.describeConfig({ topic });
  return ['retention.ms', 'cleanup.policy', 'max.message.bytes', 'message.timestamp.type'].map(
    (key) => must(settings[key]).value,
  );
}
