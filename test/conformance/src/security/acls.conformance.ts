/**
 * Tests ACLs with third-party tools. The nodes authenticate to each other as super users. A kcat user is denied until
 * Apache Kafka's kafka-acls grants access.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { java } from '../support/java.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';

const module = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const users = ['node', 'admin', 'alice'].map((name) => `user_${name}="${name}-secret"`).join(' ');
const auth = (name: string): string => `${module} username="${name}" password="${name}-secret"`;

/** The settings as they would appear in a server.properties file copied from Kafka. */
const settings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `${auth('node')} ${users};`,
  'listener.name.controller.plain.sasl.jaas.config': `${auth('node')} ${users};`,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:node;User:admin',
};

describe('ACLs', requireTools('kafka', 'kcat'), () => {
  let cluster: ProcessCluster;

  beforeAll(async () => (cluster = await startCluster({ brokers: 2, settings })));
  afterAll(async () => await cluster?.[Symbol.asyncDispose]());

  const asAlice = (...args: string[]): Promise<string> => {
    const sasl = ['security.protocol=sasl_plaintext', 'sasl.mechanism=PLAIN', 'sasl.username=alice'];
    const options = [...sasl, 'sasl.password=alice-secret', 'message.timeout.ms=10000'].flatMap((one) => ['-X', one]);
    return runProgram({ program: 'kcat', args: ['-b', cluster.bootstrap, ...options, ...args] });
  };

  test('kcat can produce only to the topics that kafka-acls has allowed', async () => {
    const { directory } = cluster.node(1);
    const record = join(directory, 'record');
    writeFileSync(record, 'hello\n');
    const produce = (topic: string): Promise<string> => asAlice('-P', '-t', topic, '-l', record);
    await expect(produce('orders')).rejects.toThrow(/authorization failed/i);

    const config = join(directory, 'admin.properties');
    const lines = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=PLAIN', `sasl.jaas.config=${auth('admin')};`];
    writeFileSync(config, lines.join('\n'));
    const where = ['--bootstrap-server', cluster.bootstrap, '--command-config', config];
    const what = ['--add', '--allow-principal', 'User:alice', '--producer', '--topic', 'ord'];
    const prefixed = ['--resource-pattern-type', 'prefixed'];
    const printed = await runProgram(java('org.apache.kafka.tools.AclCommand', ...where, ...what, ...prefixed));
    expect(printed).toContain('principal=User:alice, host=*, operation=WRITE, permissionType=ALLOW');

    await produce('orders');
    await expect(produce('other')).rejects.toThrow(/authorization failed/i);
    expect(cluster.nodes.map((node) => node.output()).join('\n')).toContain('access denied');
  });
});
