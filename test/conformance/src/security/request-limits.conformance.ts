/**
 * Checks that the broker enforces socket.request.max.elements for every array of every API. The test cases are
 * generated from the APIs that the listeners advertise, so a new API is covered automatically. request-limits.long.ts
 * measures the cost of requests at the limit.
 */
import type { ProcessCluster } from '@tidelog/harness';
import { DefaultPrincipalData, DescribeGroups, Envelope, ErrorCode, errorName, Produce } from '@tidelog/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RawClient, requestFrame } from '../support/raw-client.ts';
import { arrayPaths, filling, servedApis, shapedRequest } from '../support/attacks/request-shapes.ts';
import { scaled } from '../support/scale.ts';
import { startCluster } from '../support/start-cluster.ts';

const limit = 1000;
let cluster: ProcessCluster;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, settings: { 'socket.request.max.elements': limit } });
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

interface Case {
  readonly name: string;
  readonly frameWith: (elements: number) => Buffer;
}

async function casesOf(port: number): Promise<Case[]> {
  const client = new RawClient(port);
  const served = await servedApis(client).finally(() => client.destroy());
  const cases = new Map<string, Case>();
  for (const { api, minVersion, maxVersion } of served) {
    for (let version = minVersion; version <= maxVersion; version++) {
      const paths = arrayPaths(api, version);
      for (const path of paths) {
        const frameWith = (elements: number): Buffer =>
          requestFrame(api, version, shapedRequest(api, version, { lengths: filling(paths, path, elements) }));
        const name = `${api.name} v${version} ${path}`;
        // The short run checks only the latest version that has the array.
        cases.set(scaled(`${api.name} ${path}`, name), { name, frameWith });
      }
    }
  }
  return [...cases.values()];
}

async function isServed(port: number, frame: Buffer): Promise<boolean> {
  const client = new RawClient(port);
  client.send(frame);
  return (await client.nextFrame().finally(() => client.destroy())) !== undefined;
}

test.each(['port', 'controllerPort'] as const)('every array is limited on the listener at %s', async (listener) => {
  const port = cluster.node(1)[listener];
  const cases = await casesOf(port);
  expect(cases.length).toBeGreaterThan(40);
  // Some handlers wait before they respond, so run several cases at a time.
  const remaining = cases.values();
  const work = async (): Promise<void> => {
    for (const { name, frameWith } of remaining) {
      expect.soft(await isServed(port, frameWith(limit)), `${name} at the limit`).toBe(true);
      expect.soft(await isServed(port, frameWith(limit + 1)), `${name} above the limit`).toBe(false);
    }
  };
  await Promise.all(Array.from({ length: 16 }, work));
  expect(cluster.node(1).output()).toContain(`above the limit of ${limit} (socket.request.max.elements)`);
});

test('the limit applies to the request inside an envelope', async () => {
  const port = cluster.node(1).controllerPort;
  const client = new RawClient(port);
  const user = DefaultPrincipalData.encode({ type: 'User', name: 'alice', tokenAuthenticated: false }, 0).toBuffer();
  const sender = { requestPrincipal: Buffer.concat([Buffer.alloc(2), user]), clientHostAddress: Buffer.alloc(4) };
  const forward = async (frame: Buffer): Promise<number | undefined> =>
    (await client.request(Envelope, 0, { ...sender, requestData: frame.subarray(4) }))?.errorCode;
  let forwardable = 0;
  for (const { name, frameWith } of await casesOf(port)) {
    if ((await forward(frameWith(10))) !== ErrorCode.NONE) continue;
    forwardable++;
    expect.soft(errorName((await forward(frameWith(limit + 1))) ?? 0), name).toBe('INVALID_REQUEST');
  }
  client.destroy();
  expect(forwardable).toBeGreaterThan(20);
});

test('nested arrays and long strings count toward the same limit', async () => {
  const { port } = cluster.node(1);
  const nested = (partitions: number): Buffer => {
    const lengths = new Map([
      ['topicData', 10],
      ['topicData.partitionData', partitions],
    ]);
    return requestFrame(Produce, 9, shapedRequest(Produce, 9, { lengths }) as never);
  };
  const long = (bytes: number): Buffer =>
    requestFrame(DescribeGroups, 5, { groups: Array.from({ length: 10 }, () => 'x'.repeat(bytes)) });
  const frames = [nested(99), nested(100), long(99 * 128), long(100 * 128)];
  expect(await Promise.all(frames.map((frame) => isServed(port, frame)))).toEqual([true, false, true, false]);
});
