/**
 * Tests malformed input and abusive clients against a live listener. The listener must close the offending connection
 * with one clear log line, keep its memory bounded, and continue to serve well-behaved connections.
 */
import { Chunks, SeededRandom } from '@tidelog/base';
import { ApiVersions, Heartbeat, Metadata } from '@tidelog/protocol';
import { afterEach, expect, test } from 'vitest';
import { type KafkaListener } from './kafka-listener.ts';
import { NetworkBudgets } from '../limits/network-budgets.ts';
import { framed, requestFrame, sleep, startListener, until, world, type RunningListener } from '../testing/wire.ts';

const running: KafkaListener[] = [];
const start: typeof startListener = async (options) => {
  const started = await startListener(options);
  running.push(started.listener);
  return started;
};

afterEach(async () => {
  for (const listener of running.splice(0)) await listener.stop({ graceMs: 0 });
});

const good = requestFrame(Heartbeat, 4, { groupId: 'now', generationId: 0, memberId: 'm' }, 1);

async function serves({ connect }: RunningListener): Promise<void> {
  const client = connect();
  client.heartbeat('now', 42);
  await until(() => client.frames.length === 1, 'a response to a well-behaved client');
  client.socket.destroy();
}

async function closes(running: RunningListener, ...pieces: Buffer[]): Promise<void> {
  const client = running.connect();
  client.send(...pieces);
  await until(() => client.closed, `the connection to close after ${Buffer.concat(pieces).toString('hex', 0, 40)}`);
  expect(client.frames.length).toBe(0);
}

test('other protocols and invalid frame lengths close the connection and log the cause', async () => {
  const cases: [string, Buffer][] = [
    ['TLS hello', Buffer.from('160301020001000200fc0303', 'hex')],
    ['received HTTP', Buffer.from('GET / HTTP/1.1\r\nHost: x\r\n\r\n')],
    ['received an SSH', Buffer.from('SSH-2.0-OpenSSH_9.6\r\n')],
    ['is negative', Buffer.from('ffffffff00', 'hex')],
    ['below the minimum of 8 bytes', Buffer.from('0000000000', 'hex')],
    ['above the limit of 104857600 bytes', Buffer.from('7fffffff00', 'hex')],
  ];
  const started = await start();
  for (const [what, bytes] of cases) {
    await closes(started, bytes);
    expect(started.log.warnings.at(-1)).toContain(what);
  }
  await serves(started);
});

test('the log names a Kafka API that no node serves', async () => {
  const started = await start({ limits: { socketRequestMaxBytes: 1000 } });
  const frame = Buffer.from(good);
  frame.writeInt16BE(88, 4);
  await closes(started, frame);
  await until(() => started.listener.connectionCount === 0);
  expect(started.log.warnings.join()).toContain('StreamsGroupHeartbeat (API key 88) is not supported');
});

test('an unsupported API or version, a malformed header or an oversized frame closes the connection', async () => {
  const started = await start({ limits: { socketRequestMaxBytes: 1000 } });
  const altered = (at: number, value: number): Buffer => {
    const frame = Buffer.from(good);
    frame.writeInt16BE(value, at);
    return frame;
  };
  const cases: [string, Buffer][] = [
    ['API key 999', altered(4, 999)],
    ['API key -1', altered(4, -1)],
    ['Heartbeat v5', altered(6, 5)],
    ['Heartbeat v-3', altered(6, -3)],
    ['header is malformed', altered(12, 0x7fff)],
    ['header is malformed', altered(12, -2)],
    ['above the limit of 1000', framed(Buffer.alloc(1001))],
  ];
  for (const [, bytes] of cases) {
    await closes(started, bytes);
    await until(() => started.listener.connectionCount === 0);
  }
  const seen = started.log.warnings.join('\n');
  for (const what of ['API key 999', 'Heartbeat v5', 'header is malformed', 'above the limit of 1000']) {
    expect(seen).toContain(what);
  }
  await serves(started);
});

test('a million tagged fields in a header and an ApiVersions of megabytes are rejected (CVE-2026-111115)', async () => {
  const started = await start();
  const start18 = Buffer.from('0012000300000001ffff', 'hex');
  const count = Buffer.from('c0843d', 'hex');
  await closes(started, framed(Buffer.concat([start18, count, Buffer.alloc(60_000, 1)])));
  await closes(started, framed(Buffer.concat([start18, count, Buffer.alloc(5_000_000, 1)])));
  const tagged = Buffer.from('000c0004000000010000', 'hex');
  await closes(started, framed(Buffer.concat([tagged, Buffer.from('01009f8d06', 'hex'), Buffer.alloc(100_000)])));
  await serves(started);
});

test('a client that disconnects at any point in a request causes no warning and affects no other client', async () => {
  const started = await start();
  for (let length = 0; length < good.length; length++) {
    const client = started.connect();
    client.send(good.subarray(0, length));
    client.socket.end();
  }
  await until(() => started.listener.connectionCount === 0, 'all connections to close');
  expect(started.log.warnings).toEqual([]);
  await serves(started);
});

test('a request body truncated at any length closes only its own connection', async () => {
  const started = await start();
  for (let length = 8; length < good.length - 4; length++) await closes(started, framed(good.subarray(4, 4 + length)));
  await serves(started);
});

test('the listener survives random bytes, random frames, and random bodies after valid headers', async () => {
  const started = await start({ limits: { partialFrameTimeoutMs: 100 } });
  const random = new SeededRandom(20261121);
  const apis = [ApiVersions, Heartbeat, Metadata];
  const clients = Array.from({ length: 150 }, (_, i) => {
    const client = started.connect();
    const bytes = random.bytes(random.below(400));
    if (i % 3 === 0) client.send(bytes);
    if (i % 3 === 1) client.send(framed(Buffer.concat([Buffer.alloc(8 + random.below(3)), bytes])));
    const api = apis[random.below(3)] ?? Heartbeat;
    const header = Buffer.alloc(10);
    header.writeInt16BE(api.key, 0);
    header.writeInt16BE(random.below(5), 2);
    if (i % 3 === 2) client.send(framed(Buffer.concat([header, bytes])));
    return client;
  });
  await sleep(300);
  for (const client of clients) client.socket.destroy();
  await serves(started);
  await until(() => started.listener.connectionCount === 0);
});

test('warnings are rate limited and report how many were suppressed', async () => {
  const started = await start();
  // Connect concurrently. Sequential connections could take longer than the one-second rate limit window.
  await Promise.all(Array.from({ length: 20 }, () => closes(started, Buffer.from('GET / HTTP/1.1\r\n\r\n'))));
  expect(started.log.warnings.length).toBe(1);
  await sleep(1050);
  await closes(started, Buffer.from('GET / HTTP/1.1\r\n\r\n'));
  expect(started.log.lines.at(-1)).toMatchObject({ suppressed: 19 });
});

test('a frame that arrives below the minimum rate closes its connection, and a faster one does not', async () => {
  const started = await start({ limits: { partialFrameTimeoutMs: 150, partialFrameMinBytesPerSecond: 1000 } });
  const slow = started.connect();
  const steady = started.connect();
  const big = requestFrame(Heartbeat, 0, { groupId: `now${'x'.repeat(20_000)}`, generationId: 0, memberId: '' }, 3);
  // Every 500 bytes that the steady client sends extend its deadline by 500 ms.
  for (let i = 0; i < 40 && !slow.closed; i++) {
    slow.send(big.subarray(i, i + 1));
    steady.send(big.subarray(i * 500, i * 500 + 500));
    await sleep(10);
  }
  expect(slow.closed).toBe(true);
  await sleep(20);
  expect(steady.closed).toBe(false);
  expect(started.log.warnings).toEqual([expect.stringContaining('too slowly')]);
});

test('a thousand connections with incomplete requests use bounded memory and do not block other clients', async () => {
  const limits = { partialFramesMaxBytes: 20 * 60_000, partialFrameTimeoutMs: 60_000 };
  const budgets = new NetworkBudgets(world, limits);
  const started = await start({ limits, budgets });
  const half = Buffer.concat([Buffer.from('000f4240000c0004', 'hex'), Buffer.alloc(60_000)]);
  const clients = Array.from({ length: 1000 }, () => started.connect());
  for (const client of clients) client.send(half);
  await until(() => clients.filter(({ closed }) => closed).length >= 970, 'the oldest connections to be dropped');
  expect(budgets.partialFrames.bytes).toBeLessThanOrEqual(limits.partialFramesMaxBytes);
  await serves(started);
  for (const client of clients) client.socket.destroy();
  await until(() => started.listener.connectionCount === 0);
  expect(budgets.partialFrames.bytes).toBe(0);
});

test('the listener stops reading from a client that does not read its responses', async () => {
  const started = await start({ limits: { connectionMaxUnreadBytes: 200_000 } });
  const client = started.connect();
  client.socket.pause();
  const requestCount = 500;
  for (let i = 0; i < requestCount; i++) client.metadata(100_000, i);
  await until(() => started.listener.connectionCount === 1);
  await sleep(200);
  await serves(started);
  // The bound is loose because kernel socket buffers hold responses in addition to the configured limit.
  expect(started.bench.metadataResponses).toBeLessThan(requestCount / 2);
  client.socket.resume();
  await until(() => client.frames.length === requestCount, 'all responses after the client resumes reading');
  expect(client.correlationIds.every((id, i) => id === i)).toBe(true);
});

test('reading pauses at the per-connection request limit and resumes afterward', async () => {
  const started = await start({ limits: { connectionMaxInFlightRequests: 3 } });
  const client = started.connect();
  for (let i = 0; i < 10; i++) client.produce(`wait ${i}`, i);
  await until(() => started.bench.started.length === 3);
  await sleep(20);
  expect(started.bench.started.length).toBe(3);
  for (let i = 0; i < 10; i++) {
    await until(() => started.bench.started.includes(`wait ${i}`));
    started.bench.finish(`wait ${i}`);
  }
  await until(() => client.frames.length === 10);
  expect(client.correlationIds).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
});

test('in-flight request bytes are limited per connection, but the first request may exceed the limit', async () => {
  const budgets = new NetworkBudgets(world);
  const started = await start({ limits: { connectionMaxInFlightBytes: 12_500 }, budgets });
  const client = started.connect();
  client.produce(`wait first ${'x'.repeat(20_000)}`, 1);
  client.produce(`wait second ${'x'.repeat(7_500)}`, 2);
  await until(() => started.bench.started.length === 1);
  await sleep(30);
  expect(started.bench.started.length).toBe(1);
  const usedByFirst = budgets.writeBytes.used;
  started.bench.finish(started.bench.started[0] ?? '');
  for (const n of [3, 4]) client.produce(`wait ${n} ${'x'.repeat(7_500)}`, n);
  await until(() => started.bench.started.length === 3);
  await sleep(30);
  expect(started.bench.started.length).toBe(3);
  expect(budgets.writeBytes.used).toBeLessThan((usedByFirst * 17_500) / 20_000);
});

test('the listener limits total connections, connections per IP address and the connection rate', async () => {
  const total = await start({ limits: { maxConnections: 2 } });
  const perIp = await start({ limits: { maxConnectionsPerIpOverrides: new Map([['127.0.0.1', 1]]) } });
  const rate = await start({ limits: { maxConnectionCreationRate: 5 } });
  for (const [started, allowed] of [
    [total, 2],
    [perIp, 1],
  ] as const) {
    const clients = Array.from({ length: 4 }, () => started.connect());
    await until(() => clients.filter(({ closed }) => closed).length === 4 - allowed);
    expect(started.log.warnings[0]).toContain(`is ${allowed}`);
    for (const client of clients) client.socket.destroy();
    await until(() => started.listener.connectionCount === 0);
    await serves(started);
  }
  const clients = Array.from({ length: 7 }, () => rate.connect());
  const before = world.clock.monotonic();
  for (const client of clients) client.heartbeat('now');
  await until(() => clients.every(({ frames }) => frames.length === 1));
  expect(world.clock.monotonic() - before).toBeGreaterThan(100);
});

test('an idle connection is closed, but one that waits for a response is not', async () => {
  const started = await start({ limits: { connectionsMaxIdleMs: 60 } });
  const idle = started.connect();
  const waiting = started.connect();
  idle.heartbeat('now');
  waiting.heartbeat('wait');
  await until(() => idle.closed, 'the idle connection to close');
  await sleep(100);
  expect(waiting.closed).toBe(false);
  started.bench.finish('wait');
  await until(() => waiting.frames.length === 1);
  await until(() => waiting.closed, 'the connection to close after it became idle');
});

test('a response larger than the socket buffer arrives complete', async () => {
  const started = await start();
  const client = started.connect();
  client.metadata(3_000_000, 1);
  client.metadata(60_000, 2);
  await until(() => client.frames.length === 2);
  const decoded = Metadata.response.decode(Chunks.of(client.frames[0] ?? Buffer.alloc(0)), 1, 4);
  expect(decoded.brokers.length).toBe(100);
});

test('a write does not count toward queued.max.request.bytes while it is released', async () => {
  const budgets = new NetworkBudgets(world, { queuedMaxRequestBytes: 500 });
  const broker = await start({ budgets });
  const { started, writes } = broker.bench;
  broker.connect().produce(`wait ${'x'.repeat(500)}`);
  await until(() => started.length === 1);
  const charged = budgets.writeBytes.used;
  broker.connect().send(framed(Buffer.concat([good.subarray(4), Buffer.alloc(70_000)])));
  const [write] = writes;
  write?.releaseWrite();
  await until(() => started.length === 2);
  expect(budgets.writeBytes.used).toBe(0);
  write?.chargeWrite();
  expect(budgets.writeBytes.used).toBe(charged);
});

test('clients that exhaust queued.max.request.bytes do not block the requests of other nodes', async () => {
  const budgets = new NetworkBudgets(world, { queuedMaxRequestBytes: 500 });
  const broker = await start({ budgets });
  const { started, contexts } = broker.bench;
  const large = framed(Buffer.concat([good.subarray(4), Buffer.alloc(70_000)]));
  const producer = broker.connect();
  producer.produce(`wait ${'x'.repeat(500)}`);
  await until(() => started.length === 1);
  broker.connect().send(large);
  await serves(await start({ budgets, isForNodes: true }));
  const follower = broker.connect();
  follower.send(good);
  await until(() => follower.frames.length === 1);
  contexts.at(-1)?.exemptFromQuotas();
  follower.send(large);
  await until(() => follower.frames.length === 2);
  expect(started).toHaveLength(3);
});
