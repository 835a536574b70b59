import { testCa, testNode } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import { createCluster, freePorts, type LogLine } from '@tidelog/testing';
import { expect, test } from 'vitest';

const module = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const jaas = `${module} username="node" password="hush-node" user_node="hush-node" user_alice="hush-alice";`;
const settings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SSL',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': jaas,
  'delegation.token.secret.key': 'hush-tokens',
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': testNode.key,
  'ssl.keystore.certificate.chain': testNode.cert,
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.certificates': testCa,
  'ssl.keystore.password': 'hush-store',
  'admin.token': 'hush-admin',
};

test('configured passwords never appear in API responses, the console or the log', async () => {
  const lines: LogLine[] = [];
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  await using cluster = await createCluster({
    settings: { ...settings, 'admin.listeners': url },
    onLog: (line) => void lines.push(line),
  });
  const alice = { username: 'alice', password: 'hush-alice' };
  await using kafka = new Kafka({ brokers: cluster.bootstrap, sasl: { mechanism: 'PLAIN', ...alice } });
  await kafka.admin.alterConfig({ broker: 1 }, { 'listener.name.plaintext.ssl.key.password': 'hush-later' });
  const described = await kafka.admin.describeConfig({ broker: 1 });
  expect(JSON.stringify(described)).toContain('delegation.token.secret.key');

  const headers = { authorization: `Bearer ${settings['admin.token']}` };
  const get = async (path: string): Promise<string> => await (await fetch(`${url}/api/${path}`, { headers })).text();
  await expect.poll(() => get('events')).toContain('ssl.key.password');
  const page = await get('brokers/1/configs');
  expect(page).toContain('delegation.token.secret.key');

  const mistyped = { mechanism: 'PLAIN', username: 'alice', password: 'hush-wrong' } as const;
  const wrong = new Kafka({ brokers: cluster.bootstrap, sasl: mistyped });
  await expect(wrong.admin.listTopics()).rejects.toThrow();
  await wrong.close();
  expect(lines.some(({ message }) => message.includes('SASL authentication failed'))).toBe(true);
  expect(JSON.stringify([described, lines]) + page + (await get('events'))).not.toContain('hush');
});
