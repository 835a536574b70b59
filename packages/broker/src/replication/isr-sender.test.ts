import { createNodeWorld, noMetrics, silentLogger } from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';
import type { ControllerChannel } from '@tidelog/net';
import { ErrorCode, type AlterPartition, type RequestOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { until } from '../testing/client.ts';
import { IsrSender } from './isr-sender.ts';
import type { Replica } from './replica.ts';

test('an AlterPartition request has at most 5,000 partitions, and later requests carry the rest', async () => {
  const sizes: number[] = [];
  const send = (_api: unknown, { topics }: RequestOf<typeof AlterPartition>) => {
    sizes.push(topics.flatMap(({ partitions }) => partitions).length);
    const results = topics.map(({ topicId, partitions }) => {
      return { topicId, partitions: partitions.map((partition) => ({ ...partition, errorCode: ErrorCode.NONE })) };
    });
    return Promise.resolve({ errorCode: ErrorCode.NONE, topics: results });
  };
  const controller = { send } as unknown as ControllerChannel;
  const deps = { world: createNodeWorld(), logger: silentLogger, metrics: noMetrics, nodeId: 1, brokerEpoch: () => 1 };
  const sender = new IsrSender({ ...deps, controller });
  const completed = new Set<number>();
  const pending = {
    before: [1, 2],
    isr: [{ brokerId: 1, brokerEpoch: 1 }],
    leaderEpoch: 0,
    partitionEpoch: 0,
    recovering: false,
  };
  for (let partition = 0; partition < 10_001; partition++) {
    // Real replicas would need 10,001 log directories.
    const replica = {
      topicId: 't',
      partition,
      core: { leader: { inSync: { pending } } },
      submit: () => completed.add(partition),
    };
    sender.send(replica as unknown as Replica, pending);
  }
  await until(() => completed.size === 10_001, 'all proposals');
  expect(sizes).toEqual([5000, 5000, 1]);
});

test('a controller failover is retried without a warning, unlike a denied request', async () => {
  const errors: number[] = [ErrorCode.NETWORK_EXCEPTION, ErrorCode.NOT_CONTROLLER];
  const send = () => {
    const errorCode = errors.shift() ?? ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
    return errorCode === ErrorCode.NETWORK_EXCEPTION
      ? Promise.reject(new Error('closed'))
      : Promise.resolve({ errorCode });
  };
  const warning = Promise.withResolvers();
  const logger = { ...silentLogger, warn: warning.resolve };
  const deps = { world: createNodeWorld(), logger, metrics: noMetrics, nodeId: 1, brokerEpoch: () => 1 };
  const sender = new IsrSender({ ...deps, controller: { send } as unknown as ControllerChannel });
  const pending = { before: [], isr: [], leaderEpoch: 0, partitionEpoch: 0, recovering: false };
  sender.send({ core: { leader: { inSync: { pending } } } } as unknown as Replica, pending);
  expect(await warning.promise).toMatchObject({ reason: 'CLUSTER_AUTHORIZATION_FAILED' });
  sender.close();
});

test.each([
  ['NEW_LEADER_ELECTED', []],
  ['INELIGIBLE_REPLICA', ['the controller rejected an ISR change']],
] as const)('the response %s logs %j', async (name, expected) => {
  const topics = [{ topicId: 't', partitions: [{ partitionIndex: 0, errorCode: ErrorCode[name] }] }];
  const controller = { send: () => Promise.resolve({ errorCode: ErrorCode.NONE, topics }) };
  const messages: string[] = [];
  const log = (_fields: unknown, message: string): void => void messages.push(message);
  const logger = { ...silentLogger, info: log, warn: log };
  const deps = { world: createNodeWorld(), logger, metrics: noMetrics, nodeId: 1, brokerEpoch: () => 1 };
  const sender = new IsrSender({ ...deps, controller: controller as unknown as ControllerChannel });
  const pending = { before: [], isr: [], leaderEpoch: 0, partitionEpoch: 0, recovering: false };
  const completion = Promise.withResolvers();
  const replica = { topicId: 't', partition: 0, core: { leader: { inSync: { pending } } }, submit: completion.resolve };
  sender.send(replica as unknown as Replica, pending);
  await completion.promise;
  expect(messages).toEqual(expected);
});

test('a proposal is not retried if the leader resigns during its request', async () => {
  const time = new VirtualTime();
  const pending = { before: [], isr: [], leaderEpoch: 0, partitionEpoch: 0, recovering: false };
  const core: { leader?: object } = { leader: { inSync: { pending } } };
  let requests = 0;
  const send = (): Promise<never> => {
    requests++;
    delete core.leader;
    return Promise.reject(new Error('closed'));
  };
  const world = { ...createNodeWorld(), clock: time.clock, timers: time.timers };
  const deps = { world, logger: silentLogger, metrics: noMetrics, nodeId: 1, brokerEpoch: () => 1 };
  new IsrSender({ ...deps, controller: { send } }).send({ core } as unknown as Replica, pending);
  await time.advance(1000);
  expect(requests).toBe(1);
});

test.each([
  ['an error that does not prove a rejection', [{ partitionIndex: 0, errorCode: ErrorCode.REQUEST_TIMED_OUT }]],
  ['the result of another partition', [{ partitionIndex: 1, errorCode: ErrorCode.NONE }]],
])('a proposal stays pending after %s, and is sent again', async (_, partitions) => {
  const time = new VirtualTime();
  const results = [partitions, [{ partitionIndex: 0, errorCode: ErrorCode.NONE, partitionEpoch: 4 }]];
  const send = () =>
    Promise.resolve({ errorCode: ErrorCode.NONE, topics: [{ topicId: 't', partitions: results.shift() }] } as never);
  const world = { ...createNodeWorld(), clock: time.clock, timers: time.timers };
  const deps = { world, logger: silentLogger, metrics: noMetrics, nodeId: 1, brokerEpoch: () => 1 };
  const pending = { before: [], isr: [], leaderEpoch: 0, partitionEpoch: 3, recovering: false };
  const inputs: object[] = [];
  const submit = (input: object) => inputs.push(input);
  const replica = { topicId: 't', partition: 0, core: { leader: { inSync: { pending } } }, submit };
  new IsrSender({ ...deps, controller: { send } }).send(replica as unknown as Replica, pending);
  await time.advance(100);
  expect(inputs).toMatchObject([{ response: { error: ErrorCode.NONE, partitionEpoch: 4 } }]);
});
