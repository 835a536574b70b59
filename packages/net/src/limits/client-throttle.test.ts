import type { Millis } from '@tidelog/base';
import { ApiVersions, Heartbeat } from '@tidelog/protocol';
import { afterEach, expect, test } from 'vitest';
import type { ClientThrottle } from './client-throttle.ts';
import { bind, handler } from '../handlers/handler.ts';
import type { KafkaListener } from '../inbound/kafka-listener.ts';
import { startListener, until, world, type RunningListener } from '../testing/wire.ts';

const running: KafkaListener[] = [];
afterEach(async () => {
  for (const listener of running.splice(0)) await listener.stop({ graceMs: 0 });
});

/** A fake throttle that records the reported request times and throttles every client for `waitMs`. */
class FakeThrottle implements ClientThrottle {
  readonly hasRequestQuota = true;
  readonly busy: [clientId: string | null, busyMs: Millis][] = [];
  exemptMs = 0;
  waitMs = 0;
  remainingMs = 0;

  admissionDelayMs(): Millis {
    return 0;
  }

  requestThrottleMs(): Millis {
    return this.remainingMs;
  }

  recordRequestTime({ clientId }: { readonly clientId: string | null }, busyMs: Millis): Millis {
    this.busy.push([clientId, busyMs]);
    return this.waitMs;
  }

  recordExemptTime(busyMs: Millis): void {
    this.exemptMs += busyMs;
  }

  recordConnection(): Millis {
    return this.waitMs;
  }
}

function work(ms: Millis): void {
  const until = world.clock.monotonic() + ms;
  while (world.clock.monotonic() < until) {
    // Block the event loop.
  }
}

/** Busy-waits for `generationId` milliseconds per step, with one step per character of `memberId`. */
const heartbeat = handler(Heartbeat, [0, 4], (_: undefined, { generationId, memberId, groupId }, context) => {
  if (groupId === 'node') context.exemptFromQuotas();
  const steps = (function* () {
    for (const _letter of memberId) {
      work(generationId);
      yield;
    }
    return { errorCode: 0 };
  })();
  return context.inSteps(steps);
});

async function start(clientThrottle: FakeThrottle): Promise<RunningListener> {
  const started = await startListener({ clientThrottle, handlers: [bind(heartbeat, undefined)] });
  running.push(started.listener);
  return started;
}

test('a throttled client receives the throttle time, and its next request is delayed by that time', async () => {
  const clientThrottle = new FakeThrottle();
  const { connect } = await start(clientThrottle);
  const client = connect();
  clientThrottle.waitMs = 300;
  const before = world.clock.monotonic();
  client.request(Heartbeat, 4, { groupId: 'g', generationId: 1, memberId: 'm' });
  client.request(Heartbeat, 4, { groupId: 'g', generationId: 1, memberId: 'm' });
  await until(() => client.frames.length === 1);
  const [first] = client.frames;
  // throttle_time_ms follows the correlation ID and the header's empty tagged fields.
  expect(first?.readInt32BE(5)).toBe(300);
  expect(clientThrottle.busy.length).toBe(1);
  await until(() => client.frames.length === 2);
  expect(world.clock.monotonic() - before).toBeGreaterThan(290);
});

test('the request quota counts all processing time of a request, and exempt time is recorded separately', async () => {
  const clientThrottle = new FakeThrottle();
  const { connect } = await start(clientThrottle);
  const client = connect();
  client.request(Heartbeat, 4, { groupId: 'g', generationId: 3, memberId: 'twelve steps' });
  await until(() => client.frames.length === 1);
  const [[clientId, busyMs] = ['', 0]] = clientThrottle.busy;
  expect(clientId).toBe('raw');
  expect(busyMs).toBeGreaterThan(35);
  client.request(Heartbeat, 4, { groupId: 'node', generationId: 3, memberId: 'm' });
  await until(() => client.frames.length === 2);
  expect(clientThrottle.exemptMs).toBeGreaterThan(2);
  expect(clientThrottle.busy.length).toBe(1);
});

test('ApiVersions counts toward the request quota until the peer is known to be a node', async () => {
  const clientThrottle = new FakeThrottle();
  const client = (await start(clientThrottle)).connect();
  client.request(ApiVersions, 0, {});
  client.request(Heartbeat, 4, { groupId: 'node', generationId: 0, memberId: '' });
  await until(() => client.frames.length === 2);
  client.request(ApiVersions, 0, {});
  await until(() => client.frames.length === 3);
  expect(clientThrottle.busy).toHaveLength(1);
});

test('a new connection is delayed by the connection rate quota of its IP address', async () => {
  const clientThrottle = new FakeThrottle();
  const { connect } = await start(clientThrottle);
  clientThrottle.waitMs = 200;
  const before = world.clock.monotonic();
  const client = connect();
  client.request(Heartbeat, 4, { groupId: 'node', generationId: 0, memberId: '' });
  await until(() => client.frames.length === 1);
  expect(world.clock.monotonic() - before).toBeGreaterThan(190);
});

test('a new connection waits for the remaining throttle time of its client', async () => {
  const clientThrottle = new FakeThrottle();
  clientThrottle.remainingMs = 100;
  const client = (await start(clientThrottle)).connect();
  const sentAt = world.clock.monotonic();
  client.heartbeat('group');
  await until(() => client.frames.length === 1);
  expect(world.clock.monotonic() - sentAt).toBeGreaterThan(95);
});
