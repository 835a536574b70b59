/**
 * Tests the procedure in docs/operate/security.md for securing a running cluster. Three combined nodes migrate from
 * PLAINTEXT to SASL_SSL with ACLs through rolling restarts, while a producer and a consumer group keep running. No
 * acknowledged record may be lost, duplicated or reordered, and afterwards only authorized clients have access.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import type { NodeSettings } from '@tidelog/config';
import { testCa, testNode } from '@tidelog/base';
import { tidelogCommand, type NodeProcess } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { afterAll, expect, test } from 'vitest';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';
import { numbersBy, numbersIn, SteadyWriter } from '../support/steady-writer.ts';
import { pollOptions } from '../support/timeouts.ts';

const partitions = 6;
const testMs = 1_800_000;

const directory = mkdtempSync(join(tmpdir(), 'tidelog-migration-'));
const write = (name: string, text: string): string => {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
};

/**
 * Settings for the secure listeners: certificates, and the bootstrap users that are available before metadata is
 * loaded.
 */
const security = {
  'listener.security.protocol.map':
    'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SECURE:SASL_SSL,SECURE_CONTROLLER:SASL_SSL',
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.location': write('node.pem', testNode.key + testNode.cert),
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.location': write('ca.pem', testCa),
  'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
  'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
  'sasl.mechanism.controller.protocol': 'SCRAM-SHA-512',
  'sasl.users.file': write('users', 'node=node-secret\nadmin=admin-secret\n'),
  'sasl.node.user': 'node',
};

afterAll(() => rmSync(directory, { recursive: true, force: true }));

test.each(['static', 'dynamic'])(
  'a cluster with a %s quorum is secured under load without data loss',
  { ...requireTools('kcat'), timeout: testMs },
  async (quorum) => {
    await using cluster = await startCluster({ brokers: 3, settings: { 'min.insync.replicas': 2 } });
    const { nodes } = cluster;
    const ports = await freePorts(nodes.length * 2);
    const portsOf = ({ nodeId }: NodeProcess): number[] => ports.slice((nodeId - 1) * 2);
    const secure = nodes.map((node) => `127.0.0.1:${portsOf(node)[0]}`).join(',');
    const as = (username: string): Kafka => {
      const sasl = { mechanism: 'SCRAM-SHA-512', username, password: `${username}-secret` } as const;
      return new Kafka({ brokers: secure, tls: { ca: [testCa] }, sasl, timeoutMs: 300_000 });
    };

    const open = new Kafka(cluster.bootstrap);
    await open.admin.createTopics({ orders: { partitions } });
    const load = new SteadyWriter({ kafka: open, topic: 'orders', partitions });
    const seen = new Set<number>();
    const reading = consume(open, seen);
    const isWorking = async (): Promise<void> => {
      const { count } = load;
      await expect.poll(() => load.count, pollOptions).toBeGreaterThan(count + 2000);
      await expect.poll(() => seen.size, pollOptions).toBeGreaterThan(count);
    };
    const restartEach = async (changes: (node: NodeProcess) => NodeSettings): Promise<void> => {
      for (const node of nodes) {
        expect(await node.signal('SIGTERM')).toBe(0);
        node.configure(changes(node));
        node.spawn();
        await node.ready();
        await isWorking();
      }
    };
    await isWorking();
    if (quorum === 'dynamic') await upgradeQuorum(cluster.bootstrap);
    const openVoters = String(nodes[0]?.settings['controller.quorum.voters']);
    const secureVoters = nodes.map((node) => `${node.nodeId}@127.0.0.1:${portsOf(node)[1]}`).join(',');
    const quorumAt = (voters: string): NodeSettings => {
      if (quorum === 'static') return { 'controller.quorum.voters': voters };
      const servers = voters.replaceAll(/\d+@/g, '');
      return { 'controller.quorum.voters': undefined, 'controller.quorum.bootstrap.servers': servers };
    };

    // Step 1: add the secure listeners alongside the plaintext ones.
    const listenersOf = (node: NodeProcess): string => {
      const [client, controller] = portsOf(node);
      return `SECURE://127.0.0.1:${client},SECURE_CONTROLLER://127.0.0.1:${controller}`;
    };
    await restartEach((node) => ({
      ...security,
      ...quorumAt(openVoters),
      listeners: `${node.settings['listeners']},${listenersOf(node)}`,
      'controller.listener.names': 'CONTROLLER,SECURE_CONTROLLER',
      'inter.broker.listener.name': 'PLAINTEXT',
    }));

    // Step 2: move the applications to the secure listener, with SCRAM credentials.
    for (const user of ['shop', 'stranger'])
      await open.admin.alterUserScramCredentials({ [user]: { password: `${user}-secret` } });
    await using shop = as('shop');
    load.moveTo(shop);
    const readingSecurely = consume(shop, seen);
    await isWorking();
    await open.close();
    await reading;

    // Step 3: move inter-node traffic too, and enable an authorizer that still allows everything.
    await restartEach(() => ({
      ...quorumAt(secureVoters),
      'controller.listener.names': 'SECURE_CONTROLLER,CONTROLLER',
      'inter.broker.listener.name': 'SECURE',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin;User:node;User:ANONYMOUS',
      'allow.everyone.if.no.acl.found': 'true',
    }));

    await using admin = as('admin');
    const ofShop = { principal: 'User:shop', resourceType: 'TOPIC', resourceName: 'orders' } as const;
    await admin.admin.createAcls([
      { ...ofShop, operation: 'WRITE' },
      { ...ofShop, operation: 'READ' },
      { ...ofShop, resourceType: 'GROUP', resourceName: 'audit', operation: 'READ' },
    ]);
    await isWorking();

    // Step 4: remove the plaintext listeners and deny access by default.
    await restartEach((node) => ({
      listeners: listenersOf(node),
      'listener.security.protocol.map': 'SECURE:SASL_SSL,SECURE_CONTROLLER:SASL_SSL',
      'controller.listener.names': 'SECURE_CONTROLLER',
      'super.users': 'User:admin;User:node',
      'allow.everyone.if.no.acl.found': undefined,
    }));

    const count = await load.stop();
    await expect.poll(() => seen.size, pollOptions).toBe(count);
    expect(await numbersIn(shop, 'orders', partitions)).toEqual(numbersBy(partitions, count));

    await using anonymous = new Kafka({ brokers: secure, tls: { ca: [testCa] }, timeoutMs: 10_000 });
    await expect(anonymous.admin.listTopics()).rejects.toThrow();
    await using before = new Kafka({ brokers: cluster.bootstrap, timeoutMs: 10_000 });
    await expect(before.admin.listTopics()).rejects.toThrow();
    await using stranger = as('stranger');
    const rejected = { code: 'TOPIC_AUTHORIZATION_FAILED' };
    await expect(stranger.producer().send('orders', { value: 'x' })).rejects.toMatchObject(rejected);
    expect(await readWithKcat(secure, 'shop')).toBe(count);
    await expect(readWithKcat(secure, 'stranger')).rejects.toThrow(/authorization failed/i);
    await shop.close();
    await readingSecurely;
  },
);

/** Upgrades to a dynamic quorum, which stores the voters in the metadata log instead of the configuration. */
async function upgradeQuorum(bootstrap: string): Promise<void> {
  const upgrade = ['cluster', 'features', 'upgrade', '--feature', 'kraft.version=1', '--bootstrap-server', bootstrap];
  await runProgram(tidelogCommand(...upgrade));
}

/** Consumes as a group member and adds the values to `seen`, until the client is closed. */
async function consume(kafka: Kafka, seen: Set<number>): Promise<void> {
  for await (const { messages } of kafka.consumer({ group: 'audit', topics: ['orders'] }).batches()) {
    for (const { value } of messages) seen.add(Number(String(value)));
  }
}

/** Consumes the topic with kcat as the given user and returns the number of records. */
async function readWithKcat(bootstrap: string, user: string): Promise<number> {
  const options = {
    'security.protocol': 'SASL_SSL',
    'ssl.ca.location': security['ssl.truststore.location'],
    'sasl.mechanisms': 'SCRAM-SHA-512',
    'sasl.username': user,
    'sasl.password': `${user}-secret`,
  };
  const args = Object.entries(options).flatMap((entry) => ['-X', entry.join('=')]);
  const read = await runProgram({
    program: 'kcat',
    args: ['-b', bootstrap, ...args, '-C', '-e', '-q', '-t', 'orders'],
  });
  return read.trim().split('\n').length;
}
