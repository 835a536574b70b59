import { ConfigResourceType } from '@tidelog/config';
import type { TestSettings } from '@tidelog/config/testing';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { ConfigOperation } from '../config-changes.ts';
import { decideIncrementalAlterConfigs } from '../decisions/alter-configs.ts';
import { awaitsBrokers, brokerStartupMs } from './default-replication.ts';
import { lateBrokerMs } from './early-topics.ts';
import { minInSyncReplicas } from './topic-settings.ts';

/** Removes the values that the harness sets. */
const unset: object = { 'default.replication.factor': null, 'min.insync.replicas': null };

function clusterOf(brokers: number, settings: TestSettings = {}): CoreHarness {
  const harness = new CoreHarness({ settings: { ...unset, ...settings } });
  harness.bringUp(Array.from({ length: brokers }, (_, index) => index + 1));
  return harness;
}

function minIsrOfNewTopic(harness: CoreHarness, replicationFactor: number): number {
  const name = `t${replicationFactor}`;
  expect(harness.createTopic(name, { replicationFactor }).errorCode).toBe(ErrorCode.NONE);
  return Math.min(replicationFactor, minInSyncReplicas(harness.context, name));
}

test.for([
  [1, 1],
  [2, 2],
  [3, 3],
  [5, 3],
] as const)('a cluster of %i brokers gives a topic %i replicas', ([brokers, replicas]) => {
  const harness = clusterOf(brokers);
  harness.now += brokerStartupMs;
  expect(harness.createTopic('t').replicationFactor).toBe(replicas);
});

test('a topic gets three replicas while one of three brokers is down', () => {
  const harness = clusterOf(3);
  harness.expireSessions(3);
  expect(harness.createTopic('t').replicationFactor).toBe(3);
});

test('an explicit default applies as in Kafka', () => {
  expect(clusterOf(3, { 'default.replication.factor': 1 }).createTopic('t').replicationFactor).toBe(1);
  const tooSmall = clusterOf(2, { 'default.replication.factor': 3 });
  tooSmall.now += brokerStartupMs;
  expect(tooSmall.createTopic('t').errorCode).toBe(ErrorCode.INVALID_REPLICATION_FACTOR);
});

test('while brokers are still joining, only a topic with its own replication factor is created', () => {
  const harness = clusterOf(2);
  expect(harness.createTopic('t').errorMessage).toContain('The cluster is still starting');
  expect(harness.createTopic('own', { replicationFactor: 2 }).replicationFactor).toBe(2);
  harness.bringUp([3]);
  expect(harness.createTopic('t').replicationFactor).toBe(3);
});

test.for([1, 2])('a default topic of the first %i broker(s) gets three replicas when a third joins', (brokers) => {
  const harness = clusterOf(brokers, { 'process.roles': ['controller'] });
  harness.now += brokerStartupMs;
  const { topicId } = harness.createTopic('t');
  harness.createTopic('own', { replicationFactor: brokers });
  if (brokers === 1) harness.bringUp([2]);
  expect(harness.state.image.balancer.replicationFactors).toEqual([]);
  harness.bringUp([3]);
  expect(harness.state.image.balancer.replicationFactors).toEqual([{ topicId, replicas: 3 }]);
  expect(minInSyncReplicas(harness.context, 't')).toBe(2);
});

test.for<[string, number]>([
  ['min.insync.replicas', 1],
  ['retention.ms', 2],
])('after an operator has set %s to 1, a third broker leaves an early topic a minimum ISR of %i', ([name, minimum]) => {
  const harness = clusterOf(2, { 'process.roles': ['controller'] });
  harness.now += brokerStartupMs;
  const { topicId } = harness.createTopic('t');
  const configs = [{ name, configOperation: ConfigOperation.SET, value: '1' }];
  const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: 't', configs }];
  harness.decide((context) => decideIncrementalAlterConfigs(context, { resources, validateOnly: false }));
  harness.bringUp([3]);
  expect(harness.state.image.balancer.replicationFactors).toEqual([{ topicId, replicas: 3 }]);
  expect(minInSyncReplicas(harness.context, 't')).toBe(minimum);
});

test.for<[TestSettings, number]>([
  [{}, lateBrokerMs + 1],
  [{ 'default.replication.factor': 1 }, 0],
  [{ 'offsets.topic.replication.factor': 1 }, 0],
])('with the settings %o, brokers that join after %i ms change no replication factor', ([settings, delayMs]) => {
  const harness = clusterOf(1, settings);
  expect(harness.createTopic('t').replicationFactor).toBe(1);
  harness.now += delayMs;
  harness.bringUp([2, 3]);
  expect(harness.state.image.balancer.replicationFactors).toEqual([]);
});

test.for<[TestSettings, boolean]>([
  [{}, false],
  [{ 'controller.quorum.bootstrap.servers': ['a:9093', 'b:9093', 'c:9093'] }, true],
  [{ 'process.roles': ['controller'] }, true],
  [{ 'process.roles': ['controller'], 'offsets.topic.replication.factor': 1 }, false],
])('with the settings %o, the first broker waits for others: %s', ([settings, waits]) => {
  expect(awaitsBrokers(clusterOf(1, settings).context)).toBe(waits);
});

test.for([
  [['broker', 'controller'], true],
  [['controller'], false],
] as const)('a node with the roles %s waits for a voter that has never started: %s', ([roles, waits]) => {
  const harness = clusterOf(2, { 'process.roles': roles });
  harness.now += 100 * brokerStartupMs;
  expect(awaitsBrokers({ ...harness.context, voterIds: [1, 2, 3] })).toBe(waits);
  expect(awaitsBrokers({ ...harness.context, voterIds: [1, 2] })).toBe(false);
});

test('a cluster that a majority has created does not wait for its missing voter', () => {
  const roles = ['broker', 'controller'] as const;
  const harness = clusterOf(2, { 'process.roles': roles, 'controller.quorum.majority.bootstrap.enable': true });
  harness.now += brokerStartupMs;
  expect(awaitsBrokers({ ...harness.context, voterIds: [1, 2, 3] })).toBe(false);
});

test.for([1, 3])('the minimum ISR suits each topic, with offsets.topic.replication.factor=%i', (factor) => {
  const harness = clusterOf(4, { 'offsets.topic.replication.factor': factor });
  expect([1, 2, 3, 4].map((replicas) => minIsrOfNewTopic(harness, replicas))).toEqual([1, 1, 2, 2]);
});

test("a topic with three replicas follows the cluster's minimum ISR, unless it sets its own", () => {
  const harness = clusterOf(3);
  harness.createTopic('t');
  harness.createTopic('own', { replicationFactor: 2, configs: { 'min.insync.replicas': '2' } });
  expect(harness.state.image.configs.topic('t').size).toBe(0);
  expect(minInSyncReplicas(harness.context, 'own')).toBe(2);
});

test.for([1, 2])('a static or dynamic min.insync.replicas=%i applies to all topics', (minimum) => {
  const altered = clusterOf(3);
  const configs = [{ name: 'min.insync.replicas', value: String(minimum), configOperation: ConfigOperation.SET }];
  const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: '', configs }];
  altered.decide((context) => decideIncrementalAlterConfigs(context, { resources, validateOnly: false }));
  for (const harness of [altered, clusterOf(3, { 'min.insync.replicas': minimum })]) {
    expect([2, 3].map((replicas) => minIsrOfNewTopic(harness, replicas))).toEqual([minimum, minimum]);
  }
});
