import { expect, test } from 'vitest';
import { createCluster } from './test-cluster.ts';

test.for([
  ['auto.create.topic.enable', 'false', 'did you mean auto.create.topics.enable?'],
  ['listeners', 'PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093', 'use the options port and advertisedHost'],
  ['advertised.listeners', 'PLAINTEXT://kafka:9092', 'use the options port and advertisedHost'],
  ['node.id', '7', 'use the option brokers'],
  ['storage.cluster.id', 'dGlkZWxvZy10ZXN0LWtpdA', 'read cluster.clusterId'],
  ['num.io.threads', '16', 'single event loop'],
  ['ssl.client.auth', 'required', 'no listener of this node uses TLS'],
  ['listener.name.internal.max.connections', '5', 'no listener has that name'],
  ['super.users', 'User:admin', 'authorizer.class.name is not set'],
  ['log.dir', '/tmp/kafka-logs', 'use the option storage'],
  ['broker.rack', '${env:RACK}', 'pass the value itself'],
] as const)('the setting %s=%s is rejected with its name and the reason', async ([key, value, reason]) => {
  const starting = createCluster({ settings: { [key]: value } });
  await expect(starting).rejects.toThrow(key);
  await expect(starting).rejects.toThrow(reason);
});

test('one error names all pasted settings', async () => {
  const settings = { 'process.roles': 'broker', 'num.partition': 2, 'controller.quorum.voters': '1@kafka:9093' };
  await expect(createCluster({ settings })).rejects.toThrow(/num.partition .*process.roles.*controller.quorum.voters/s);
});

test.for(['waitTimeoutMs', 'operationTimeoutMs'])(
  '%s must be a number, because NaN would never expire',
  async (name) => {
    await expect(createCluster({ [name]: Number.NaN })).rejects.toThrow(`invalid ${name} option NaN`);
  },
);
