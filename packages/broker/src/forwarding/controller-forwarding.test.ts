import { testSettings } from '@tidelog/config/testing';
import { Chunks, createNodeWorld, must, silentLogger } from '@tidelog/base';
import type { RequestContext } from '@tidelog/net';
import {
  CreatePartitions,
  CreateTopics,
  DefaultPrincipalData,
  DeleteTopics,
  type Envelope,
  type RequestOf,
} from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { until } from '../testing/client.ts';
import { ControllerForwarding } from './controller-forwarding.ts';

const client = { apiVersion: 2, correlationId: 1, clientId: '', principal: 'User:a', remoteAddress: '10.0.0.7' };
const healthyBroker = {
  world: createNodeWorld(),
  logger: silentLogger,
  timeoutMs: 600_000,
  settings: testSettings(),
  hasSessionExpired: () => false,
  isStopping: () => false,
  hasActiveBroker: () => true,
};

test.each([
  ['10.0.0.7', [10, 0, 0, 7]],
  ['::ffff:10.0.0.7', [10, 0, 0, 7]],
  ['fe80:1::2:3%eth0', [0xfe, 0x80, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 3]],
])('an envelope identifies the client at %s, and its use of a delegation token', (remoteAddress, address) => {
  const envelopes: RequestOf<typeof Envelope>[] = [];
  const forwarding = new ControllerForwarding({
    ...healthyBroker,
    controller: { send: (_api, envelope) => new Promise(() => envelopes.push(envelope as never)) },
  });
  const context = { ...client, remoteAddress, isByToken: true, closed: false } as RequestContext;
  void forwarding.forward(DeleteTopics, { topics: [], topicNames: [], timeoutMs: 0 }, context);
  const { requestPrincipal, clientHostAddress } = must(envelopes[0]);
  const versionBytes = 2;
  const principal = DefaultPrincipalData.decode(Chunks.of(must(requestPrincipal ?? undefined)), 0, versionBytes);
  expect(principal).toEqual({ type: 'User', name: 'a', tokenAuthenticated: true });
  expect([...clientHostAddress]).toEqual(address);
});

test('requests are not sent to a stalled controller above 4 MiB, so a disconnect frees them', async () => {
  const failures: ((error: Error) => void)[] = [];
  const forwarding = new ControllerForwarding({
    ...healthyBroker,
    controller: { send: () => new Promise((_resolve, reject) => failures.push(reject)) },
  });
  const request = { topics: [], topicNames: Array.from({ length: 50 }, () => 'x'.repeat(30_000)), timeoutMs: 0 };
  const contexts = Array.from({ length: 5 }, () => ({ ...client, isByToken: false, closed: false }));
  const responses = contexts.map((context) => forwarding.forward(DeleteTopics, request, context as RequestContext));
  expect(failures).toHaveLength(3);
  for (const context of contexts.slice(0, 4)) context.closed = true;
  expect(await responses[3]).toBeUndefined();
  for (const fail of failures) fail(new Error('timed out'));
  await until(() => failures.length === 4, 'the request of the connected client');
});

test('only the requests that place replicas wait for an active broker, and they do not delay a shutdown', async () => {
  let isActive = false;
  let isStopping = false;
  let sent = 0;
  const forwarding = new ControllerForwarding({
    ...healthyBroker,
    controller: { send: () => new Promise(() => sent++) },
    isStopping: () => isStopping,
    hasActiveBroker: () => isActive,
  });
  const request = { topics: [], topicNames: [], timeoutMs: 0, validateOnly: false };
  const context = { ...client, isByToken: false, closed: false } as RequestContext;
  for (const api of [CreateTopics, CreatePartitions, DeleteTopics]) void forwarding.forward(api, request, context);
  expect(sent).toBe(1);
  isActive = true;
  await until(() => sent === 3, 'the waiting requests');
  isActive = false;
  isStopping = true;
  await expect(forwarding.forward(CreateTopics, request, context)).rejects.toThrow('shutting down');
});
