import { connect, Server } from 'node:net';
import { ApiVersions, ErrorCode, errorName, Heartbeat, Produce } from '@tidelog/protocol';
import { Chunks } from '@tidelog/base';
import { afterEach, expect, test, vi } from 'vitest';
import { bind, handler, noResponse, type NoResponse } from '../handlers/handler.ts';
import type { KafkaListener } from './kafka-listener.ts';
import { requestFrame, sleep, startListener, until, world, type RawClient } from '../testing/wire.ts';

const running: KafkaListener[] = [];
const start: typeof startListener = async (options) => {
  const started = await startListener(options);
  running.push(started.listener);
  return started;
};

afterEach(async () => {
  for (const listener of running.splice(0)) await listener.stop({ graceMs: 0 });
});

function heartbeatOf(client: RawClient, at: number): number | undefined {
  const frame = client.frames[at];
  return frame && Heartbeat.response.decode(Chunks.of(frame), 0, 4).errorCode;
}

function versionsOf(client: RawClient, at: number, version: number) {
  return ApiVersions.response.decode(Chunks.of(client.frames[at] ?? Buffer.alloc(0)), version, 4);
}

test("the response carries the request's correlation ID, however the request is split into chunks", async () => {
  const { connect } = await start();
  const client = connect();
  client.heartbeat('now', 7);
  await until(() => client.frames.length === 1);
  expect(client.correlationIds).toEqual([7]);
  expect(heartbeatOf(client, 0)).toBe(3);
  for (const byte of requestFrame(Heartbeat, 0, { groupId: 'now!', generationId: 0, memberId: '' }, 8)) {
    client.send(Buffer.of(byte));
    await sleep(0);
  }
  await until(() => client.frames.length === 2);
  expect(heartbeatOf(client, 1)).toBe(4);
});

test('the listening socket has a backlog of socket.listen.backlog.size', async () => {
  using listen = vi.spyOn(Server.prototype, 'listen');
  await start({ limits: { socketListenBacklogSize: 7 } });
  expect(listen).toHaveBeenCalledWith(expect.anything(), 7);
});

test('a non-pipelined request waits for earlier requests and blocks later ones', async () => {
  const { connect, bench } = await start();
  const client = connect();
  client.heartbeat('wait 1', 1);
  client.heartbeat('now 2', 2);
  client.produce('p3', 3);
  await until(() => bench.started.length > 0);
  await sleep(10);
  expect(bench.started).toEqual(['wait 1']);
  bench.finish('wait 1');
  await until(() => client.frames.length === 3);
  expect(client.correlationIds).toEqual([1, 2, 3]);
});

test('pipelined requests start immediately and respond in order, and other requests wait for them', async () => {
  const { connect, bench } = await start();
  const client = connect();
  client.produce('wait a', 1);
  client.produce('wait b', 2);
  client.produce('c', 3);
  client.heartbeat('now d', 4);
  client.produce('wait e', 5);
  await until(() => bench.started.length === 3);
  bench.finish('wait b');
  await sleep(10);
  expect(bench.started).toEqual(['wait a', 'wait b', 'c']);
  expect(client.frames.length).toBe(0);
  bench.finish('wait a');
  await until(() => client.frames.length === 4);
  expect(client.correlationIds).toEqual([1, 2, 3, 4]);
  expect(bench.started.length).toBe(5);
  bench.finish('wait e');
  await until(() => client.frames.length === 5);
});

test('a request without a response (acks=0) does not disturb the order of other responses', async () => {
  const { connect, bench } = await start();
  const client = connect();
  client.produce('wait 1', 1);
  client.produce('silent', 2, 0);
  client.heartbeat('now', 3);
  await until(() => bench.started.length === 2);
  bench.finish('wait 1');
  await until(() => client.frames.length === 2);
  expect(client.correlationIds).toEqual([1, 3]);
});

test('ten thousand pipelined requests receive their responses in order', async () => {
  const { connect } = await start();
  const client = connect();
  const count = 10_000;
  const requests = Array.from({ length: count }, (_, id) =>
    id % 3 === 0
      ? requestFrame(Produce, 9, { transactionalId: 'x', acks: 1, timeoutMs: 1, topicData: [] }, id)
      : requestFrame(Heartbeat, 4, { groupId: 'now', generationId: 0, memberId: '' }, id),
  );
  client.send(Buffer.concat(requests));
  await until(() => client.frames.length === count);
  expect(client.correlationIds).toEqual(Array.from({ length: count }, (_, id) => id));
});

test('ApiVersions lists the supported APIs, Produce from v0, and the features valid for its version', async () => {
  const features = () => ({
    supported: [
      { name: 'kraft.version', minVersion: 0, maxVersion: 1 },
      { name: 'metadata.version', minVersion: 7, maxVersion: 30 },
    ],
    finalized: [{ name: 'metadata.version', minVersion: 30, maxVersion: 30 }],
    finalizedEpoch: 12,
  });
  const { connect } = await start({ features });
  const client = connect();
  client.apiVersions(0, 1);
  client.apiVersions(3, 2);
  client.apiVersions(4, 3);
  await until(() => client.frames.length === 3);
  expect(versionsOf(client, 0, 0)).toMatchObject({
    errorCode: 0,
    apiKeys: [
      { apiKey: 0, minVersion: 0, maxVersion: 9 },
      { apiKey: 3, minVersion: 1, maxVersion: 1 },
      { apiKey: 12, minVersion: 0, maxVersion: 4 },
      { apiKey: 17, minVersion: 0, maxVersion: 1 },
      { apiKey: 18, minVersion: 0, maxVersion: 5 },
      { apiKey: 36, minVersion: 0, maxVersion: 2 },
    ],
  });
  expect(versionsOf(client, 1, 3).supportedFeatures.map(({ name }) => name)).toEqual(['metadata.version']);
  const newest = versionsOf(client, 2, 4);
  expect(newest.supportedFeatures.map(({ name }) => name)).toEqual(['kraft.version', 'metadata.version']);
  expect(newest.finalizedFeatures).toEqual([{ name: 'metadata.version', maxVersionLevel: 30, minVersionLevel: 30 }]);
  expect(newest.finalizedFeaturesEpoch).toBe(12);
});

test('an unknown ApiVersions version gets a v0 UNSUPPORTED_VERSION response on an open connection', async () => {
  const { connect } = await start();
  const client = connect();
  const frame = requestFrame(ApiVersions, 4, { clientSoftwareName: 'x', clientSoftwareVersion: '1' }, 5);
  frame.writeInt16BE(77, 6);
  client.send(frame);
  client.apiVersions(2, 6);
  await until(() => client.frames.length === 2);
  const { min, max } = ApiVersions.versions;
  expect(versionsOf(client, 0, 0)).toMatchObject({
    errorCode: ErrorCode.UNSUPPORTED_VERSION,
    apiKeys: [{ apiKey: 18, minVersion: min, maxVersion: max }],
  });
  expect(versionsOf(client, 1, 2).errorCode).toBe(0);
});

test('ApiVersions rejects an invalid client software name', async () => {
  const { connect } = await start();
  const client = connect();
  for (const name of ['', '-x', 'x.', 'a b', 'x\n']) {
    client.send(requestFrame(ApiVersions, 3, { clientSoftwareName: name, clientSoftwareVersion: '1' }));
  }
  await until(() => client.frames.length === 5);
  const codes = client.frames.map((_, at) => versionsOf(client, at, 3).errorCode);
  expect(new Set(codes)).toEqual(new Set([ErrorCode.INVALID_REQUEST]));
});

test('a broker returns REBOOTSTRAP_REQUIRED to a client that expects another node (KIP-1242)', async () => {
  const { connect, log } = await start({ identity: { clusterId: 'here', nodeId: 3 } });
  const client = connect();
  const expectations = [
    {},
    { clusterId: 'here', nodeId: 3 },
    { clusterId: 'here', nodeId: 4 },
    { clusterId: 'elsewhere', nodeId: 3 },
    { clusterId: 'here' },
    { nodeId: 3 },
  ];
  expectations.forEach((expected, id) => client.apiVersions(5, id, expected));
  await until(() => client.frames.length === expectations.length);
  const responses = client.frames.map((_, at) => versionsOf(client, at, 5));
  expect(responses.map(({ errorCode }) => errorName(errorCode))).toEqual([
    'NONE',
    'NONE',
    'REBOOTSTRAP_REQUIRED',
    'REBOOTSTRAP_REQUIRED',
    'INVALID_REQUEST',
    'INVALID_REQUEST',
  ]);
  expect(responses.map(({ apiKeys }) => apiKeys.length > 0)).toEqual([true, true, false, false, false, false]);
  expect(log.warnings).toEqual([expect.any(String), 'ApiVersions was rejected with INVALID_REQUEST']);
});

test("a listener without a node identity, such as a controller's, ignores the expected node ID", async () => {
  const { connect } = await start();
  const client = connect();
  client.apiVersions(5, 0, { clusterId: 'elsewhere', nodeId: 7 });
  await until(() => client.frames.length === 1);
  expect(versionsOf(client, 0, 5).errorCode).toBe(ErrorCode.NONE);
});

test('advertised versions can be narrowed to the range that the controller supports', async () => {
  const { connect } = await start({
    advertise: ({ key }, [min, max]) => (key === 12 ? undefined : [min, Math.min(max, 2)]),
  });
  const client = connect();
  client.apiVersions(0);
  await until(() => client.frames.length === 1);
  expect(versionsOf(client, 0, 0).apiKeys.map(({ apiKey, maxVersion }) => [apiKey, maxVersion])).toEqual([
    [0, 2],
    [3, 1],
    [17, 1],
    [18, 2],
    [36, 2],
  ]);
});

test('a handler that throws, rejects or returns an invalid response closes only its own connection', async () => {
  const { connect, log } = await start();
  const other = connect();
  for (const name of ['boom', 'reject', 'bad']) {
    const client = connect();
    client.heartbeat(name);
    await until(() => client.closed, name);
    expect(client.frames.length).toBe(0);
  }
  expect(log.lines.filter(({ level }) => level === 'error').map(({ api, message }) => [api, message])).toEqual([
    ['Heartbeat', 'connection closed: the request handler threw an error'],
    ['Heartbeat', 'connection closed: the response could not be encoded'],
  ]);
  other.heartbeat('now');
  await until(() => other.frames.length === 1);
});

test('the request context exposes the header and the peer, and reports a disconnect', async () => {
  const { connect, bench, listener } = await start({ isPrivileged: true });
  const client = connect();
  client.heartbeat('wait', 9, 4);
  await until(() => bench.contexts.length === 1);
  const context = bench.contexts[0];
  expect(context).toMatchObject({
    apiVersion: 4,
    correlationId: 9,
    clientId: 'raw',
    listenerName: 'PLAINTEXT',
    principal: 'User:ANONYMOUS',
    remoteAddress: '127.0.0.1',
    isPrivileged: true,
    closed: false,
  });
  let calls = 0;
  let disconnects = 0;
  context?.onClose(() => {
    throw new Error('injected callback failure');
  });
  context?.onClose(() => calls++);
  context?.onDisconnect(() => disconnects++);
  client.socket.destroy();
  await until(() => calls === 1 && disconnects === 1);
  expect(context?.closed).toBe(true);
  context?.onClose(() => calls++);
  expect(calls).toBe(2);
  bench.finish('wait');
  await until(() => listener.connectionCount === 0);
});

test('a throttled connection gets its response immediately, and its next request is delayed', async () => {
  const { connect, bench } = await start();
  const client = connect();
  const before = world.clock.monotonic();
  client.heartbeat('slow', 1);
  client.heartbeat('now', 2);
  await until(() => client.frames.length === 1);
  expect(bench.started).toEqual(['slow']);
  await until(() => client.frames.length === 2);
  expect(world.clock.monotonic() - before).toBeGreaterThan(450);
});

test('stop() completes in-flight requests within the grace period, reads no new ones and closes', async () => {
  const { connect, bench, listener } = await start();
  const client = connect();
  const idle = connect();
  client.heartbeat('wait', 1);
  await until(() => bench.started.length === 1);
  const stopped = listener.stop({ graceMs: 3_600_000 });
  await until(() => idle.closed);
  client.heartbeat('now', 2);
  await sleep(10);
  expect(client.closed).toBe(false);
  bench.finish('wait');
  await stopped;
  await until(() => client.closed);
  expect(client.correlationIds).toEqual([1]);
  const late = connect();
  await until(() => late.closed);
});

test('stop() closes connections when the grace period expires', async () => {
  const { connect, bench, listener } = await start();
  const client = connect();
  client.heartbeat('wait', 1);
  await until(() => bench.started.length === 1);
  // The test never finishes the request, so stopping has to wait for the grace period.
  await listener.stop({ graceMs: 50 });
  await until(() => client.closed);
});

test('a client that half-closes still receives its completed responses', async () => {
  const { listener } = await start();
  const chunks: Buffer[] = [];
  const client = connect({ host: '127.0.0.1', port: listener.port, allowHalfOpen: true });
  client.on('data', (chunk) => chunks.push(chunk as Buffer));
  const ended = new Promise((resolve) => client.once('end', resolve));
  client.end(requestFrame(Heartbeat, 0, { groupId: 'now', generationId: 0, memberId: '' }, 1));
  await ended;
  client.destroy();
  expect(Buffer.concat(chunks).toString('hex')).toBe('00000006000000010003');
});

test.each([3, 150])('%i acks=0 requests are processed after their client disconnects', async (count) => {
  const steps = function* (): Generator<Promise<void>, NoResponse> {
    yield sleep(served.length === 1 ? 20 : 0);
    return noResponse;
  };
  const served: string[] = [];
  const slow = handler(
    Produce,
    [3, 9],
    (_: undefined, request, context) => {
      served.push(request.transactionalId ?? '');
      return context.inSteps(steps());
    },
    { pipelined: true },
  );
  const { connect } = await start({ handlers: [bind(slow, undefined)] });
  const client = connect();
  const names = Array.from({ length: count }, (_, i) => `${i}`);
  for (const name of names) client.produce(name, 0, 0);
  client.socket.end();
  await until(() => served.length === count);
  expect(served).toEqual(names);
});
