/**
 * Fills every array of every API up to socket.request.max.elements and sends it to a broker with a 512 MiB heap. The
 * broker must survive, keep each event loop iteration under 250 ms of CPU time, and retain little memory afterward.
 */
import { must, zeroUuid } from '@tidelog/base';
import {
  AlterUserScramCredentials,
  CreateAcls,
  CreateTopics,
  DeleteAcls,
  DescribeGroups,
  ErrorCode,
  Fetch,
  IncrementalAlterConfigs,
  type Api,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ExtremeTarget, maxElements } from '../fuzz/extreme-target.ts';
import { peakMebibytes, retainedMebibytes } from '../support/broker-health.ts';
import { decodeResponse, requestFrame } from '../support/raw-client.ts';
import { arrayPaths, filling, servedApis, shapedRequest } from '../support/attacks/request-shapes.ts';
import { pollOptions } from '../support/timeouts.ts';

let target: ExtremeTarget;

beforeAll(async () => void (target = await ExtremeTarget.start()));
afterAll(() => target?.[Symbol.asyncDispose]());

test.each([
  ['guest', 'port'],
  ['admin', 'port'],
  ['guest', 'controllerPort'],
] as const)('full arrays from the %s user on the listener at %s', { timeout: 1_800_000 }, async (user, listener) => {
  const before = await retainedMebibytes(target.node);
  const first = await target.connect(user, listener);
  for (const { api, maxVersion } of await servedApis(first).finally(() => first.destroy())) {
    const paths = arrayPaths(api, maxVersion);
    for (const path of paths) {
      const client = await target.connect(user, listener);
      const request = shapedRequest(api, maxVersion, { lengths: filling(paths, path, maxElements) });
      client.send(requestFrame(api, maxVersion, request));
      await client.nextFrame().finally(() => client.destroy());
      expect.soft(await target.check(), `${api.name} ${path}`).toEqual([]);
    }
  }
  const growth = Math.round((await retainedMebibytes(target.node)) - before);
  const peak = Math.round(peakMebibytes(target.node.pid));
  console.log(`longest iteration ${target.longestMs} ms, peak RSS ${peak} MiB, ${growth} MiB more retained`);
  expect(growth).toBeLessThan(64);
});

test('fifty full requests at the same time', { timeout: 1_800_000 }, async () => {
  const frame = requestFrame(DescribeGroups, 5, {
    groups: Array.from({ length: maxElements }, (_, i) => `group-${i}`),
  });
  const clients = await Promise.all(Array.from({ length: 50 }, () => target.connect('tenant')));
  for (const client of clients) client.send(frame);
  const responses = await Promise.all(clients.map((client) => client.nextFrame().finally(() => client.destroy())));
  expect(await target.check()).toEqual([]);
  expect(responses).not.toContain(undefined);
});

test('the oldest of many full long polls is closed', { timeout: 1_800_000 }, async () => {
  const partitions = Array.from({ length: maxElements - 1 }, () => ({
    partition: 1,
    fetchOffset: 0,
    partitionMaxBytes: 1,
  }));
  const topics = [{ topic: 'zstd', topicId: zeroUuid, partitions }];
  const frame = requestFrame(Fetch, 12, { maxWaitMs: 600_000, minBytes: 1_000_000, topics, forgottenTopicsData: [] });
  const clients = await Promise.all(Array.from({ length: 8 }, () => target.connect('tenant')));
  for (const client of clients) client.send(frame);
  await expect.poll(() => clients.filter(({ closed }) => closed).length, pollOptions).toBe(5);
  for (const client of clients) client.destroy();
  expect(await target.check()).toEqual([]);
});

/** Sends a request as the super user, and checks that the broker's event loop has not been blocked. */
async function sendChecked<A extends Api>(api: A, request: RequestInputOf<A>): Promise<ResponseOf<A>> {
  const client = await target.connect('admin');
  client.send(requestFrame(api, api.versions.max, request));
  const frame = await client.nextFrame(300_000).finally(() => client.destroy());
  expect.soft(await target.check(), api.name).toEqual([]);
  return decodeResponse(api, api.versions.max, must(frame));
}

test('valid requests that change thousands of resources', { timeout: 1_800_000 }, async () => {
  const names = Array.from({ length: 10_000 }, (_, i) => `name-${i}`);
  const expectSuccess = (results: readonly { readonly errorCode: number }[]): void =>
    expect(new Set(results.map(({ errorCode }) => errorCode))).toEqual(new Set([ErrorCode.NONE]));

  const credential = { mechanism: 1, iterations: 4096, salt: Buffer.alloc(16), saltedPassword: Buffer.alloc(32) };
  const upsertions = names.slice(0, 5000).map((name) => ({ name, ...credential }));
  expectSuccess((await sendChecked(AlterUserScramCredentials, { deletions: [], upsertions })).results);

  const acl = { resourceType: 2, resourcePatternType: 4, principal: 'User:a', host: '*', operation: 3 };
  const creations = names.map((resourceName) => ({ ...acl, resourceName, permissionType: 3 }));
  expectSuccess((await sendChecked(CreateAcls, { creations })).results);
  const any = { resourceTypeFilter: 1, patternTypeFilter: 2, hostFilter: null, operation: 1, permissionType: 1 };
  const filters = names.slice(0, 900).map((name) => ({ ...any, principalFilter: 'User:a', resourceNameFilter: name }));
  expectSuccess((await sendChecked(DeleteAcls, { filters })).filterResults);

  const topic = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
  // With this heap, max.broker.replicas allows about 8,500 replicas.
  const topics = names.slice(0, 8000).map((name) => ({ name, ...topic }));
  expectSuccess((await sendChecked(CreateTopics, { topics, validateOnly: true })).topics);
  expectSuccess((await sendChecked(CreateTopics, { topics: topics.slice(0, 4000) })).topics);

  const configs = [{ name: 'retention.ms', value: '100000', configOperation: 0 }];
  const resources = names.slice(0, 4000).map((resourceName) => ({ resourceType: 2, resourceName, configs }));
  expectSuccess((await sendChecked(IncrementalAlterConfigs, { resources, validateOnly: false })).responses);
  // The replicas apply the configs after the response. The next request returns when that work has had its turns.
  await sendChecked(CreateTopics, { topics: topics.slice(4000), validateOnly: true });
});
