import { createLoopWorld } from '@tidelog/base/testing';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { parseBrokers } from './bootstrap.ts';
import { Kafka } from './kafka.ts';

test('parses host, host:port and IPv6 bootstrap addresses', () => {
  expect(parseBrokers('a:9092, b , [::1]:9094')).toEqual([
    { host: 'a', port: 9092 },
    { host: 'b', port: 9092 },
    { host: '::1', port: 9094 },
  ]);
  expect(parseBrokers(['a.example:1'])).toEqual([{ host: 'a.example', port: 1 }]);
});

test('ignores a security protocol prefix, such as the one that Testcontainers returns', () => {
  expect(parseBrokers('PLAINTEXT://a:1,SASL_SSL://[::1]:2')).toEqual(parseBrokers('a:1,[::1]:2'));
});

test('a connection error shows an IPv6 address in brackets', async () => {
  await using kafka = new Kafka({ brokers: '[::1]:1', timeoutMs: 200, world: createLoopWorld() });
  await expect(kafka.cluster.connect()).rejects.toThrow('at [::1]:1');
});

test('rejects an invalid address and shows the expected format', () => {
  for (const text of ['http://a:9092', 'a:b', 'a:0', 'a:70000', '::1'])
    expect(() => parseBrokers(text)).toThrow('expected host:port');
  expect(() => parseBrokers(' , ')).toThrow('No bootstrap brokers');
});

test('a brokers function is called again after it fails and after all known brokers become unreachable', async () => {
  await using first = await createCluster();
  await using second = await createCluster();
  const results = [new Error('discovery is down'), '127.0.0.1:1', first.bootstrap, second.bootstrap];
  const brokers = (): string => {
    const result = results.shift() ?? second.bootstrap;
    if (result instanceof Error) throw result;
    return result;
  };
  await using kafka = new Kafka({ brokers, retryBackoffMs: 1 });
  await kafka.cluster.connect();
  await kafka.cluster.connect();
  expect(results).toEqual([second.bootstrap]);
  first.kill(1);
  await kafka.cluster.connect();
  expect(kafka.cluster.metadata.image.clusterId).toBe(second.clusterId);
});
