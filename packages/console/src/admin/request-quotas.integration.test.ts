import { noMetrics, must } from '@tidelog/base';
import { pause } from '@tidelog/base/testing';
import { emptyMetadataImage, MetadataDelta } from '@tidelog/metadata';
import { ClientQuotas } from '@tidelog/security';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { adminOptions } from '../testing/admin-options.ts';
import { openAdmin } from './admin-endpoint.ts';

let cluster: TestCluster;
const client = { principal: 'User:ANONYMOUS', clientId: 'tidelog-console' };
const value = 'x'.repeat(5000);

beforeAll(async () => {
  cluster = await createCluster({ brokers: 1 });
});
afterAll(() => cluster[Symbol.asyncDispose]());

/** Opens a console with one user quota. The quota's clock is stopped, so that usage expires only on request. */
async function consoleWith(key: string, perSecond: number) {
  const windows = { windows: 11, windowMs: 1000 };
  let now = 0;
  const clock = { monotonic: () => now, wall: () => now };
  const expireUsage = (): void => void (now += 60_000);
  const quotas = new ClientQuotas({ clock, metrics: noMetrics, windows, controllerWindows: windows });
  const delta = new MetadataDelta();
  const entity = [{ entityType: 'user', entityName: 'ANONYMOUS' }];
  delta.replay({ type: 'clientQuota', entity, key, value: perSecond, remove: false });
  quotas.onMetadata(emptyMetadataImage, delta);
  const admin = must(await openAdmin({ ...adminOptions(), quotas }, cluster.bootstrap));
  onTestFinished(() => admin.close());
  const send = (path: string, body?: object): Promise<Response> => {
    const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
    return fetch(`http://127.0.0.1:${admin.port}/api${path}`, body === undefined ? {} : post);
  };
  const status = async (path: string, body?: object): Promise<number> => (await send(path, body)).status;
  return { quotas, send, status, expireUsage };
}

test('producer_byte_rate limits writes but not reads', async () => {
  const { send, status } = await consoleWith('producer_byte_rate', 1000);
  await send('/topics', { name: 'written' });
  expect(await status('/topics/written/records', { value })).toBe(201);
  const rejected = await send('/topics/written/records', { value });
  expect([rejected.status, rejected.headers.get('retry-after')]).toEqual([429, '5']);
  expect(await rejected.json()).toMatchObject({ detail: expect.stringContaining('producer_byte_rate') });
  expect(await status('/topics/written/records')).toBe(200);
});

test('a resent record counts toward producer_byte_rate', async () => {
  const { quotas, send, status } = await consoleWith('producer_byte_rate', 8000);
  await send('/topics', { name: 'resent' });
  await send('/topics/resent/records', { value });
  expect(await status('/topics/resent/resend', { source: { topic: 'resent', partition: 0, offset: 0 } })).toBe(201);
  expect(quotas.throttleMs('producer_byte_rate', client)).toBeGreaterThan(1250);
});

test('consumer_byte_rate limits reads', async () => {
  const { send, status } = await consoleWith('consumer_byte_rate', 1000);
  await send('/topics', { name: 'read' });
  await send('/topics/read/records', { value });
  expect([await status('/topics/read/records'), await status('/topics/read/records')]).toEqual([200, 429]);
});

test('a live stream counts toward consumer_byte_rate, and pauses until the usage expires', async () => {
  const { quotas, send, expireUsage } = await consoleWith('consumer_byte_rate', 1000);
  await send('/topics', { name: 'live' });
  const reader = must((await send('/topics/live/live')).body)
    .pipeThrough(new TextDecoderStream())
    .getReader();
  let text = '';
  const readUntil = async (expected: string): Promise<'received'> => {
    while (!text.includes(expected)) text += must((await reader.read()).value);
    return 'received';
  };
  await send('/topics/live/records', { value });
  await readUntil(value);
  expect(quotas.throttleMs('consumer_byte_rate', client)).toBeGreaterThan(5000);

  await send('/topics/live/records', { value: 'delayed' });
  const next = readUntil('delayed');
  expect(await Promise.race([next, pause(1500).then(() => 'paused')])).toBe('paused');
  expireUsage();
  expect(await next).toBe('received');
  await reader.cancel();
});

test('controller_mutation_rate counts the partitions that are created', async () => {
  const { status } = await consoleWith('controller_mutation_rate', 1);
  expect(await status('/topics', { name: 'a', partitions: 6 })).toBe(201);
  expect(await status('/topics/a/partitions', { count: 10 })).toBe(200);
  expect(await status('/topics', { name: 'b', partitions: 2 })).toBe(201);
  expect(await status('/topics', { name: 'c' })).toBe(429);
});

test('request_percentage limits all requests except those for the session', async () => {
  const { status } = await consoleWith('request_percentage', 1e-9);
  expect([await status('/topics'), await status('/topics'), await status('/session')]).toEqual([200, 429, 200]);
});
