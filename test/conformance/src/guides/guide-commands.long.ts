/** Runs the guides' everyday commands as they are printed. The commands' own tests check their output in detail. */
import { writeFileSync } from 'node:fs';
import { must } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import { ProcessCluster } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { beforeAll, describe, expect, test } from 'vitest';
import { BackgroundProcess } from '../support/background-process.ts';
import { codeBlocks, documentedSettings } from '../support/documented-commands.ts';
import { Operator, start } from '../support/operator.ts';
import { requireTools } from '../support/requirements.ts';
import { startCluster } from '../support/start-cluster.ts';

const cli = 'docs/operate/cli.md';
const security = 'docs/operate/security.md';
const schemas = 'docs/develop/schema-registry.md';
const schemaReference = 'docs/develop/schema-registry-reference.md';

/** Returns the first `sh` block of a section without the lines that match. */
function commandsExcept(page: string, heading: string, omitted: RegExp): string {
  const lines = codeBlocks(page, heading)[0].split('\n');
  return lines.filter((line) => !omitted.test(line)).join('\n');
}

describe('on three brokers', () => {
  let cluster: ProcessCluster;
  let operator: Operator;

  beforeAll(async () => {
    const settings = {
      'default.replication.factor': 3,
      'offsets.topic.num.partitions': 1,
      'transaction.state.log.num.partitions': 1,
      'share.coordinator.state.topic.num.partitions': 1,
    };
    cluster = await ProcessCluster.prepare({ brokers: 3, settings });
    const node = cluster.node(1);
    const [consolePort] = await freePorts(1);
    node.configure({ 'admin.listeners': `http://127.0.0.1:${consolePort}` });
    await cluster.startAll();
    operator = new Operator(cluster.bootstrap, {
      'kafka:9092': node.bootstrap,
      'kafka:9093': node.bootstrap,
      'localhost:8090': `127.0.0.1:${consolePort}`,
      'server.properties': node.propertiesFile,
      'data/broker-1': node.dataDirectory,
    });
    await operator.follow('docs/develop/topics.md', 'Topics');
    await operator.run('seq 1200 | tidelog produce orders --partition 0');
    await using kafka = new Kafka(cluster.bootstrap);
    await kafka.queue('emails').add({}, { id: 'welcome-42' });
    return async () => {
      operator[Symbol.dispose]();
      await cluster[Symbol.asyncDispose]();
    };
  });

  test("the command-line tool's examples run", async () => {
    await operator.run('tidelog topics create copy -p 12');
    // These commands run until they are interrupted, or measure for a long time.
    const commands = commandsExcept(cli, 'Examples', /consume orders$|tidelog (mirror|debug perf|debug soak)/);
    expect(await operator.run(commands, { 'create orders': 'create other' })).toContain('orders');
  });

  test('profiles are created and used', async () => {
    await operator.run('touch client.properties && tidelog profile create staging --bootstrap-server kafka:9092');
    expect(await operator.follow(cli, 'Profiles')).toContain('orders');
  });

  test('share groups and queues are managed', async () => {
    await operator.follow('docs/operate/configuration.md', 'Share groups', { emails: 'packers' });
    const consumeOne = '--share-group packers --max-messages 1';
    await operator.run(`tidelog consume orders ${consumeOne}`);
    expect(await operator.follow(cli, 'Share groups and queues', { '--share-group packers': consumeOne })).toContain(
      'digest',
    );
  });

  test("a consumer group's offsets are checked, reset and deleted", async () => {
    await operator.produceNumbers('retired-topic', 1);
    for (const topic of ['orders', 'retired-topic'])
      await operator.run(`tidelog consume ${topic} --group billing --exit`);
    const page = 'docs/develop/consumer-groups.md';
    expect(await operator.follow(page, 'Checking consumer lag')).toContain('LAG-SECONDS');
    await operator.follow(page, 'Resetting and deleting offsets');
    expect(await operator.run('tidelog groups list')).not.toContain('billing');
  });

  test('a group switches its protocol one consumer at a time', async () => {
    await using kafka = new Kafka(cluster.bootstrap);
    await kafka.admin.createTopics({ visits: { partitions: 2 } });
    const received = new Set<string>();
    const join = (protocol: 'classic' | 'consumer') => {
      const consumer = kafka.consumer({ group: 'visits', topics: ['visits'], protocol });
      void consumer.run(() => void received.add(protocol));
      return consumer;
    };
    const producer = kafka.producer();
    const expectReceivers = async (...protocols: readonly string[]): Promise<void> => {
      received.clear();
      const receivers = async (): Promise<Set<string>> => {
        await producer.send(
          'visits',
          [0, 1].map((partition) => ({ partition, value: 'a' })),
        );
        return received;
      };
      await expect.poll(receivers, { interval: 500 }).toEqual(new Set(protocols));
    };
    const classic = join('classic');
    await expectReceivers('classic');
    join('consumer');
    await expectReceivers('classic', 'consumer');
    await classic.close();
    await expectReceivers('consumer');
  });

  test('a site forwards its records to a central cluster', async () => {
    await using headquarters = await startCluster({ brokers: 1 });
    using central = new Operator(headquarters.bootstrap);
    await central.run('tidelog topics create readings');
    await operator.produceNumbers('readings', 100);
    const commands = codeBlocks('docs/operate/edge.md', 'Forwarding to a central cluster')[0].trim();
    await operator.run(
      `${commands} &
      trap "kill $!" EXIT
      tidelog consume readings --bootstrap-server hq:9092 --max-messages 100`,
      { 'localhost:9092': cluster.bootstrap, 'hq:9092': headquarters.bootstrap },
    );
    await central.expectNumbers('readings', 100);
  });

  test('curl calls the admin API', async () => {
    const commands = commandsExcept('docs/operate/console.md', 'Admin API', /\/live|other-host/);
    await operator.run(commands, { 'curl ': 'curl --fail ' });
    expect(await operator.run('tidelog consume orders --exit')).toContain('one pizza');
  });

  test('jq turns the logs into a timeline', requireTools('jq'), async () => {
    for (const node of cluster.nodes) writeFileSync(operator.path(`node-${node.nodeId}.log`), node.output());
    expect(await operator.follow('docs/operate/events.md', 'Events')).toMatch(/Z node \d: .*orders/);
  });

  test.for([
    ['docs/develop/topics.md', 'Replication factor and durability'],
    ['docs/develop/topics.md', 'Retaining unread records'],
    ['docs/operate/configuration.md', 'Connection limits'],
    ['docs/operate/configuration.md', 'Monitoring and raising a limit'],
    ['docs/operate/edge.md', 'Edge devices'],
    ['docs/operate/quotas.md', 'Quotas and throttling'],
    ['docs/operate/upgrading.md', 'Feature levels'],
  ] as const)('the cluster accepts the settings of %s, "%s"', async ([page, heading]) => {
    await expect(operator.follow(page, heading)).resolves.not.toBe('');
  });
});

test('schemas are registered, checked, imported and copied', async () => {
  const [oldUrl = '', newUrl = ''] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  await using source = await startCluster({ brokers: 1, settings: { 'schema.registry.listeners': oldUrl } });
  await using _target = await startCluster({ brokers: 1, settings: { 'schema.registry.listeners': newUrl } });
  using operator = new Operator(source.bootstrap, {
    'tidelog ': `SCHEMA_REGISTRY_URL=${oldUrl} tidelog `,
    'curl ': 'curl --fail ',
    'localhost:8081': oldUrl,
    'http://old:8081': oldUrl,
    'http://new:8081': newUrl,
  });
  expect(await operator.follow(schemas, 'Quick start')).toContain('{"id":9007199254740993,"item":"pizza"}');
  await operator.follow(cli, 'Schemas');
  for (const heading of ['Command-line tool', 'Schema evolution and compatibility', 'Open objects in JSON Schema'])
    await operator.follow(schemas, heading);
  const [incompatible] = codeBlocks(schemas, 'Checking schemas in CI', 'text');
  await expect(operator.follow(schemas, 'Checking schemas in CI')).rejects.toThrow(incompatible);
  await operator.follow('docs/operate/troubleshooting-clients.md', 'Schema registry errors');
  expect(await operator.step(schemaReference, 'curl -X DELETE localhost:8081/schemas/deleted')).toContain(
    '"remaining":0',
  );
  await operator.follow(schemas, 'Migrating from Confluent Schema Registry');
  expect(await operator.run('tidelog schemas get --id 7 --schema-registry http://new:8081')).toContain('long');
});

test("a node with the guide's SASL settings manages users, tokens and ACLs", requireTools('jq'), async () => {
  await using cluster = await ProcessCluster.prepare({ brokers: 1 });
  const node = cluster.node(1);
  node.configure({
    ...documentedSettings(security, 'Authentication with SASL', { '...': 'secret' }),
    ...documentedSettings(security, 'Authorization with ACLs'),
    listeners: String(node.settings['listeners']).replace('PLAINTEXT', 'BROKER'),
    'inter.broker.listener.name': 'BROKER',
    'delegation.token.secret.key': 'token-key',
  });
  await node.format('--add-scram', 'SCRAM-SHA-512=[name=admin,password=secret]');
  await start(node);
  using operator = new Operator(cluster.bootstrap);
  for (const user of ['admin', 'alice', 'scheduler', 'shop']) {
    const sasl = `sasl.mechanism=SCRAM-SHA-512\nsasl.username=${user}\nsasl.password=secret`;
    writeFileSync(operator.path(`${user}.properties`), `security.protocol=SASL_PLAINTEXT\n${sasl}`);
    const setPassword = operator.follow(security, 'Managing SCRAM users', { 'set alice': `set ${user} <<< secret` });
    if (user === 'admin') await expect(setPassword).rejects.toThrow('would be locked out');
    else await setPassword;
  }

  const hmac = `"$(tidelog security tokens list --command-config alice.properties --json | jq -r '.[0].hmac')"`;
  expect(await operator.follow(security, 'Delegation tokens', { "'<HMAC>'": hmac })).toContain('valid until');

  await operator.follow(security, 'Managing ACLs', { '--topic': '--command-config admin.properties --topic' });
  await operator.run('tidelog produce orders pizza --command-config shop.properties');
  await expect(operator.run('tidelog produce orders pizza --command-config alice.properties')).rejects.toThrow(
    'TOPIC_AUTHORIZATION_FAILED',
  );
});

test('the keytool command in the error message converts a JKS keystore', requireTools('kafka'), async () => {
  using operator = new Operator('');
  await operator.run(`
    keytool -genkeypair -keyalg EC -dname CN=localhost -storetype JKS -keystore node.jks \
      -storepass secret -keypass secret
    printf '%s\\n' listeners=SSL://localhost:9093 log.dirs=data ssl.keystore.password=secret > server.properties`);
  const check = (keystore: string): string =>
    `tidelog server server.properties --dry-run --override ssl.keystore.location=${keystore}`;
  const message = await operator.run(`! ${check('node.jks')} 2>&1`);
  await operator.run(`${must(/keytool .* PKCS12/.exec(message))[0]} -srcstorepass secret -deststorepass secret`);
  await expect(operator.run(check('node.p12'))).resolves.toBeDefined();
});

test('Prometheus scrapes a node with the metrics token', requireTools('prometheus'), async () => {
  await using cluster = await startCluster({ brokers: 1, settings: { 'http.metrics.token': 'a-long-metrics-token' } });
  using operator = new Operator(cluster.bootstrap);
  const job = codeBlocks(security, 'Protecting metrics', 'yaml')[0].replace('/etc/prometheus', operator.directory);
  const target = `    static_configs: [{ targets: ['127.0.0.1:${cluster.node(1).httpPort}'] }]`;
  writeFileSync(operator.path('prometheus.yml'), `global: { scrape_interval: 1s }\n${job}${target}`);
  writeFileSync(operator.path('tidelog-token'), 'a-long-metrics-token\n');
  const [port] = await freePorts(1);
  const args = ['--config.file=prometheus.yml', '--storage.tsdb.path=data', `--web.listen-address=127.0.0.1:${port}`];
  using _prometheus = new BackgroundProcess({ program: 'prometheus', args, cwd: operator.directory });
  await operator.waitFor(`curl 127.0.0.1:${port}/api/v1/targets`, '"health":"up"');
});

test('fish and zsh complete a subcommand', requireTools('fish', 'zsh'), async () => {
  using operator = new Operator('');
  expect(await operator.run(`fish -c 'tidelog completion fish | source; complete -C "tidelog balancer reb"'`)).toMatch(
    /^rebalance/,
  );
  // zsh completes only in a terminal. After the Tab, Ctrl-A moves to the start of the line.
  writeFileSync(
    operator.path('complete.zsh'),
    String.raw`zmodload zsh/zpty
    zpty shell zsh -f
    zpty -w shell 'bindkey -e; autoload compinit; compinit -uD; source <(tidelog completion zsh)'
    zpty -w shell $'tidelog balancer reb\t > completed; exit\C-aecho '
    zpty -r shell`,
  );
  expect(await operator.run('zsh -f complete.zsh >&2 || true; cat completed')).toBe('tidelog balancer rebalance\n');
});
