import { expect, test } from 'vitest';
import { collectProperties } from './properties.ts';

const settingsOf = (environment: Readonly<Record<string, string>>, file = '') =>
  Object.fromEntries(collectProperties({ file, environment }));

test('a KAFKA_CFG_* variable takes precedence over a KAFKA_* variable for the same key', () => {
  expect(settingsOf({ KAFKA_CFG_NODE_ID: '2', KAFKA_NODE_ID: '1' })).toEqual({ 'node.id': '2' });
});

test('the listener names SASL_SSL and SASL_PLAINTEXT keep their underscore', () => {
  expect(settingsOf({ KAFKA_CFG_LISTENER_NAME_SASL_SSL_SSL_CLIENT_AUTH: 'required' })).toEqual({
    'listener.name.sasl_ssl.ssl.client.auth': 'required',
  });
});

test('the cluster ID and the TLS variables are translated', () => {
  const environment = { KAFKA_KRAFT_CLUSTER_ID: 'id', KAFKA_TLS_OUTER_CLIENT_AUTH: 'none', KAFKA_ENABLE_KRAFT: 'yes' };
  expect(settingsOf(environment)).toEqual({
    'storage.cluster.id': 'id',
    'listener.name.outer.ssl.client.auth': 'none',
  });
});

test('an SSL listener requires client certificates unless the configuration overrides that', () => {
  const tls = { KAFKA_CFG_LISTENERS: 'OUTER://:9092', KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'OUTER:SSL' };
  expect(settingsOf(tls)['ssl.client.auth']).toBe('required');
  expect(settingsOf({ ...tls, KAFKA_TLS_CLIENT_AUTH: 'none' })['ssl.client.auth']).toBe('none');
  expect(settingsOf(tls, 'ssl.client.auth=requested')['ssl.client.auth']).toBe('requested');
});

test('a user without a password is rejected', () => {
  const environment = { KAFKA_CLIENT_USERS: 'alice,bob', KAFKA_CLIENT_PASSWORDS: 'hush' };
  expect(() => settingsOf(environment)).toThrow('KAFKA_CLIENT_USERS and KAFKA_CLIENT_PASSWORDS must have the same');
});

const singleNode = {
  KAFKA_CFG_NODE_ID: '0',
  KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
  KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
  KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
};
const votersVariable = 'KAFKA_CFG_CONTROLLER_QUORUM_VOTERS';
const offsetsReplicas = 'offsets.topic.replication.factor';

test.for([
  ['is the only voter', { [votersVariable]: '0@kafka:9093' }, '0@kafka:9093'],
  ['names no quorum', {}, '0@localhost:9093'],
] as const)('the internal topics have one replica on a combined node that %s', ([, variables, voters]) => {
  expect(settingsOf({ ...singleNode, ...variables })).toMatchObject({
    'controller.quorum.voters': voters,
    [offsetsReplicas]: '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
  });
});

test.for([
  ['is one of several voters', { [votersVariable]: '0@a:9093,1@b:9093,2@c:9093' }],
  ['gets several voters from a KAFKA_* variable', { KAFKA_CONTROLLER_QUORUM_VOTERS: '0@a:9093,1@b:9093' }],
  ['is not the voter', { [votersVariable]: '1@other:9093' }],
  ['joins a dynamic quorum', { KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'other:9093' }],
  ['is only a controller', { [votersVariable]: '0@a:9093', KAFKA_CFG_PROCESS_ROLES: 'controller' }],
] as const)("the internal topics keep Kafka's defaults on a node that %s", ([, variables]) => {
  expect(settingsOf({ ...singleNode, ...variables })[offsetsReplicas]).toBeUndefined();
});

test("the internal topics keep Kafka's defaults without Bitnami's variables", () => {
  const environment = {
    KAFKA_NODE_ID: '0',
    KAFKA_PROCESS_ROLES: 'controller,broker',
    KAFKA_CONTROLLER_QUORUM_VOTERS: '0@kafka:9093',
  };
  expect(settingsOf(environment)[offsetsReplicas]).toBeUndefined();
});

test('an explicit replication factor overrides the default of a single node', () => {
  expect(settingsOf(singleNode, `${offsetsReplicas}=2`)[offsetsReplicas]).toBe('2');
  expect(settingsOf({ ...singleNode, KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '3' })[offsetsReplicas]).toBe('3');
});
