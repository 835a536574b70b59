import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { Kafka } from '@tidelog/client';
import { EventHistory } from '@tidelog/console';
import { silentLogger } from '@tidelog/base';
import { bind, Connection, handler, type BoundHandler } from '@tidelog/net';
import { startListener, world } from '@tidelog/net/testing';
import { queryBroker, type Address, type NodeReport } from '@tidelog/operations';
import { DescribeCluster, DescribeNode, ErrorCode, errorName } from '@tidelog/protocol';
import { allowAll, type Authorizer } from '@tidelog/security';
import { expect, onTestFinished, test, vi } from 'vitest';
import { describeNode } from './describe-node.ts';
import { PeerProbes } from './peer-probes.ts';

const hourMs = 3_600_000;
/** A report that is too long for a protocol string. */
const report = { nodeId: 2, corruptReplicas: ['é'.repeat(40_000)] } as unknown as NodeReport;
const describeCluster = bind(
  handler(DescribeCluster, [0, 2], () => ({ errorCode: ErrorCode.NONE, clusterId: 'cluster', brokers: [] })),
  undefined,
);

async function serve(...handlers: readonly BoundHandler[]): Promise<Address> {
  const { listener } = await startListener({ handlers: [describeCluster, ...handlers] });
  onTestFinished(() => listener.stop());
  return { host: '127.0.0.1', port: listener.port };
}

/** Serves DescribeNode as broker 2, whose clock is one hour ahead. The client may perform only `operations`. */
function brokerHandler(...operations: readonly string[]): BoundHandler {
  const authorize: Authorizer['authorize'] = (_, operation, { type }) =>
    type === 'CLUSTER' && operations.includes(operation);
  const authorizer = { ...allowAll, allowsAll: false, authorize };
  const clock = { ...world.clock, wall: () => world.clock.wall() + hourMs };
  return bind(describeNode, {
    nodeId: 2,
    clock,
    authorizer,
    history: new EventHistory(),
    report: () => Promise.resolve(report),
    diskReport: () => Promise.resolve({ directories: [] }),
  });
}

const serveBroker = (...operations: readonly string[]): Promise<Address> => serve(brokerHandler(...operations));

async function query({ host, port }: Address): ReturnType<typeof queryBroker> {
  await using kafka = new Kafka(`${host}:${port}`);
  return await queryBroker(kafka.cluster);
}

function probe(address: Address, brokerId: number): ReturnType<PeerProbes['probe']> {
  const probes = new PeerProbes({ world, nodeId: 1, security: {} });
  return probes.probe(address, brokerId).finally(() => probes.close());
}

test.each([
  { operations: ['CLUSTER_ACTION'], includeHealthReport: false, error: 'NONE' },
  { operations: ['DESCRIBE', 'DESCRIBE_CONFIGS'], includeHealthReport: false, error: 'CLUSTER_AUTHORIZATION_FAILED' },
  { operations: ['DESCRIBE', 'DESCRIBE_CONFIGS'], includeHealthReport: true, error: 'NONE' },
  { operations: ['DESCRIBE', 'CLUSTER_ACTION'], includeHealthReport: true, error: 'CLUSTER_AUTHORIZATION_FAILED' },
  { operations: ['DESCRIBE_CONFIGS'], includeHealthReport: true, error: 'CLUSTER_AUTHORIZATION_FAILED' },
])('DescribeNode with $operations (health report: $includeHealthReport) returns $error', async (row) => {
  const address = await serveBroker(...row.operations);
  const connection = new Connection({ ...address, world, logger: silentLogger, clientId: 'test' });
  const { errorCode, wallClockMs, healthReport } = await connection
    .send(DescribeNode, { includeHealthReport: row.includeHealthReport })
    .finally(() => connection.close());
  expect(errorName(errorCode)).toBe(row.error);
  expect(wallClockMs >= 0).toBe(row.error === 'NONE');
  expect(healthReport !== null).toBe(row.error === 'NONE' && row.includeHealthReport);
});

test('the events require the same permissions as the health report', async () => {
  const address = await serveBroker('DESCRIBE', 'CLUSTER_ACTION');
  const connection = new Connection({ ...address, world, logger: silentLogger, clientId: 'test' });
  const response = await connection.send(DescribeNode, { eventsAfter: '' }).finally(() => connection.close());
  expect(response).toMatchObject({ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, events: null });
});

test('a client reads the whole health report, or learns that it is denied', async () => {
  expect(await query(await serveBroker('DESCRIBE', 'DESCRIBE_CONFIGS'))).toMatchObject({ report });
  expect(await query(await serveBroker())).toMatchObject({ probe: { kind: 'ok' }, noReport: 'denied' });
});

test('a broker without DescribeNode, such as Apache Kafka, is reachable but has no health report', async () => {
  const expected = { probe: { kind: 'ok' }, clusterId: 'cluster', brokers: [], noReport: 'unsupported' };
  expect(await query(await serve())).toEqual(expected);
});

test("a probe reads the peer's clock only if it is authorized", async () => {
  const { clockLeadMs = 0 } = await probe(await serveBroker('CLUSTER_ACTION'), 2);
  expect(Math.round(clockLeadMs / hourMs)).toBe(1);
  expect(await probe(await serveBroker(), 2)).toEqual({ probe: { kind: 'ok' } });
});

test('only the handshake of the probes counts toward a request quota', async () => {
  const clientThrottle = {
    hasRequestQuota: true,
    recordRequestTime: vi.fn<() => number>(() => 0),
    requestThrottleMs: () => 0,
    admissionDelayMs: () => 0,
    recordExemptTime: () => undefined,
    recordConnection: () => 0,
  };
  const { listener } = await startListener({ handlers: [brokerHandler('CLUSTER_ACTION')], clientThrottle });
  onTestFinished(() => listener.stop());
  // With a stopped clock, a busy machine cannot make a probe time out.
  const probes = new PeerProbes({
    world: { ...world, clock: { ...world.clock, wall: () => 0, monotonic: () => 0 } },
    nodeId: 1,
    security: {},
  });
  onTestFinished(() => probes.close());
  const address = { host: '127.0.0.1', port: listener.port };
  await probes.probe(address, 2);
  expect(await probes.probe(address, 2)).toMatchObject({ probe: { kind: 'ok' } });
  expect(clientThrottle.recordRequestTime).toHaveBeenCalledOnce();
});

test("a probe detects another process at the peer's address", async () => {
  expect(await probe(await serveBroker(), 3)).toEqual({ probe: { kind: 'otherBroker' } });
  expect(await probe(await serve(), 3)).toEqual({ probe: { kind: 'otherBroker' } });
});

test('a probe fails on a link that loses large responses', async () => {
  const address = await serveBroker('CLUSTER_ACTION');
  await using link = createServer((client) => {
    const broker = client.pipe(connect(address));
    broker.on('data', (packet: Buffer) => packet.length <= 9000 && client.write(packet));
    for (const socket of [client, broker]) socket.on('error', () => socket.destroy());
  }).listen(0, address.host);
  await once(link, 'listening');
  const { port } = link.address() as AddressInfo;
  expect(await probe({ ...address, port }, 2)).toMatchObject({ probe: { kind: 'timeout' } });
});
