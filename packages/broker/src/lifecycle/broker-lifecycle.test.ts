import { silentLogger, type LogFields, type Millis, type World } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import type { ControllerChannel } from '@tidelog/net';
import { BrokerHeartbeat, ErrorCode, type ResponseOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { emptyProgressReport } from '../replication/core/progress-summary.ts';
import { until } from '../testing/client.ts';
import { BrokerLifecycle, type LifecycleDeps } from './broker-lifecycle.ts';

type Respond = (api: { readonly key: number }, timeoutMs: Millis | undefined) => Promise<object>;

function lifecycleWith(deps: Pick<LifecycleDeps, 'world' | 'logger'> & { respond: Respond }): BrokerLifecycle {
  const { world, logger, respond } = deps;
  const controller: ControllerChannel = {
    send: async (api, _, options) => (await respond(api, options?.timeoutMs)) as unknown as ResponseOf<typeof api>,
  };
  return new BrokerLifecycle({
    world,
    logger,
    controller,
    identity: {
      nodeId: 1,
      clusterId: 'c',
      incarnationId: 'AAAAAAAAAAAAAAAAAAAAAA',
      rack: null,
      listeners: [],
      features: [],
      logDirs: [],
      previousBrokerEpoch: -1,
      syncedBrokerEpoch: -1,
    },
    timings: {
      heartbeatIntervalMs: 20,
      sessionTimeoutMs: 5000,
      retryMs: 10,
      shutdownTimeoutMs: 1000,
      shutdownWithoutControllerMs: 1000,
    },
    offlineLogDirs: () => [],
    cordonedLogDirs: () => [],
    storage: () => ({ logDirs: [], logSizes: null }),
    progress: () => emptyProgressReport,
    hasMetadataLogFailed: () => false,
    saveEpoch: () => Promise.resolve(),
    onChange: () => undefined,
  });
}

test('a rejected registration is logged at most once per second for each error code', async () => {
  const reasons: unknown[] = [];
  let errorCode: ErrorCode = ErrorCode.DUPLICATE_BROKER_REGISTRATION;
  let registrations = 0;
  const lifecycle = lifecycleWith({
    world: createLoopWorld(),
    logger: { ...silentLogger, warn: ({ error }: LogFields) => void reasons.push(error) },
    respond: async () => {
      registrations++;
      return { errorCode, brokerEpoch: -1 };
    },
  });
  lifecycle.start();
  await until(() => registrations >= 5, 'some attempts');
  expect(reasons.length).toBe(1);
  errorCode = ErrorCode.REQUEST_TIMED_OUT;
  await until(() => reasons.at(-1) === 'REQUEST_TIMED_OUT', 'the second error to be logged');
  lifecycle.stop();
  expect(new Set(reasons)).toEqual(new Set(['DUPLICATE_BROKER_REGISTRATION', 'REQUEST_TIMED_OUT']));
});

test('the heartbeat timeout is half of the session timeout', async () => {
  const timeouts: (Millis | undefined)[] = [];
  const lifecycle = lifecycleWith({
    world: createLoopWorld(),
    logger: silentLogger,
    respond: async (api, timeoutMs) => {
      if (api.key === BrokerHeartbeat.key) timeouts.push(timeoutMs);
      return { errorCode: 0, brokerEpoch: 0, isCaughtUp: true, isFenced: false, shouldShutDown: false };
    },
  });
  lifecycle.start();
  await until(() => lifecycle.brokerEpoch === 0, 'the registration');
  lifecycle.onMetadata({ offset: 1, cluster: { brokerEpoch: () => 0 } } as never);
  await until(() => timeouts.length > 0, 'a heartbeat');
  lifecycle.stop();
  expect(timeouts[0]).toBe(2500);
});

test('after a stall, a broker leads again only when a newer heartbeat confirms that it is caught up', async () => {
  const real = createLoopWorld();
  let stalledMs = 0;
  const clock = { wall: () => real.clock.wall(), monotonic: () => real.clock.monotonic() + stalledMs };
  const world: World = { ...real, clock };
  const waiting: (() => void)[] = [];
  let holds = false;
  let isCaughtUp = true;
  const lifecycle = lifecycleWith({
    world,
    logger: silentLogger,
    respond: async (api) => {
      if (api.key === BrokerHeartbeat.key && holds) await new Promise<void>((resolve) => waiting.push(resolve));
      return { errorCode: 0, brokerEpoch: 0, isCaughtUp, isFenced: false, shouldShutDown: false };
    },
  });
  lifecycle.start();
  await until(() => lifecycle.brokerEpoch === 0, 'the registration');
  lifecycle.onMetadata({ offset: 1, cluster: { brokerEpoch: () => 0 } } as never);
  await until(() => lifecycle.state === 'running', 'the first heartbeat');
  holds = true;
  await until(() => waiting.length === 1, 'a heartbeat in flight');
  expect(lifecycle.mayLead).toBe(true);
  stalledMs = 6000;
  expect(lifecycle.mayLead).toBe(false);
  waiting[0]?.();
  await until(() => waiting.length === 2, 'the next heartbeat');
  expect(lifecycle.mayLead).toBe(false);
  isCaughtUp = false;
  waiting[1]?.();
  await until(() => waiting.length === 3, 'a third heartbeat');
  expect(lifecycle.mayLead).toBe(false);
  isCaughtUp = true;
  waiting[2]?.();
  await until(() => lifecycle.mayLead, 'the broker to resume leadership');
  lifecycle.stop();
});
