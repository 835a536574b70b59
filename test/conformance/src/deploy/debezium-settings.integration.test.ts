/**
 * Passes the variables from Debezium's tutorials through the image's startup script and checks the resulting
 * configuration.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { collectProperties } from '@tidelog/config';
import { nodeConfigOf } from '@tidelog/server';
import { expect, test } from 'vitest';

const step = join(import.meta.dirname, '../../../../deploy/image/etc/kafka/docker/debezium');

function configOf(variables: Readonly<Record<string, string>>) {
  const env = { PATH: process.env['PATH'] ?? '', HOST_NAME: '172.17.0.2', ...variables };
  const { stdout } = spawnSync('bash', ['-ec', `. "${step}"; env -0`], { env, encoding: 'utf8' });
  const pairs = stdout.split('\0').map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]);
  return nodeConfigOf(collectProperties({ environment: Object.fromEntries(pairs) as Record<string, string> }));
}

const voters = { KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka:9093' };

test.each([
  ['with ZooKeeper settings', { ZOOKEEPER_CONNECT: 'zookeeper:2181' }],
  ['without listeners', { NODE_ID: '1', NODE_ROLE: 'combined', ...voters }],
  ['without voters', { NODE_ID: '1', KAFKA_LISTENERS: 'PLAINTEXT://kafka:9092,CONTROLLER://kafka:9093' }],
])('a single node %s advertises its container address', (_, variables) => {
  const { nodeId, isBroker, isController, advertised } = configOf(variables);
  expect([nodeId, isBroker, isController]).toEqual([1, true, true]);
  expect(advertised).toContainEqual(expect.objectContaining({ host: '172.17.0.2', port: 9092 }));
});

test('NODE_ROLE selects a dedicated broker or controller', () => {
  const controller = configOf({ BROKER_ID: '1', NODE_ROLE: 'controller', ...voters });
  expect([controller.nodeId, controller.isBroker, controller.isController]).toEqual([1, false, true]);
  const broker = configOf({ BROKER_ID: '2', NODE_ROLE: 'broker', ...voters });
  expect([broker.nodeId, broker.isBroker, broker.isController]).toEqual([2, true, false]);
});

test('the script has no effect without Debezium variables', () => {
  expect(configOf({}).advertised).toContainEqual(expect.objectContaining({ host: 'localhost', port: 9092 }));
});
