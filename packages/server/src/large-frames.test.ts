import { createNodeWorld, silentLogger } from '@tidelog/core';
import { Connection } from '@tidelog/net';
import { CreateTopics } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

test('a request that outgrows the limit in its envelope does not break the connection to the controller', async () => {
  const maxBytes = 20_000;
  const warnings: string[] = [];
  await using cluster = await createCluster({
    brokers: 1,
    settings: { 'socket.request.max.bytes': maxBytes, 'request.timeout.ms': 2000 },
    onLog: ({ level, message }) => void (level === 'warn' && warnings.push(message)),
  });
  const [host = '', port] = String(cluster.bootstrap).split(':');
  const options = { world: createNodeWorld(), logger: silentLogger, clientId: 'c' };
  const connection = new Connection({ ...options, host, port: Number(port) });
  const create = (nameBytes: number): Promise<string> => {
    const topic = { name: 'x'.repeat(nameBytes), numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    return connection.send(CreateTopics, { topics: [topic], timeoutMs: 1000 }).then(
      () => 'answered',
      () => 'closed',
    );
  };
  const outcomes = [await create(maxBytes - 50), await create(maxBytes - 200)];
  connection.close();
  expect(warnings.filter((text) => text.includes("the frame's length"))).toEqual([]);
  expect(outcomes).toEqual(['closed', 'answered']);
});
